package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ListeningSocketTest {
    private static final byte GREETING = 7;

    @Test
    void aFailedAcceptCostsOnlyItsConnection() throws Exception {
        var failed = new AtomicBoolean();
        ChannelFactory<ListeningSocket> listener = () -> new ListeningSocket((parent, socket) -> {
            if (!failed.getAndSet(true)) {
                throw new OutOfMemoryError("injected");
            }
            return new NioSocketChannel(parent, socket);
        });
        var threads = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            var address = new ServerBootstrap()
                    .channelFactory(listener)
                    .group(threads)
                    .childHandler(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelActive(ChannelHandlerContext context) {
                            var _ = context.writeAndFlush(Unpooled.buffer().writeByte(GREETING));
                        }
                    })
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel()
                    .localAddress();
            assertEquals(-1, firstByte(address));
            assertEquals(GREETING, firstByte(address));
        } finally {
            var _ = threads.shutdownGracefully();
        }
    }

    private static int firstByte(SocketAddress address) throws IOException {
        try (var socket = new Socket()) {
            socket.setSoTimeout(30_000);
            socket.connect(address);
            return socket.getInputStream().read();
        }
    }
}
