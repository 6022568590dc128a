package io.weirlog.server.request;

import java.util.concurrent.atomic.AtomicLong;

/// The memory that pools borrow beyond their reserves. Its last quarter is kept for addresses that hold little, or one
/// address could take everything through its shares of several pools. Thread-safe.
public final class CommonMemory {
    private final long bytesMax;
    private final AtomicLong bytesInUse = new AtomicLong();

    public CommonMemory(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(long bytes) {
        bytesInUse.addAndGet(bytes);
    }

    /// Returns what an address may still borrow; negative if the pools have borrowed more.
    long freeBytes(boolean holdsLittle) {
        return (holdsLittle ? bytesMax : bytesMax - bytesMax / 4) - bytesInUse.get();
    }

    public long bytesInUse() {
        return bytesInUse.get();
    }
}
