package io.weirlog.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Gathers the bytes of an incomplete HTTP/2 frame, and reports those that take long. gRPC sees only whole frames, so
/// on a slow link a large one would look like silence. It runs on the connection's thread.
///
/// Quick frames are not reported: a stream that hangs must not seem alive because others use its connection.
final class SlowFrames implements ByteToMessageDecoder.Cumulator {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Runnable onBytes;
    private final LongSupplier nanoTime;
    private int gatheredBytes;
    private long arrivedNanos;
    private long begunNanos;

    SlowFrames(Runnable onBytes, LongSupplier nanoTime) {
        this.onBytes = onBytes;
        this.nanoTime = nanoTime;
    }

    @Override
    public ByteBuf cumulate(ByteBufAllocator allocator, ByteBuf gathered, ByteBuf arrived) {
        long nowNanos = nanoTime.getAsLong();
        if (!gathered.isReadable()) {
            begunNanos = nowNanos;
        } else if (gathered.readableBytes() != gatheredBytes) {
            begunNanos = arrivedNanos; // The decoder has taken bytes, and the rest came with the last arrival.
        }
        if (nowNanos - begunNanos > SLOW_NANOS) {
            onBytes.run();
        }
        arrivedNanos = nowNanos;
        gatheredBytes = gathered.readableBytes() + arrived.readableBytes();
        // Netty's default cumulator would copy a frame each time that the frame outgrows its buffer.
        return ByteToMessageDecoder.COMPOSITE_CUMULATOR.cumulate(allocator, gathered, arrived);
    }
}
