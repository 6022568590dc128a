package io.weirlog.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslContext;
import io.weirlog.metadata.PortAdmission;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Applies `tls.mode` to the connections of a listener that does not speak gRPC. It logs and counts failed handshakes
/// and connections in plain text.
public final class ListenerTls {
    private final Optional<SslContext> context;
    private final PortPolicy policy;

    /// Adds a protocol's handlers to the end of a connection's pipeline.
    @FunctionalInterface
    public interface Protocol {
        /// @param encrypted whether this connection uses TLS; its handshake is not finished yet
        void begin(boolean encrypted);
    }

    /// @param context empty if TLS is off
    ListenerTls(Optional<SslContext> context, PortPolicy policy) {
        this.context = context;
        this.policy = policy;
    }

    /// Begins `protocol` on the connection's thread. If the port accepts TLS, that waits for the first bytes, and
    /// never happens for a connection that stays silent.
    public void accept(Channel connection, Protocol protocol) {
        if (context.isPresent()) {
            connection.pipeline().addLast(ClientHello.aggregator(), new FirstByteHandler(protocol));
        } else {
            protocol.begin(false);
        }
    }

    private void begin(Channel connection, Protocol protocol, ByteBuf first) {
        if (first.getByte(first.readerIndex()) == PortAdmission.TLS_HANDSHAKE_RECORD) {
            var handler = ClientHello.choose(context.orElseThrow(), first).newHandler(connection.alloc());
            connection.pipeline().addLast(handler);
            policy.watch(connection, handler);
            protocol.begin(true);
        } else if (policy.admitPlaintext(connection)) {
            protocol.begin(false);
        } else {
            var _ = connection.close();
        }
    }

    private final class FirstByteHandler extends ChannelInboundHandlerAdapter {
        private final Protocol protocol;
        private @Nullable Future<?> deadline;

        FirstByteHandler(Protocol protocol) {
            this.protocol = protocol;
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
        public void channelRead(ChannelHandlerContext context, Object message) {
            var bytes = (ByteBuf) message;
            begin(context.channel(), protocol, bytes);
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
        }

        /// The connection broke before its first byte, as after a port scan or a load balancer's check.
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            var _ = context.close();
        }
    }
}
