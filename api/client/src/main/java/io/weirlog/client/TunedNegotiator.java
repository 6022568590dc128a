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
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;

/// Opens connections whose windows grow with the distance. Without TLS they also accept large HTTP/2 frames, so that a
/// broker can send records straight from its files. gRPC's builder has no such settings; only its "internal" classes
/// expose the connection.
final class TunedNegotiator implements ProtocolNegotiator {
    private static final int FRAME_BYTES_MAX = 1 << 20;

    private final ProtocolNegotiator next;
    private final boolean largeFrames;
    private final Runnable onConnect;

    private TunedNegotiator(ProtocolNegotiator next, boolean largeFrames, Runnable onConnect) {
        this.onConnect = onConnect;
        this.next = next;
        this.largeFrames = largeFrames;
    }

    static NettyChannelBuilder plaintext(NettyChannelBuilder builder) {
        InternalNettyChannelBuilder.setProtocolNegotiatorFactory(
                builder.usePlaintext(),
                () -> new TunedNegotiator(InternalProtocolNegotiators.plaintext(), true, () -> {}));
        return builder;
    }

    /// @param onConnect runs before each handshake, also when gRPC reconnects by itself
    static NettyChannelBuilder tls(NettyChannelBuilder builder, SslContext context, Runnable onConnect) {
        var secure = InternalNettyChannelCredentials.toNegotiator(NettySslContextChannelCredentials.create(context));
        InternalNettyChannelBuilder.setProtocolNegotiatorFactory(
                builder, () -> new TunedNegotiator(secure.newNegotiator(), false, onConnect));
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
        if (largeFrames) {
            acceptLargeFrames(connection);
        }
        return next.newHandler(connection);
    }

    private static void acceptLargeFrames(GrpcHttp2ConnectionHandler connection) {
        // Netty's default cumulator would copy a frame each time that the frame outgrows its buffer.
        connection.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
        var decoder = connection.decoder();
        decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
            @Override
            public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
                decoder.frameListener(listener);
                var larger = new Http2Settings().maxFrameSize(FRAME_BYTES_MAX);
                var unused = connection.encoder().writeSettings(context, larger, context.newPromise());
                super.onSettingsRead(context, settings);
            }
        });
    }

    @Override
    public void close() {
        next.close();
    }
}
