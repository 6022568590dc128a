package io.weirlog.server.grpc.consume;

import io.grpc.Context;
import io.grpc.stub.ServerCallStreamObserver;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.grpc.OpenStreams;
import io.weirlog.server.grpc.QuotaWait;
import io.weirlog.server.request.ProblemException;
import io.weirlog.server.request.ReadTurns;
import io.weirlog.server.request.Turn;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchResponse;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Framed;
import io.weirlog.wire.Problems;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A pending fetch. Its reads and its answer run on its sequential executor.
///
/// @param openStreams notifies the fetch when the node is about to stop
/// @param context the call's context; calls made in it are cancelled when the fetch ends
/// @param unread accounts for the response until the client has read it
/// @param bytesMax the most bytes of batches in the answer
record FetchTask(
        FetchRequest request,
        OpenStreams openStreams,
        ServerCallStreamObserver<Framed<FetchResponse>> response,
        Context context,
        UnreadAnswers unread,
        Executor sequential,
        int bytesMax,
        Quota quota,
        AtomicReference<@Nullable Problem> interruption) {
    /// @param again repeats the fetch without waiting for records, once the quota allows the response
    record Quota(ReadTurns turns, Runnable again) {}

    /// A fetch that does not wait for new records still expects the existing ones. So it waits this long for the
    /// archive, if it has found nothing else.
    static final long ARCHIVE_MILLIS_MAX = 3_000;

    /// Runs a step on the sequential executor. An exception fails the call, which would otherwise stay open.
    void execute(Runnable part) {
        sequential.execute(() -> {
            try {
                part.run();
            } catch (RuntimeException | OutOfMemoryError e) {
                fail(e);
            }
        });
    }

    void fail(Throwable failure) {
        response.onError(Problems.toStatus(ServerProblems.unexpected("a fetch", failure)));
    }

    /// Runs the action when the call ends for any reason. It runs on any thread, and must not block.
    void onEnd(Runnable action) {
        context.addListener(_ -> action.run(), Runnable::run);
    }

    /// Runs `hurry` at shutdown. A stopping node waits for its calls, so they must stop waiting for records. An
    /// interruption runs it too, and turns an answer without records into an error.
    ///
    /// @param hurry may be called more than once, and while the fetch is not waiting
    void onDrain(Runnable hurry) {
        var waiting = new OpenStreams.OpenStream() {
            @Override
            public void heartbeat() {}

            @Override
            public void drain(Duration grace) {
                execute(hurry);
            }

            @Override
            public void interrupt(OpenStreams.Interruption now) {
                interruption.set(now.problem());
                execute(hurry);
            }
        };
        openStreams.opened(waiting);
        onEnd(() -> openStreams.closed(waiting));
    }

    /// Returns the number of bytes that ends the wait early.
    int bytesWanted() {
        return Math.min(request.getMinBytes(), bytesMax);
    }

    void answer(Framed<FetchResponse> framed) {
        try (framed) {
            var why = interruption.get();
            if (why != null && isEmpty(framed)) {
                response.onError(Problems.toStatus(why));
                return;
            }
            if (!unread.haveRoom()) {
                response.onError(Problems.toStatus(ServerProblems.overloaded(
                        "records that clients were sent and do not read (request.memory.bytes)")));
                return;
            }
            long bytes = framed.message().getSerializedSize();
            for (var payload : framed.payloads()) {
                bytes += payload.length();
            }
            var turn = quota.turns().take(bytes);
            if (!turn.isGranted()) {
                await(turn);
                return;
            }
            unread.add(bytes);
            onEnd(unread::clear);
            response.onNext(framed);
            response.onCompleted();
        }
    }

    private static boolean isEmpty(Framed<FetchResponse> framed) {
        return framed.payloads().stream().allMatch(payload -> payload.length() == 0)
                && framed.message().getPartitionsList().stream()
                        .allMatch(partition -> partition.getRecords().getRecordsCount() == 0);
    }

    private void await(Turn turn) {
        var _ = QuotaWait.await(turn, 0, context, openStreams).whenComplete((_, failure) -> {
            if (failure == null) {
                execute(context.wrap(quota.again()));
            } else if (failure instanceof ProblemException refused) {
                execute(() -> response.onError(Problems.toStatus(refused.problem())));
            }
        });
    }

    /// How long to wait for the bytes wanted.
    long waitMillisMax() {
        return waitMillisMax(request);
    }

    static long waitMillisMax(FetchRequest request) {
        return request.getMinBytes() > 0 ? Math.min(60_000, ProtoTimes.millis(request.getMaxWait())) : 0;
    }

    /// Returns the validation error of the request as a whole, if any.
    static Optional<String> mistake(FetchRequest request) {
        String message = null;
        if (request.getPartitionsCount() == 0) {
            message = "the request names no partitions";
        } else if (request.getPartitionsCount() > 10_000) {
            message = "a request takes at most 10000 partitions, not " + request.getPartitionsCount();
        } else if (request.getMinBytes() < 0 || request.getMaxBytes() < 0) {
            message = "`min_bytes` and `max_bytes` must not be negative: " + request.getMinBytes() + " and "
                    + request.getMaxBytes();
        } else if (request.getMaxWait().getSeconds() < 0 || request.getMaxWait().getNanos() < 0) {
            message = "`max_wait` must not be negative: " + request.getMaxWait().getSeconds() + " s and "
                    + request.getMaxWait().getNanos() + " ns";
        }
        return Optional.ofNullable(message);
    }
}
