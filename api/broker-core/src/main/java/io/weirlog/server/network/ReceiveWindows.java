package io.weirlog.server.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.weirlog.wire.GrowingWindow;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

/// Gives an HTTP/2 connection and each of its streams a [GrowingWindow]. It runs on the connection's thread.
///
/// gRPC's own tuning has no budget, enlarges all streams alike, never shrinks, and pings even for small messages.
public final class ReceiveWindows extends Http2FrameListenerDecorator {
    /// The window with which the connection must begin.
    public static final int BYTES_MIN = 1 << 20;

    /// "weirlog" in ASCII, which sets these pings apart from gRPC's.
    private static final long PING = 0x776569726c6f67L;

    private static final long PING_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Http2ConnectionHandler handler;
    private final Function<Channel, LongPredicate> budgets;
    private final LongSupplier nanoTime;
    private final Http2Connection.PropertyKey key;
    /// The shortest round trip so far, because a longer one includes the queue that the window itself has filled.
    private long roundTripNanos;

    private boolean pinging;
    private long pingedNanos;
    private long bytesSinceAnswer;

    private ReceiveWindows(
            Http2ConnectionHandler handler, Function<Channel, LongPredicate> budgets, LongSupplier nanoTime) {
        super(handler.decoder().frameListener());
        this.handler = handler;
        this.budgets = budgets;
        this.nanoTime = nanoTime;
        this.key = handler.connection().newKey();
    }

    /// Must be called before the connection gets its first frame.
    ///
    /// @param budgets returns the budget of a connection's streams
    static void install(
            Http2ConnectionHandler handler, Function<Channel, LongPredicate> budgets, LongSupplier nanoTime) {
        var windows = new ReceiveWindows(handler, budgets, nanoTime);
        handler.decoder().frameListener(windows);
        handler.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                GrowingWindow window = stream.removeProperty(windows.key);
                if (window != null) {
                    window.close();
                }
            }
        });
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
        if (roundTripNanos == 0) {
            ping(context);
        }
        super.onSettingsRead(context, settings);
    }

    private void ping(ChannelHandlerContext context) {
        if (!pinging) {
            pinging = true;
            pingedNanos = nanoTime.getAsLong();
            var _ = handler.encoder().writePing(context, false, PING, context.newPromise());
        }
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext context, long data) throws Http2Exception {
        if (data != PING || !pinging) {
            super.onPingAckRead(context, data);
            return;
        }
        pinging = false;
        bytesSinceAnswer = 0;
        var nanos = Math.max(1, nanoTime.getAsLong() - pingedNanos);
        roundTripNanos = roundTripNanos == 0 ? nanos : Math.min(roundTripNanos, nanos);
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        var nowNanos = nanoTime.getAsLong();
        var count = data.readableBytes();
        bytesSinceAnswer += count;
        if (bytesSinceAnswer >= BYTES_MIN / 4 && nowNanos - pingedNanos >= PING_INTERVAL_NANOS) {
            ping(context);
        }
        resize(context, handler.connection().connectionStream(), count, nowNanos);
        var stream = handler.connection().stream(streamId);
        if (stream != null && !endOfStream) {
            resize(context, stream, count, nowNanos);
        }
        return super.onDataRead(context, streamId, data, padding, endOfStream);
    }

    private void resize(ChannelHandlerContext context, Http2Stream stream, int count, long nowNanos)
            throws Http2Exception {
        GrowingWindow window = stream.getProperty(key);
        if (window == null) {
            // The connection's window holds no memory, because gRPC refills it as frames arrive.
            var isFree = stream.id() == 0;
            window = new GrowingWindow(
                    BYTES_MIN,
                    bytes -> isFree || budgets.apply(context.channel()).test(bytes),
                    nowNanos);
            stream.setProperty(key, window);
            return; // The first frame only starts the sample. Counting it too could double the measured rate.
        }
        var flow = handler.decoder().flowController();
        var promisedBytes = (long) flow.windowSize(stream) + flow.unconsumedBytes(stream);
        var change = window.passed(count, promisedBytes, roundTripNanos, nowNanos);
        if (change != 0) {
            flow.incrementWindowSize(stream, change);
        }
    }
}
