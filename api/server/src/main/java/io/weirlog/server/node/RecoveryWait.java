package io.weirlog.server.node;

import io.weirlog.server.NodeStartException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Waits until a starting broker has opened its partitions, as long as recovery makes progress and the broker lives.
///
/// @param recovery the progress
/// @param failure completed if the broker cannot go on, for example because a partition's owner thread died
/// @param stopping reaches 0 when the node stops
/// @param nanos a monotonic clock
record RecoveryWait(
        Supplier<Progress> recovery,
        CompletableFuture<Throwable> failure,
        CountDownLatch stopping,
        LongSupplier nanos) {
    /// The longest wait without any log being opened. A full scan of a large log can take hours.
    static final Duration STALLED_MAX = Duration.ofHours(6);

    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(2);

    /// @param recovered how many partitions are open
    /// @param description the progress as text, for messages
    record Progress(int recovered, String description) {}

    @FunctionalInterface
    interface Opening {
        /// Returns whether all partitions opened within the timeout.
        boolean await(Duration timeout) throws InterruptedException;
    }

    void await(Opening opening) throws NodeStartException, InterruptedException {
        int recovered = 0;
        long progressNanos = nanos.getAsLong();
        while (!opening.await(LOOK_INTERVAL)) {
            if (failure.isDone()) {
                throw new NodeStartException("the broker failed while it opened its partitions: " + failure.join());
            }
            if (stopping.getCount() == 0) {
                throw new NodeStartException("the node stops");
            }
            var now = recovery.get();
            if (now.recovered() != recovered) {
                recovered = now.recovered();
                progressNanos = nanos.getAsLong();
            } else if (nanos.getAsLong() - progressNanos >= STALLED_MAX.toNanos()) {
                throw new NodeStartException("no partition was recovered for "
                        + TimeUnit.SECONDS.toHours(STALLED_MAX.toSeconds()) + " hours: " + now.description());
            }
        }
    }
}
