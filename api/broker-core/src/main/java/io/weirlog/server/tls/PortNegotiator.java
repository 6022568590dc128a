package io.weirlog.server.tls;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import io.weirlog.metadata.PortAdmission;
import io.weirlog.server.network.ClientConnections;
import io.weirlog.server.network.InboundRequestLimiter;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.tls.TlsFailure;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Negotiates the connections of one port as gRPC does, and logs those that fail: TLS on a plain port, plain text on a
/// TLS port, or a refused certificate. Connections over the port's limit are closed after a moment.
///
/// In a transitional mode the first byte of each connection decides between TLS and plain text. The [ClientHello]
/// decides between the engines.
///
/// A client without TLS gets an HTTP/2 GOAWAY with INADEQUATE_SECURITY (RFC 9113), not just a broken connection.
///
/// Only gRPC's "internal" classes expose failed handshakes, so this class uses them in a few lines.
final class PortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private static final long LINGER_MILLIS = 500;
    private static final int FRAME_HEADER_BYTES = 9;
    private static final String TLS_ONLY =
            "this port speaks TLS only: give the certificate of its authority (--tls-ca)";

    private final PortPolicy policy;
    private final Optional<SslContext> secure;
    private final Optional<SslContext> secureStreams;
    private final InternalProtocolNegotiator.ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final Gate gate;
    private final InboundRequestLimiter limiter;
    private final Optional<RawStreams> streams;

    /// Decides which connections a port accepts.
    @FunctionalInterface
    interface Gate {
        Gate OPEN = _ -> new ClientConnections.Entry.Open(() -> {});

        ClientConnections.Entry tryEnter(ClientIdentity client);
    }

    /// @param tls empty if TLS is off
    /// @param streamsTls replaces `tls` if a handshake asks for `streams`; it may differ only in its engine
    /// @param limiter limits inbound requests
    /// @param streams receives the connections that are not HTTP/2, if the port accepts any
    PortNegotiator(
            PortPolicy policy,
            Optional<SslContext> tls,
            Optional<SslContext> streamsTls,
            Gate gate,
            InboundRequestLimiter limiter,
            Optional<RawStreams> streams) {
        this.policy = policy;
        this.secure = tls;
        this.secureStreams = streamsTls;
        this.gate = gate;
        this.limiter = limiter;
        this.streams = streams;
    }

    @Override
    public AsciiString scheme() {
        return secure.map(InternalProtocolNegotiators::serverTls).orElse(plain).scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
        limiter.watch(handler, policy.port());
        return new FirstByteHandler(handler);
    }

    @Override
    public void close() {
        plain.close();
    }

    private InternalProtocolNegotiator.ProtocolNegotiator forHandshake(ByteBuf hello) {
        return secureStreams
                .filter(_ -> RawStreams.areNamedIn(hello))
                .or(() -> secure)
                .map(tls -> InternalProtocolNegotiators.serverTls(ClientHello.choose(tls, hello)))
                .orElse(plain);
    }

    /// Learns of a successful handshake before gRPC does, and prepares the connection for the chosen protocol.
    private final class HandshakeHandler extends ChannelInboundHandlerAdapter {
        private final SslHandler tls;
        private final GrpcHttp2ConnectionHandler connection;

        HandshakeHandler(SslHandler tls, GrpcHttp2ConnectionHandler connection) {
            this.tls = tls;
            this.connection = connection;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!(event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess())) {
                context.fireUserEventTriggered(event);
            } else if (RawStreams.PROTOCOL.equals(tls.applicationProtocol())) {
                streams.orElseThrow().take(context.channel(), Unpooled.EMPTY_BUFFER);
            } else {
                if (Objects.requireNonNullElse(tls.applicationProtocol(), "").isEmpty()) {
                    policy.namedNoProtocol(context.channel().remoteAddress());
                }
                if (streams.isEmpty()) {
                    limiter.offerLargeFrames(context.pipeline(), connection);
                }
                context.fireUserEventTriggered(event);
                context.pipeline().remove(this);
            }
        }
    }

    /// Applies the connection limits, selects the protocol by the first byte, and then removes itself.
    private final class FirstByteHandler extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler connection;
        private final List<Object> missed = new ArrayList<>(1);
        private @Nullable Future<?> deadline;
        private boolean speaksHttp;
        private boolean refused;

        FirstByteHandler(GrpcHttp2ConnectionHandler connection) {
            this.connection = connection;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            var client = ClientIdentity.at(
                    policy.port(), Optional.ofNullable(context.channel().remoteAddress()));
            var entry = gate.tryEnter(client);
            limiter.connected(context.channel(), client, entry instanceof ClientConnections.Entry.Open);
            switch (entry) {
                case ClientConnections.Entry.Open(var leave) -> begin(context, leave);
                case ClientConnections.Entry.Refused(var leave, var stayMillis, var displaced) -> {
                    begin(context, leave);
                    closeAfter(context, stayMillis);
                    var _ = displaced.thenRun(() -> closeAfter(context, 0));
                }
                case ClientConnections.Entry.Closed() -> {
                    var _ = context.close();
                }
            }
        }

        private void begin(ChannelHandlerContext context, Runnable leave) {
            var _ = context.channel().closeFuture().addListener(_ -> leave.run());
            if (secure.isPresent()) {
                context.pipeline().addBefore(context.name(), null, ClientHello.aggregator());
            }
            if (streams.isPresent() || secure.isPresent()) {
                // Wait for the first byte before adding gRPC's handler, which would start writing at once.
                Runnable close = () -> {
                    var _ = context.close();
                };
                deadline =
                        context.executor().schedule(close, PortAdmission.SILENCE_MAX.toMillis(), TimeUnit.MILLISECONDS);
                return;
            }
            limiter.offerLargeFrames(context.pipeline(), connection);
            speakHttp(context, plain);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (deadline != null) {
                deadline.cancel(false);
            }
        }

        private void speakHttp(ChannelHandlerContext context, InternalProtocolNegotiator.ProtocolNegotiator chosen) {
            speaksHttp = true;
            context.pipeline().addAfter(context.name(), null, chosen.newHandler(connection));
            missed.forEach(context::fireUserEventTriggered);
        }

        /// Holds events back until gRPC's handler is added, because one of them starts gRPC's negotiation.
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (speaksHttp) {
                context.fireUserEventTriggered(event);
            } else {
                missed.add(event);
            }
        }

        private static void closeAfter(ChannelHandlerContext context, long millis) {
            // Close from the head of the pipeline: gRPC's handler would wait for a graceful shutdown.
            Runnable close = () -> {
                var first = context.pipeline().firstContext();
                if (first != null) {
                    var _ = first.close();
                }
            };
            var _ = context.channel().eventLoop().schedule(close, millis, TimeUnit.MILLISECONDS);
        }

        /// Watches the TLS handshake, if there is one. By now gRPC has added the TLS handler after this one.
        private void watchHandshake(ChannelHandlerContext context) {
            var secured = context.pipeline().get(SslHandler.class);
            if (secured != null) {
                policy.watch(context.channel(), secured);
                var name = context.pipeline().context(secured).name();
                context.pipeline().addAfter(name, null, new HandshakeHandler(secured, connection));
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (refused) {
                ReferenceCountUtil.release(message);
                return;
            }
            if (message instanceof ByteBuf bytes && bytes.isReadable()) {
                var first = bytes.getByte(bytes.readerIndex());
                boolean speaksTls = first == PortAdmission.TLS_HANDSHAKE_RECORD;
                if (!speaksTls && !policy.admitPlaintext(context.channel())) {
                    ReferenceCountUtil.release(message);
                    refuse(context);
                    return;
                }
                if (!speaksHttp) {
                    if (streams.filter(all -> all.begin(first)).isPresent()) {
                        streams.get().take(context.channel(), message);
                        return;
                    }
                    speakHttp(context, speaksTls ? forHandshake(bytes) : plain);
                }
                if (speaksTls && secure.isEmpty()) {
                    policy.refused(
                            context.channel().remoteAddress(),
                            new TlsFailure(TlsFailure.Kind.OTHER, "it speaks TLS, but tls.mode is off here"));
                }
                policy.checkSpeaksGrpc(context.channel().remoteAddress(), first);
                watchHandshake(context);
                context.fireChannelRead(message);
                context.pipeline().remove(this);
                return;
            }
            context.fireChannelRead(message);
        }

        private void refuse(ChannelHandlerContext context) {
            refused = true;
            // Reply in plain text and close after a delay. Closing with unread input would reset the connection and
            // lose the reply.
            var _ = context.writeAndFlush(farewell());
            closeAfter(context, LINGER_MILLIS);
        }

        private static ByteBuf farewell() {
            var reason = TLS_ONLY.getBytes(StandardCharsets.US_ASCII);
            int goAwayBytes = 8 + reason.length;
            return Unpooled.buffer(2 * FRAME_HEADER_BYTES + goAwayBytes)
                    .writeMedium(0)
                    .writeByte(Http2FrameTypes.SETTINGS)
                    .writeByte(0)
                    .writeInt(0)
                    .writeMedium(goAwayBytes)
                    .writeByte(Http2FrameTypes.GO_AWAY)
                    .writeByte(0)
                    .writeInt(0)
                    .writeInt(0)
                    .writeInt((int) Http2Error.INADEQUATE_SECURITY.code())
                    .writeBytes(reason);
        }
    }
}
