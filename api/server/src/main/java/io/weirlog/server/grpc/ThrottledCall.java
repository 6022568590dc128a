package io.weirlog.server.grpc;

import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.RequestOrigin;
import io.weirlog.server.request.Throttle;
import io.weirlog.server.request.Turn;
import io.weirlog.wire.Framed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A unary call of a client with a quota. It waits for a turn at the request quota, and then at the write quota.
///
/// ```
/// headers --turn of the request--> started --message, turn of its bytes--> with its service
///    any wait --cancelled, refused, or the node stops--> over
/// ```
final class ThrottledCall<Q, R> extends ServerCall.Listener<Q> {
    private static final Logger LOG = LoggerFactory.getLogger(ThrottledCall.class);

    private final AbortableCall<Q, R> call;
    private final ToLongFunction<Object> writtenBytes;
    private final OpenStreams streams;
    private final Context context = Context.current();
    private final RequestOrigin origin = RequestOrigin.current();
    /// Runs gRPC's events and the ends of waits one after the other, whichever thread they come on.
    private final Executor inOrder = MoreExecutors.newSequentialExecutor(Runnable::run);

    /// The events that came during a wait.
    private final Deque<Runnable> missed = new ArrayDeque<>();

    private ServerCall.Listener<Q> service = new ServerCall.Listener<>() {};
    private Turn turn = Turn.NOW;
    private boolean waits;
    private boolean over;

    /// @param writtenBytes returns the bytes of a request that are charged to the write quota
    ThrottledCall(ServerCall<Q, R> call, ToLongFunction<Object> writtenBytes, OpenStreams streams) {
        this.call = new AbortableCall<>(call);
        this.writtenBytes = writtenBytes;
        this.streams = streams;
    }

    ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, R> handler) {
        var request = new Throttle.Use(QuotaKey.REQUESTS_PER_SECOND, 1);
        tell(() -> atTurn(request, 0, () -> service = handler.startCall(call, headers), () -> {}));
        return this;
    }

    @Override
    public void onMessage(Q message) {
        Runnable drop = () -> {
            if (message instanceof Framed<?> framed) {
                framed.close();
            }
        };
        tell(() -> {
            long bytes = message == null ? 0 : writtenBytes.applyAsLong(message);
            if (over) {
                drop.run();
            } else if (bytes == 0) {
                service.onMessage(message);
            } else {
                // The transport still accounts for the memory of messages that are not framed with batches.
                var use = new Throttle.Use(QuotaKey.BYTES_WRITTEN_PER_SECOND, bytes);
                atTurn(use, message instanceof Framed<?> ? bytes : 0, () -> service.onMessage(message), drop);
            }
        });
    }

    private void atTurn(Throttle.Use use, long heldBytes, Runnable step, Runnable drop) {
        turn = origin.take(List.of(use));
        if (turn.isGranted()) {
            step.run();
            return;
        }
        waits = true;
        var _ = QuotaWait.await(turn, heldBytes, context, streams)
                .whenComplete((_, failure) -> inOrder.execute(() -> {
                    waits = false;
                    missed.addFirst(() -> afterWait(failure, step, drop));
                    catchUp();
                }));
    }

    private void afterWait(@Nullable Throwable failure, Runnable step, Runnable drop) {
        var refusal = failure instanceof ProblemException refused ? Optional.of(refused.problem()) : origin.recheck();
        if (failure == null && refusal.isEmpty()) {
            step.run();
            return;
        }
        over = true;
        drop.run();
        refusal.ifPresent(call::end);
    }

    private void tell(Runnable event) {
        inOrder.execute(() -> {
            missed.add(event);
            catchUp();
        });
    }

    /// Runs the queued events and ends the call if one throws. gRPC does that only for failures on its own threads.
    private void catchUp() {
        while (!waits && !missed.isEmpty()) {
            try {
                context.run(missed.remove());
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.error("a throttled call failed", e);
                over = true;
                call.end(ServerProblems.internal("the call failed: see the broker's log"));
            }
        }
    }

    @Override
    public void onHalfClose() {
        tell(() -> {
            if (!over) {
                service.onHalfClose();
            }
        });
    }

    @Override
    public void onCancel() {
        inOrder.execute(() -> turn.withdraw());
        tell(() -> service.onCancel());
    }

    @Override
    public void onComplete() {
        inOrder.execute(() -> turn.withdraw());
        tell(() -> service.onComplete());
    }

    @Override
    public void onReady() {
        tell(() -> service.onReady());
    }
}
