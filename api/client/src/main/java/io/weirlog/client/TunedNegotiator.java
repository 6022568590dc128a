package io.weirlog.client;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.InternalNettyChannelCredentials;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;

/// Opens connections whose windows grow, and which accept large HTTP/2 frames. Each frame costs both sides the same
/// work, and without TLS a broker sends large ones straight from its files. gRPC's builder has no such settings; only
/// its "internal" classes expose the connection.
final class TunedNegotiator implements ProtocolNegotiator {
    private static final int FRAME_BYTES_MAX = 1 << 20;

    private final ProtocolNegotiator next;
    private final Runnable onSlowFrame;
    private final Runnable onConnect;

    private TunedNegotiator(ProtocolNegotiator next, Runnable onSlowFrame, Runnable onConnect) {
        this.onConnect = onConnect;
        this.next = next;
        this.onSlowFrame = onSlowFrame;
    }

    /// @param onSlowFrame runs when bytes of a frame arrive that has been incomplete for a while
    static NettyChannelBuilder plaintext(NettyChannelBuilder builder, Runnable onSlowFrame) {
        InternalNettyChannelBuilder.setProtocolNegotiatorFactory(
                builder.usePlaintext(),
                () -> new TunedNegotiator(InternalProtocolNegotiators.plaintext(), onSlowFrame, () -> {}));
        return builder;
    }

    /// @param onConnect runs before each handshake, also when gRPC reconnects by itself
    static NettyChannelBuilder tls(
            NettyChannelBuilder builder, SslContext context, Runnable onSlowFrame, Runnable onConnect) {
        var secure = InternalNettyChannelCredentials.toNegotiator(NettySslContextChannelCredentials.create(context));
        InternalNettyChannelBuilder.setProtocolNegotiatorFactory(
                builder, () -> new TunedNegotiator(secure.newNegotiator(), onSlowFrame, onConnect));
        return builder;
    }

    @Override
    public AsciiString scheme() {
        return next.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        onConnect.run();
        connection.decoder().frameListener(new ConnectionWindow(connection));
        acceptLargeFrames(connection);
        return next.newHandler(connection);
    }

    private void acceptLargeFrames(GrpcHttp2ConnectionHandler connection) {
        var decoder = connection.decoder();
        decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
            @Override
            public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
                decoder.frameListener(listener);
                connection.setCumulator(new SlowFrames(() -> heard(listener, context), System::nanoTime));
                var larger = new Http2Settings().maxFrameSize(FRAME_BYTES_MAX);
                var unused = connection.encoder().writeSettings(context, larger, context.newPromise());
                super.onSettingsRead(context, settings);
            }
        });
    }

    /// gRPC's listener takes a ping only as a sign of life for its keepalive. The decoder is what would answer one.
    private void heard(Http2FrameListener grpc, ChannelHandlerContext context) {
        onSlowFrame.run();
        try {
            grpc.onPingRead(context, 0);
        } catch (Http2Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        next.close();
    }
}
