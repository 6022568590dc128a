package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.weirlog.fixture.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FrameChannelTest {
    private static final int FRAME_BYTES_MAX = 4 << 20;

    /// What has come, as bytes; then how the connection ended.
    private static final class Received implements FrameChannel.Peer {
        final BlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();
        final BlockingQueue<String> ends = new LinkedBlockingQueue<>();

        @Override
        public void received(ByteBuf message) {
            messages.add(ByteBufUtil.getBytes(message));
            message.release();
        }

        @Override
        public void nonsense(String what) {
            ends.add("nonsense: " + what);
        }

        @Override
        public void ended(String why) {
            ends.add(why);
        }
    }

    private static ChannelInitializer<Channel> user(FrameChannel frames) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                frames.use(channel, FRAME_BYTES_MAX);
            }
        };
    }

    @AutoClose
    private final StreamThreads threads = new StreamThreads();

    private final Received there = new Received();
    private final FrameChannel sender = new FrameChannel(new Received());

    @BeforeEach
    void connect() throws InterruptedException {
        var listening = new ServerBootstrap()
                .group(threads.group())
                .channel(Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .childHandler(user(sender))
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .sync()
                .channel();
        var _ = new Bootstrap()
                .group(threads.group())
                .channel(threads.channelType())
                .handler(user(new FrameChannel(there)))
                .connect(listening.localAddress())
                .sync();
    }

    /// The network cuts them as it likes, and reads the large ones right into their memory.
    @Test
    void messagesOfAllSizesArriveInOrder() throws Exception {
        var random = new Random(7);
        List<byte[]> sent = new ArrayList<>();
        for (var i = 0; i < 60; i++) {
            var message = new byte[random.nextInt(1 << random.nextInt(1, 22))];
            random.nextBytes(message);
            sent.add(message);
            sender.send(FrameChannel.frame(message.length).writeBytes(message));
            sender.flush();
        }
        for (var message : sent) {
            assertArrayEquals(message, Await.next(there.messages));
        }
        sender.close("that was all");
        assertEquals("that was all", Await.next(there.ends));
    }
}
