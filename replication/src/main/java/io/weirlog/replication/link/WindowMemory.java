package io.weirlog.replication.link;

import io.weirlog.memory.FixedPool;

/// Bounds the growth of windows. Both ends of a stream may have to hold a whole window in memory, so each divides half
/// of the pool among its streams, and the lower limit counts.
///
/// @param heapBytes the maximum heap, which by default also limits the network's buffers
public record WindowMemory(long heapBytes) {
    /// The transport closes a connection with twice this many unsent bytes.
    private static final long WINDOW_BYTES_MAX = 32 << 20;

    long windowBytesMax(long streams) {
        return Math.min(WINDOW_BYTES_MAX, FixedPool.REPLICATION.bytesMax(heapBytes) / 2 / Math.max(1, streams));
    }
}
