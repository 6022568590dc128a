package io.weirlog.server.network;

import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The network threads of the client ports. Nothing else uses them: they validate appends, and a batch that is slow to
/// decompress must not delay this node's heartbeats.
///
/// They use Java's own sockets, because a log can use `sendfile` only with those.
public final class ClientThreads implements AutoCloseable {
    /// Selects Netty's default of two threads per processor.
    private static final int DEFAULT_COUNT = 0;

    private static final int END_SECONDS_MAX = 5;
    private static final Duration FILE_HELD_MAX = Duration.ofSeconds(10);

    private final EventLoopGroup accepting = threads("weirlog-accept", 1);
    private final EventLoopGroup serving = threads("weirlog-client", DEFAULT_COUNT);

    /// The threads for protocols other than gRPC, created with the first such port.
    private Optional<EventLoopGroup> sending = Optional.empty();

    private static EventLoopGroup threads(String name, int count) {
        return new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    public NettyServerBuilder serve(NettyServerBuilder server) {
        return server.channelFactory(() -> ClientSocket.listener(FILE_HELD_MAX))
                .bossEventLoopGroup(accepting)
                .workerEventLoopGroup(serving);
    }

    /// Returns a bootstrap for a port whose protocol is not gRPC.
    public synchronized ServerBootstrap bootstrap() {
        var threads = sending.orElseGet(() -> threads("weirlog-sender", DEFAULT_COUNT));
        sending = Optional.of(threads);
        ChannelFactory<ListeningSocket> listener = () -> new ListeningSocket(NioSocketChannel::new);
        return new ServerBootstrap().channelFactory(listener).group(threads);
    }

    /// Starts a graceful shutdown. The threads end shortly after the last call.
    @Override
    public synchronized void close() {
        var _ = accepting.shutdownGracefully(0, END_SECONDS_MAX, TimeUnit.SECONDS);
        var _ = serving.shutdownGracefully(1, END_SECONDS_MAX, TimeUnit.SECONDS);
        sending.ifPresent(threads -> {
            var _ = threads.shutdownGracefully(1, END_SECONDS_MAX, TimeUnit.SECONDS);
        });
    }
}
