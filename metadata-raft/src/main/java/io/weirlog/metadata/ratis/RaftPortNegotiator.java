package io.weirlog.metadata.ratis;

import io.weirlog.metadata.PortAdmission;
import io.weirlog.metadata.QuorumTls;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/// Chooses TLS or plain text for each connection to the Raft port by its first byte, and reports failed handshakes.
/// Ratis itself offers only one of the two, and reports nothing.
final class RaftPortNegotiator implements ProtocolNegotiator {
    /// Limits TLS session resumption, which skips certificate checks and would miss a replaced certificate. Ratis'
    /// default is a day.
    private static final int SESSION_SECONDS_MAX = 1;

    private final ProtocolNegotiator secure;
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final PortAdmission admission;

    RaftPortNegotiator(QuorumTls tls) {
        var context = GrpcUtil.buildSslContextForServer(RatisSettings.tls(tls));
        context.sessionContext().setSessionTimeout(SESSION_SECONDS_MAX);
        this.secure = InternalProtocolNegotiators.serverTls(context);
        this.admission = tls.admission();
    }

    @Override
    public AsciiString scheme() {
        return secure.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new FirstByteHandler(connection);
    }

    @Override
    public void close() {
        secure.close();
        plain.close();
    }

    private final class FirstByteHandler extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler connection;
        /// The events to replay once the first byte has arrived. One of them starts gRPC's own negotiation.
        private final List<Object> missed = new ArrayList<>(1);

        private @Nullable Future<?> deadline;

        FirstByteHandler(GrpcHttp2ConnectionHandler connection) {
            this.connection = connection;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            Runnable close = () -> {
                var _ = context.close();
            };
            deadline = context.executor().schedule(close, PortAdmission.SILENCE_MAX.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            if (deadline != null) {
                deadline.cancel(false);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            missed.add(event);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var bytes = (ByteBuf) message;
            if (!bytes.isReadable() || !begin(context, bytes.getByte(bytes.readerIndex()))) {
                bytes.release();
                return;
            }
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }

        /// Returns false if the connection is refused.
        private boolean begin(ChannelHandlerContext context, byte first) {
            var peer = context.channel().remoteAddress();
            if (first == PortAdmission.TLS_HANDSHAKE_RECORD) {
                negotiate(context, secure);
                var tls = context.pipeline().get(SslHandler.class);
                var _ = tls.handshakeFuture().addListener(done -> {
                    if (!done.isSuccess()) {
                        admission.handshakeFailed(peer, done.cause());
                    }
                });
                // Answer `close_notify` as the other ports do. Ratis has its own copy of Netty, so they share no code.
                var secured = context.pipeline().context(tls);
                var _ = tls.sslCloseFuture().addListener(alert -> {
                    if (alert.isSuccess()) {
                        tls.close(secured, secured.newPromise());
                    }
                });
                return true;
            }
            var leave = admission.admitPlaintext(peer);
            if (leave.isEmpty()) {
                var _ = context.close();
                return false;
            }
            var _ = context.channel().closeFuture().addListener(_ -> leave.get().run());
            negotiate(context, plain);
            return true;
        }

        private void negotiate(ChannelHandlerContext context, ProtocolNegotiator chosen) {
            context.pipeline().addAfter(context.name(), null, chosen.newHandler(connection));
            List.copyOf(missed).forEach(context::fireUserEventTriggered);
        }
    }
}
