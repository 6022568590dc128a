package io.weirlog.client;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Identifies a producer's sender thread, or a [CompletionThread]. Every future holds this handle, and applications may
/// keep futures indefinitely, so it drops its reference to the thread when that ends.
final class SenderThread {
    private volatile @Nullable Thread thread;
    private volatile boolean awaited;

    /// Registers the calling thread as the sender thread.
    void begin() {
        thread = Thread.currentThread();
    }

    void end() {
        thread = null;
    }

    /// Tells the thread that the program is about to wait for one of its futures.
    void awaited() {
        awaited = true;
        LockSupport.unpark(thread);
    }

    /// Returns whether a wait has begun since this last returned true. It keeps the news until the thread `isReady`.
    boolean takeAwaited(BooleanSupplier isReady) {
        if (!awaited || !isReady.getAsBoolean()) {
            return false;
        }
        awaited = false;
        return true;
    }

    boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }
}
