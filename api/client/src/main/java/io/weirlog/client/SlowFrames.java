package io.weirlog.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.concurrent.TimeUnit;

/// Gathers the bytes of an incomplete HTTP/2 frame, and reports those that take long. gRPC sees only whole frames, so
/// on a slow link a large one would look like silence. It runs on the connection's thread.
///
/// Quick frames are not reported: a stream that hangs must not seem alive because others use its connection.
final class SlowFrames implements ByteToMessageDecoder.Cumulator {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Runnable onBytes;
    private int gatheredBytes = -1;
    private long begunNanos;

    SlowFrames(Runnable onBytes) {
        this.onBytes = onBytes;
    }

    @Override
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf gathered, ByteBuf arrived) {
        long nowNanos = System.nanoTime();
        if (gathered.readableBytes() != gatheredBytes) {
            begunNanos = nowNanos; // The decoder has taken bytes since the last call.
        } else if (nowNanos - begunNanos > SLOW_NANOS) {
            onBytes.run();
        }
        gatheredBytes = gathered.readableBytes() + arrived.readableBytes();
        // Netty's default cumulator would copy a frame each time that the frame outgrows its buffer.
        return ByteToMessageDecoder.COMPOSITE_CUMULATOR.cumulate(allocator, gathered, arrived);
    }
}
