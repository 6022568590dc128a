package io.weirlog.wire;

import java.nio.ByteBuffer;

/// Supplies the memory for received messages.
public interface BufferSource {
    /// Memory of the heap, left to the garbage collector.
    BufferSource HEAP = bytes -> new Lease(ByteBuffer.allocate(bytes), () -> {});

    /// Returns a buffer of exactly `bytes`. The gRPC message limit has already bounded that size.
    Lease take(int bytes);

    /// A buffer at position 0, and the callback that releases it.
    record Lease(ByteBuffer buffer, Runnable release) {}
}
