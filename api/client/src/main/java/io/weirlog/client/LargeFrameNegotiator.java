package io.weirlog.client;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.AsciiString;

/// Opens connections without TLS that accept large HTTP/2 frames, so that a broker can send records straight from its
/// files. gRPC's builder has no setting for the frame size; only its "internal" classes expose the connection.
final class LargeFrameNegotiator implements ProtocolNegotiator {
    private static final int FRAME_BYTES_MAX = 1 << 20;

    private final ProtocolNegotiator plain = InternalProtocolNegotiators.plaintext();

    private LargeFrameNegotiator() {}

    static NettyChannelBuilder plaintext(NettyChannelBuilder builder) {
        InternalNettyChannelBuilder.setProtocolNegotiatorFactory(builder.usePlaintext(), LargeFrameNegotiator::new);
        return builder;
    }

    @Override
    public AsciiString scheme() {
        return plain.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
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
        return plain.newHandler(connection);
    }

    @Override
    public void close() {
        plain.close();
    }
}
