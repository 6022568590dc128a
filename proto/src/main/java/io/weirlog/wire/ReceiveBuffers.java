package io.weirlog.wire;

import io.netty.buffer.PooledByteBufAllocator;

/// Allocates heap buffers for received records, and takes large ones from Netty's pool. Garbage collectors treat arrays
/// from 512 KiB specially, which costs more CPU than reading the records. A leaked pooled buffer is still
/// garbage-collected.
public final class ReceiveBuffers implements BufferSource {
    private static final int POOLED_BYTES_MIN = 64 * 1024;

    @Override
    public Lease take(int bytes) {
        if (bytes < POOLED_BYTES_MIN) {
            return HEAP.take(bytes);
        }
        var memory = PooledByteBufAllocator.DEFAULT.heapBuffer(bytes, bytes);
        return new Lease(memory.nioBuffer(0, bytes), memory::release);
    }
}
