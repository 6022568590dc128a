package io.weirlog.server.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.PromiseCombiner;
import java.io.IOException;
import java.io.OutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces each part of a frame that is a [SliceBuffer] by a file region. It stands between HTTP/2 and the socket.
final class RegionWriter extends ChannelOutboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(RegionWriter.class);

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        // A buffer that contains a SliceBuffer is neither direct nor backed by an array.
        if (!(message instanceof ByteBuf frame) || frame.isDirect() || frame.hasArray()) {
            var _ = context.write(message, promise);
            return;
        }
        try {
            var pieces = new Pieces(context);
            frame.getBytes(frame.readerIndex(), pieces, frame.readableBytes());
            pieces.written.finish(promise);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            abort(context.channel(), e);
            promise.tryFailure(e);
        } finally {
            frame.release();
        }
    }

    /// Closes the socket without HTTP/2's GOAWAY, which the client would take for the rest of an incomplete frame.
    static void abort(Channel channel, Throwable cause) {
        LOG.warn("closing the connection of {}: a response cannot be completed", channel.remoteAddress(), cause);
        var first = channel.pipeline().firstContext();
        if (first != null) {
            var _ = first.close();
        }
    }

    /// Receives the parts of a frame in order. Netty passes a stream down through all slices and composites.
    static final class Pieces extends OutputStream {
        private final ChannelHandlerContext context;
        private final PromiseCombiner written;

        private Pieces(ChannelHandlerContext context) {
            this.context = context;
            this.written = new PromiseCombiner(context.executor());
        }

        void add(SliceRegion region) {
            written.add(context.write(region));
        }

        @Override
        public void write(byte[] source, int from, int count) {
            written.add(context.write(context.alloc().directBuffer(count, count).writeBytes(source, from, count)));
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }
    }
}
