package io.weirlog.metadata.ratis;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The thread on which Ratis writes its log. It waits a second at a time for work, and a close does not wake it, so
/// each stop of a member would be idle for up to a second.
final class LogWriter {
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(10);

    private volatile @Nullable Thread thread;

    /// Ratis does not expose the thread, but calls the state machine on it before each flush.
    void noteCurrentThread() {
        thread = Thread.currentThread();
    }

    /// Waits for the thread that closes the server, and wakes the writer once it can have no more work.
    ///
    /// An interrupt during a write would close the file. So the writer is interrupted only after two consecutive
    /// polls have found the log closed to new entries, and both the writer and `closer` waiting.
    ///
    /// @return whether `closer` ended in time
    boolean awaitClose(Thread closer, BooleanSupplier logIsClosed, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean wasIdle = false;
        while (!closer.join(LOOK_INTERVAL)) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            var writer = thread;
            if (writer != null && logIsClosed.getAsBoolean() && isWaiting(closer) && isWaiting(writer)) {
                if (wasIdle) {
                    writer.interrupt();
                    thread = null;
                }
                wasIdle = true;
            } else {
                wasIdle = false;
            }
        }
        return true;
    }

    private static boolean isWaiting(Thread thread) {
        return thread.getState() == Thread.State.TIMED_WAITING;
    }
}
