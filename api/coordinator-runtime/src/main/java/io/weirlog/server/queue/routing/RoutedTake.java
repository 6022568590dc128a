package io.weirlog.server.queue.routing;

import io.weirlog.common.Futures;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.internal.v1.EndTakeRequest;
import io.weirlog.internal.v1.EndTakeResponse;
import io.weirlog.internal.v1.LeaseRangesRequest;
import io.weirlog.internal.v1.LeaseRangesResponse;
import io.weirlog.server.queue.LeaseMessages;
import io.weirlog.server.queue.Queues;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// One take on its way to the coordinator. Each new coordinator gets it again, with the rest of its wait. Thread-safe.
final class RoutedTake implements Queues.Taking {
    /// A request to end the wait may overtake the take, so it is repeated until the take is answered.
    private static final long REPEAT_MILLIS = 100;

    private final QueueCalls calls;
    private final EndTakeRequest end;
    private final long call;
    private final long waitEndNanos;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final CompletableFuture<QueueReply.Taken> result;

    RoutedTake(QueueCalls calls, QueueRequest.Take take) {
        var message = LeaseMessages.encodeTake(take);
        long waitMillis = Math.clamp(take.wish().waitMillis(), 0, QueueLimits.WAIT_MILLIS_MAX);
        this.calls = calls;
        this.end = EndTakeRequest.newBuilder()
                .setQueue(take.queue())
                .setRequestId(message.getRequestId())
                .build();
        this.call = take.call();
        this.waitEndNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        this.result = calls.call(QueueRpcs.LEASE.again(this::again), message, waitMillis + QueueCalls.SEARCH_MILLIS)
                .exceptionallyCompose(failure -> withoutWait(message, failure))
                .thenApply(LeaseMessages::decodeTaken);
    }

    /// Retries a take without its wait if it was refused as overloaded, so that its settlements are still applied.
    private CompletableFuture<LeaseRangesResponse> withoutWait(LeaseRangesRequest message, Throwable failure) {
        return message.getSettlementsCount() > 0
                        && message.getWaitMillis() > 0
                        && Futures.cause(failure) instanceof ProblemException refusal
                        && refusal.problem().getReason() == ErrorReason.ERROR_REASON_OVERLOADED
                ? calls.call(
                        QueueRpcs.LEASE, message.toBuilder().setWaitMillis(0).build())
                : CompletableFuture.failedFuture(failure);
    }

    private LeaseRangesRequest again(LeaseRangesRequest message) {
        long left = TimeUnit.NANOSECONDS.toMillis(waitEndNanos - System.nanoTime());
        return message.toBuilder()
                .setWaitMillis(ended.get() ? 0 : Math.max(0, left))
                .build();
    }

    @Override
    public CompletableFuture<QueueReply.Taken> result() {
        return result;
    }

    @Override
    public long call() {
        return call;
    }

    @Override
    public void endWait() {
        if (ended.compareAndSet(false, true)) {
            sendUntilAnswered(end);
        }
    }

    @Override
    public CompletableFuture<Void> abandon() {
        var withdrawal = end.toBuilder().setWithdrawnCall(call).build();
        if (ended.compareAndSet(false, true)) {
            sendUntilAnswered(withdrawal);
        }
        return result.thenCompose(taken -> taken.ranges().isEmpty()
                        ? CompletableFuture.completedFuture(EndTakeResponse.getDefaultInstance())
                        : calls.call(QueueRpcs.END_TAKE, withdrawal))
                .handle((_, _) -> null);
    }

    private void sendUntilAnswered(EndTakeRequest request) {
        if (!result.isDone()) {
            var _ = calls.call(QueueRpcs.END_TAKE, request)
                    .whenCompleteAsync(
                            (_, _) -> sendUntilAnswered(request),
                            CompletableFuture.delayedExecutor(REPEAT_MILLIS, TimeUnit.MILLISECONDS));
        }
    }
}
