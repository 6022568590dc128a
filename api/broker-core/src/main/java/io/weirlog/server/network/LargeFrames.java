package io.weirlog.server.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Lets a client that writes fast send HTTP/2 frames of 256 KiB instead of 16 KiB, and gathers each of them
/// in memory of its size. Each frame costs both sides the same work, whatever it holds.
///
/// Only a limited number of connections get large frames, because their memory is allocated before
/// [InboundRequestLimiter] can count it. Slow links never do: gRPC considers a client dead if no complete frame
/// arrives.
///
/// This is the first handler after TLS. It changes no byte, and leaves all errors to HTTP/2's decoder.
final class LargeFrames extends ChannelInboundHandlerAdapter {
    static final int BYTES_MAX = 256 << 10;
    /// A connection is fast if it transfers this many bytes within a second.
    static final int FAST_BYTES = 2 << 20;

    private static final int PREFACE_BYTES = 24;
    private static final int LENGTH_BYTES = 3;

    private final Semaphore places;
    private final ByteBufAllocator allocator;
    private final Runnable announce;
    private final LongSupplier nanoTime;
    private boolean allowed;
    private long countedBytes;
    private long countedSinceNanos;
    /// The bytes to pass through before the next frame begins.
    private int passingBytes = PREFACE_BYTES;
    /// The number of bytes of the frame header read so far.
    private int headerBytes;

    private int length;
    /// The partly received payload of a large frame, in a buffer of its full size.
    private @Nullable ByteBuf payload;

    /// @param places has a permit for each connection that may have large frames
    /// @param announce tells the client that it may send frames of [#BYTES_MAX]
    LargeFrames(Semaphore places, ByteBufAllocator allocator, Runnable announce, LongSupplier nanoTime) {
        this.places = places;
        this.allocator = allocator;
        this.announce = announce;
        this.nanoTime = nanoTime;
        this.countedSinceNanos = nanoTime.getAsLong();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (context.pipeline().get(SslHandler.class) == null) {
            var config = context.channel().config();
            config.setRecvByteBufAllocator(new FrameMemory(config.getRecvByteBufAllocator(), () -> payload));
        }
    }

    // Buffers are compared by identity, because their equality compares contents.
    @SuppressWarnings("ReferenceEquality")
    @Override
    public void channelRead(ChannelHandlerContext context, Object read) {
        var bytes = (ByteBuf) read;
        try {
            if (bytes == payload) {
                passIfWhole(context, bytes);
                return;
            }
            var count = bytes.readableBytes();
            while (bytes.isReadable()) {
                var begun = payload;
                if (begun == null) {
                    passUpToLargePayload(context, bytes);
                } else {
                    begun.writeBytes(bytes, Math.min(bytes.readableBytes(), begun.writableBytes()));
                    passIfWhole(context, begun);
                }
            }
            allowIfFast(count);
        } catch (OutOfMemoryError e) {
            // Close at once: the rest of this read is lost, and gRPC would parse on until its GOAWAY is written.
            var _ = context.close();
            throw e;
        } finally {
            bytes.release();
        }
    }

    private void passIfWhole(ChannelHandlerContext context, ByteBuf begun) {
        if (!begun.isWritable()) {
            payload = null;
            context.fireChannelRead(begun);
        }
    }

    private void passUpToLargePayload(ChannelHandlerContext context, ByteBuf bytes) {
        var start = bytes.readerIndex();
        while (bytes.isReadable() && payload == null) {
            if (passingBytes > 0) {
                var count = Math.min(passingBytes, bytes.readableBytes());
                bytes.skipBytes(count);
                passingBytes -= count;
            } else {
                readOfHeader(bytes);
            }
        }
        context.fireChannelRead(bytes.retainedSlice(start, bytes.readerIndex() - start));
    }

    private void readOfHeader(ByteBuf bytes) {
        var next = bytes.readUnsignedByte();
        if (headerBytes < LENGTH_BYTES) {
            length = length << Byte.SIZE | next;
        }
        headerBytes++;
        if (headerBytes < Http2CodecUtil.FRAME_HEADER_LENGTH) {
            return;
        }
        var isLarge = allowed && length > Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE && length <= BYTES_MAX;
        if (isLarge && length > bytes.readableBytes()) {
            payload = allocator.directBuffer(length, length);
        } else {
            passingBytes = length;
        }
        headerBytes = 0;
        length = 0;
    }

    private void allowIfFast(int bytes) {
        countedBytes += bytes;
        if (allowed || countedBytes < FAST_BYTES) {
            return;
        }
        var nowNanos = nanoTime.getAsLong();
        allowed = nowNanos - countedSinceNanos <= TimeUnit.SECONDS.toNanos(1) && places.tryAcquire();
        countedBytes = 0;
        countedSinceNanos = nowNanos;
        if (allowed) {
            announce.run();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        var rest = payload;
        payload = null;
        if (rest != null) {
            rest.release();
        }
        if (allowed) {
            allowed = false;
            places.release();
        }
    }
}
