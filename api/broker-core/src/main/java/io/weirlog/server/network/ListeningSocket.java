package io.weirlog.server.network;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.function.BiFunction;

/// A port that stays open when it fails to accept a connection.
final class ListeningSocket extends NioServerSocketChannel {
    private final BiFunction<Channel, SocketChannel, Channel> connections;

    /// @param connections makes a channel of this parent and an accepted socket
    ListeningSocket(BiFunction<Channel, SocketChannel, Channel> connections) {
        this.connections = connections;
    }

    @Override
    protected int doReadMessages(List<Object> accepted) throws IOException {
        var socket = javaChannel().accept();
        if (socket == null) {
            return 0;
        }
        try {
            accepted.add(connections.apply(this, socket));
        } catch (RuntimeException | Error e) {
            socket.close();
            throw e;
        }
        return 1;
    }

    /// Netty would close the port for good after any failure but an `IOException`, such as a brief lack of memory.
    @Override
    protected boolean closeOnReadError(Throwable cause) {
        return !isActive();
    }
}
