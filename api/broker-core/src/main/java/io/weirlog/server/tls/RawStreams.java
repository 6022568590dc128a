package io.weirlog.server.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;

/// Connections that do not speak HTTP/2. Their first byte identifies them, or with TLS the handshake.
public final class RawStreams {
    /// The name of the protocol in a TLS handshake (ALPN, RFC 7301).
    static final String PROTOCOL = "weirlog-frames";

    private final byte firstByte;
    private volatile BiConsumer<Channel, Object> server;

    /// @param firstByte the first byte of such connections; it must differ from those of HTTP and TLS
    /// @param early gets the connections that come before [#serve]
    public RawStreams(byte firstByte, BiConsumer<Channel, Object> early) {
        this.firstByte = firstByte;
        this.server = early;
    }

    /// @param newServer receives each new connection and the bytes already read from it. It runs on the connection's
    ///     thread, after all handlers except the TLS handler have been removed.
    public void serve(BiConsumer<Channel, Object> newServer) {
        server = newServer;
    }

    /// Returns whether the first bytes of a handshake name this protocol. They only choose the engine, so a name that
    /// arrives later costs only speed.
    static boolean areNamedIn(ByteBuf hello) {
        return hello.toString(StandardCharsets.ISO_8859_1).contains(PROTOCOL);
    }

    boolean begin(byte first) {
        return first == firstByte;
    }

    void take(Channel connection, Object read) {
        var pipeline = connection.pipeline();
        for (var handler : pipeline.toMap().values()) {
            if (!(handler instanceof SslHandler)) {
                pipeline.remove(handler);
            }
        }
        server.accept(connection, read);
    }
}
