package io.weirlog.server.tls;

import io.netty.channel.Channel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannelConfig;
import io.netty.handler.ssl.SslHandler;

/// Answers a client's `close_notify`. TLS 1.3 ends only one direction with it (RFC 8446, section 6.1), so Netty leaves
/// the connection open, and clients such as Python's asyncio would wait for the broker's alert until they time out.
///
/// The alert counts as the end of TCP's input. A protocol that allows half-closure gets that event after the last
/// request, and closes when it has served them all. Any other connection closes at once.
public final class CloseNotify {
    private CloseNotify() {}

    public static void answer(Channel connection, SslHandler tls) {
        var _ = tls.sslCloseFuture().addListener(alert -> {
            var context = connection.pipeline().context(tls);
            if (!alert.isSuccess() || context == null) {
                return;
            }
            if (connection.config() instanceof DuplexChannelConfig config && config.isAllowHalfClosure()) {
                context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            } else {
                // This bypasses gRPC's handler, which would wait for the running calls to end.
                tls.close(context, context.newPromise());
            }
        });
    }
}
