package io.weirlog.server.restore;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.backup.RestoreProblems;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.ErrorReason;
import io.weirlog.wire.Problems;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Runs the blocking work of a service's calls, and turns each failure into a [ProblemException].
final class BlockingWork {
    private static final long TURN_WAIT_SECONDS = 10;

    private final Executor executor;
    private final Semaphore turns;

    /// @param turnsMax how much of the work that takes a turn may run at a time
    BlockingWork(Executor executor, int turnsMax) {
        this.executor = executor;
        this.turns = new Semaphore(turnsMax, true);
    }

    /// Runs work that sends responses in a turn, and then ends the stream.
    void stream(StreamObserver<?> responses, Runnable work) {
        // With a handler, a message to a cancelled call is dropped instead of throwing.
        ((ServerCallStreamObserver<?>) responses).setOnCancelHandler(() -> {});
        var _ = inTurn(() -> {
                    work.run();
                    return work;
                })
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        responses.onCompleted();
                    } else {
                        responses.onError(Problems.toStatus(RestoreProblems.of(failure)));
                    }
                });
    }

    <T> CompletableFuture<T> inTurn(Callable<T> work) {
        return later(() -> {
            if (!turns.tryAcquire(TURN_WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new ProblemException(ServerProblems.retryable(Problems.problem(
                        Status.Code.RESOURCE_EXHAUSTED,
                        ErrorReason.ERROR_REASON_OVERLOADED,
                        "this broker is busy with another restore")));
            }
            try {
                return work.call();
            } finally {
                turns.release();
            }
        });
    }

    <T> CompletableFuture<T> later(Callable<T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.call();
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                        throw new ProblemException(ServerProblems.shuttingDown());
                    } catch (Exception e) {
                        throw new ProblemException(RestoreProblems.of(e));
                    }
                },
                executor);
    }
}
