package io.weirlog.bench.cluster;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/// Waits for something that happens in another process.
///
/// @param pauseMillis the polling interval
public record Polling(long secondsMax, long pauseMillis) {
    public interface Condition<E extends Exception> {
        boolean holds() throws E, InterruptedException;
    }

    /// @param what the condition in words
    /// @throws IOException if the time is up
    public <E extends Exception> void until(String what, Condition<E> condition)
            throws E, IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsMax);
        while (!condition.holds()) {
            if (System.nanoTime() > deadline) {
                throw new IOException("not true within " + secondsMax + " s: " + what);
            }
            TimeUnit.MILLISECONDS.sleep(pauseMillis);
        }
    }
}
