package io.weirlog.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.weirlog.wire.GrowingWindow;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Gives a connection and its streams one [GrowingWindow]. It needs no budget, because a consumer's credit bounds what
/// a broker sends. A large fixed window would let keepalive pings wait behind that much data on a slow link.
final class ConnectionWindow extends Http2FrameListenerDecorator {
    /// The window with which the connection must begin.
    static final int BYTES_MIN = 1 << 20;

    /// A near broker counts as this far, because both sides also wait for their threads and for whole messages. The
    /// window then holds 20 ms of the connection's rate, and grows from 50 MiB/s on.
    private static final long ROUND_TRIP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(5);

    private final Http2ConnectionHandler handler;
    private final GrowingWindow window = new GrowingWindow(BYTES_MIN, bytes -> true, System.nanoTime());
    private boolean pinged;
    private long pingedNanos;
    private long roundTripNanos;

    ConnectionWindow(Http2ConnectionHandler handler) {
        super(handler.decoder().frameListener());
        this.handler = handler;
    }

    /// Measures the round trip before the first call, while the queues are empty.
    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        if (!pinged) {
            pinged = true;
            pingedNanos = System.nanoTime();
            var unused = handler.encoder().writePing(context, false, pingedNanos, context.newPromise());
        }
        super.onSettingsRead(context, settings);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
        if (data == pingedNanos) {
            roundTripNanos = System.nanoTime() - pingedNanos;
        } else {
            super.onPingAckRead(context, data);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        window.passed(data.readableBytes(), 0, Math.max(roundTripNanos, ROUND_TRIP_NANOS_MIN), System.nanoTime());
        resize(handler.connection().connectionStream());
        resize(handler.connection().stream(streamId));
        return super.onDataRead(context, streamId, data, padding, endOfStream);
    }

    private void resize(@Nullable Http2Stream stream) throws Http2Exception {
        var flow = handler.decoder().flowController();
        if (stream != null && flow.initialWindowSize(stream) != window.bytes()) {
            flow.incrementWindowSize(stream, window.bytes() - flow.initialWindowSize(stream));
        }
    }
}
