package io.weirlog.server.grpc.consume;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.weirlog.server.network.KeptBuffers;

/// Memory for decoding, which the caller releases. Thread-safe.
final class DecodeBuffers {
    private static final int HEAP_BYTES_MAX = 4 << 10;
    private static final KeptBuffers KEPT = new KeptBuffers(Subscriptions.DEFAULT_BATCH_BYTES, 4);

    private DecodeBuffers() {}

    /// Returns an empty direct buffer of at least this capacity. It may be unable to grow.
    static ByteBuf take(int bytes) {
        return KEPT.take(bytes).orElseGet(() -> PooledByteBufAllocator.DEFAULT.directBuffer(bytes));
    }

    /// As [#take], but a small buffer comes from the heap, because most reads run on a new virtual thread, for which
    /// the pool would first set up a cache.
    static ByteBuf takeFixed(int bytes) {
        return bytes <= HEAP_BYTES_MAX ? Unpooled.wrappedBuffer(new byte[bytes]) : take(bytes);
    }
}
