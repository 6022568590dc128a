package io.weirlog.client;

import org.jspecify.annotations.Nullable;

/// Identifies a producer's sender thread, or a [CompletionThread]. Every future holds this handle, and applications may
/// keep futures indefinitely, so it drops its reference to the thread when that ends.
final class SenderThread {
    private volatile @Nullable Thread thread;

    /// Registers the calling thread as the sender thread.
    void begin() {
        thread = Thread.currentThread();
    }

    void end() {
        thread = null;
    }

    boolean isCurrent() {
        return Thread.currentThread().equals(thread);
    }
}
