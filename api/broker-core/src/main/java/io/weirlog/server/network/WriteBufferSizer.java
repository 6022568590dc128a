package io.weirlog.server.network;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Enlarges a connection's write buffer while its client reads fast. HTTP/2 cuts frames and writes to the room in that
/// buffer. A slow link keeps the small one, because pings and other streams wait behind its contents.
final class WriteBufferSizer extends ChannelOutboundHandlerAdapter {
    static final WriteBufferWaterMark LARGE = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private static final int TLS_RECORD_BYTES = 16 << 10;
    /// Several TLS records share one buffer and one write. Netty copies the first wrap of a frame behind its header, so
    /// a wrap must stay a small part of a large frame.
    private static final int LARGE_WRAP_BYTES = 128 << 10;

    /// Netty's own estimate of a file region is zero.
    private static final MessageSizeEstimator.Handle SIZES = message -> message instanceof FileRegion region
            ? (int) region.count()
            : DefaultMessageSizeEstimator.DEFAULT.newHandle().size(message);

    private final LongSupplier nanoTime;
    private long countedBytes;
    private long countedSinceNanos;

    WriteBufferSizer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.countedSinceNanos = nanoTime.getAsLong();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setMessageSizeEstimator(() -> SIZES);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        countedBytes += SIZES.size(message);
        var _ = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        long nowNanos = nanoTime.getAsLong();
        boolean slow = nowNanos - countedSinceNanos > TimeUnit.SECONDS.toNanos(1);
        if (slow || countedBytes >= LargeFrames.FAST_BYTES) {
            context.channel().config().setWriteBufferWaterMark(slow ? WriteBufferWaterMark.DEFAULT : LARGE);
            var tls = context.pipeline().get(SslHandler.class);
            if (tls != null) {
                tls.setWrapDataSize(slow ? TLS_RECORD_BYTES : LARGE_WRAP_BYTES);
            }
            countedBytes = 0;
            countedSinceNanos = nowNanos;
        }
        context.flush();
    }
}
