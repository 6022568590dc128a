package io.weirlog.server.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weirlog.memory.HeapAccount;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.network.ConnectionCharge;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Accepts the connections of one port. One thread does all network I/O, and each request runs on its own virtual
/// thread. [HttpConnections] limits and evicts connections, and [HttpsGate] secures them.
final class HttpListener implements AutoCloseable {
    private static final int LINE_CHARS_MAX = 16 * 1024;
    private static final int HEADER_BYTES_MAX = 64 * 1024;
    private static final int CHUNK_BYTES_MAX = 64 * 1024;
    /// All pipelined requests of one read are decoded at once, and may take thirty times their size on the heap.
    private static final int READ_BYTES_MAX = 8 * 1024;

    private static final long CLOSE_MILLIS_MAX = 2_000;

    private final EventLoopGroup network = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("weirlog-http", true), NioIoHandler.newFactory());
    private final ExecutorService executor = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("http-", 0).factory());
    private final HttpConnections<Channel> connections;
    private final HeapAccount account;
    private final int connectionsMax;
    private final HttpAnswer turnedAway;
    private volatile int port;

    /// @param errors gives a refusal the port's form of errors
    HttpListener(HeapAccount account, int connectionsMax, Function<HttpRefusal, HttpAnswer> errors) {
        this.account = account;
        this.connections = new HttpConnections<>(connectionsMax, account.files()::isFull);
        this.connectionsMax = connectionsMax;
        this.turnedAway =
                errors.apply(new HttpRefusal(ServerProblems.overloaded(connectionsMax + " connections over HTTP")));
    }

    /// @throws IOException if the address cannot be listened on; the listener is then closed
    void bind(InetSocketAddress address, Optional<HttpsGate> https, HttpService service) throws IOException {
        var bound = new ServerBootstrap()
                .group(network)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, connectionsMax)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(READ_BYTES_MAX))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        var release = ConnectionCharge.force(account, ConnectionCharge.SIMPLE_BYTES);
                        var _ = channel.closeFuture().addListener(_ -> release.run());
                        https.ifPresent(gate -> channel.pipeline().addLast(gate.newHandler()));
                        channel.pipeline()
                                .addLast(newCodec(), new HttpConnection(service, connections, executor, turnedAway));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
        var _ = Scheduler.every(Duration.ofSeconds(1), network, "http-timeouts", this::closeOverdue);
    }

    private static HttpServerCodec newCodec() {
        return new HttpServerCodec(new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_CHARS_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setMaxChunkSize(CHUNK_BYTES_MAX)
                .setHeadersFactory(new BoundedHeaders())
                .setTrailersFactory(new BoundedHeaders()));
    }

    private void closeOverdue() {
        for (var overdue : connections.overdue(HttpConnection.nowMillis())) {
            var _ = overdue.close();
        }
    }

    int port() {
        return port;
    }

    /// Runs tasks that may block.
    Executor executor() {
        return executor;
    }

    @Override
    public void close() {
        executor.shutdownNow();
        network.shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
}
