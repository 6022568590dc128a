package io.weirlog.server.status;

import io.grpc.Context;
import io.weirlog.common.BrokerId;
import io.weirlog.server.peer.BrokerFanOut;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Paces the polling of other brokers until a deadline. It blocks the caller and is not thread-safe.
final class Polling {
    private static final long PAUSE_MILLIS_MAX = 400;

    private final long startNanos = System.nanoTime();
    private final long millisMax;
    private final Context call;
    private long pauseMillis = 10;

    Polling(Duration time, Context call) {
        this.millisMax = time.toMillis();
        this.call = call;
    }

    long elapsedMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    private long leftMillis() {
        return Math.max(0, millisMax - elapsedMillis());
    }

    /// Returns no answer if the deadline comes first.
    <T> Map<BrokerId, T> await(CompletableFuture<BrokerFanOut.Answers<T>> answers) {
        return answers.<Map<BrokerId, T>>thenApply(BrokerFanOut.Answers::given)
                .completeOnTimeout(Map.of(), Math.max(leftMillis(), pauseMillis), TimeUnit.MILLISECONDS)
                .join();
    }

    /// Sleeps before the next poll, and returns whether polling should continue.
    boolean pause() {
        pauseMillis = Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.min(pauseMillis, leftMillis())));
        return leftMillis() > 0
                && !call.isCancelled()
                && !Thread.currentThread().isInterrupted();
    }
}
