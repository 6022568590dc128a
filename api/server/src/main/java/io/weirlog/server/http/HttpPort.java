package io.weirlog.server.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weirlog.server.metrics.NodeMeters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Serves `/metrics`, `/healthz` and `/readyz`, and where that is wanted the console, and what it shows below `/v1/`.
///
/// One thread brings requests and answers, and each request has a thread of its own. How many connections there may
/// be, and which of them go when others come, is up to [HttpConnections].
public final class HttpPort implements AutoCloseable {
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final int LINE_CHARS_MAX = 16 * 1024;
    private static final int HEADER_BYTES_MAX = 64 * 1024;
    private static final int CHUNK_BYTES_MAX = 64 * 1024;
    private static final long CLOSE_MILLIS_MAX = 2_000;

    private final EventLoopGroup network = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("weirlog-http", true), NioIoHandler.newFactory());
    private final ExecutorService executor = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("http-", 0).factory());
    private final HttpConnections<Channel> connections = new HttpConnections<>();
    private final Routes routes = new Routes();
    private final NodeMeters meters;
    private final Readiness readiness;
    private final HttpAuthorizer httpAuthorizer;
    private final Channel listening;
    private volatile Optional<JsonApi> api = Optional.empty();
    private volatile Optional<ConsolePages> console = Optional.empty();

    private HttpPort(InetSocketAddress address, NodeMeters meters, Readiness readiness, HttpAuthorizer httpAuthorizer)
            throws IOException {
        this.httpAuthorizer = httpAuthorizer;
        this.meters = meters;
        this.readiness = readiness;
        var bound = new ServerBootstrap()
                .group(network)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, HttpConnections.CONNECTIONS_MAX)
                .childHandler(new Connections())
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        listening = bound.channel();
        var _ = network.scheduleWithFixedDelay(this::closeOverdue, 1, 1, TimeUnit.SECONDS);
    }

    /// @param httpAuthorizer for the metrics, which name topics
    /// @throws IOException if the address cannot be listened on
    public static HttpPort open(
            InetSocketAddress address, NodeMeters meters, Readiness readiness, HttpAuthorizer httpAuthorizer)
            throws IOException {
        return new HttpPort(address, meters, readiness, httpAuthorizer);
    }

    /// Serves the cluster in JSON, too, from now on.
    public void serve(JsonApi served) {
        api = Optional.of(served);
    }

    /// Serves the console, which asks what [#serve] was given.
    public void serveConsole() {
        console = Optional.of(new ConsolePages());
    }

    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    private final class Connections extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel channel) {
            channel.pipeline()
                    .addLast(
                            new HttpServerCodec(LINE_CHARS_MAX, HEADER_BYTES_MAX, CHUNK_BYTES_MAX),
                            new HttpConnection(routes, connections, executor));
        }
    }

    private void closeOverdue() {
        for (var overdue : connections.overdue(HttpConnection.nowMillis())) {
            var _ = overdue.close();
        }
    }

    private final class Routes implements HttpService {
        private Optional<JsonApi> apiAt(String path) {
            return path.startsWith(JsonApi.PREFIX) ? api : Optional.empty();
        }

        @Override
        public Optional<Room> enter(String path) {
            var asked = apiAt(path);
            return asked.isPresent() ? asked.get().enter() : Optional.of(Room.SMALL);
        }

        @Override
        public HttpAnswer full() {
            return JsonApi.full();
        }

        @Override
        public HttpAnswer answer(HttpCall call) {
            var asked = apiAt(call.path());
            if (asked.isPresent()) {
                return asked.get().answer(call);
            }
            if (call.path().startsWith(JsonApi.PREFIX)) {
                return HttpAnswer.of(HttpRefusal.of(404, JsonApi.RECORDS_OFF));
            }
            if (!call.method().equals("GET") && !call.method().equals("HEAD")) {
                return HttpAnswer.text(405, "only GET and HEAD are understood");
            }
            var pages = console;
            if (pages.isPresent() && call.path().startsWith(ConsolePages.PREFIX)) {
                return pages.get().answer(call);
            }
            return pages.isPresent() && (call.path().equals("/") || call.path().equals("/console"))
                    ? new HttpAnswer(302, "text/plain", "", Map.of("Location", ConsolePages.PREFIX.substring(1)))
                    : probed(call);
        }

        private HttpAnswer probed(HttpCall call) {
            return switch (call.path()) {
                case "/metrics" ->
                    httpAuthorizer
                            .refusal(call.client(), call.authorization())
                            .map(problem -> HttpAnswer.of(new HttpRefusal(problem)))
                            .orElseGet(() -> new HttpAnswer(200, PROMETHEUS_TEXT, meters.scrape(), Map.of()));
                case "/healthz" -> HttpAnswer.text(200, "alive");
                case "/readyz" ->
                    switch (readiness.state()) {
                        case Readiness.State.Ready() -> HttpAnswer.text(200, "ready");
                        case Readiness.State.NotReady(var why) -> HttpAnswer.text(503, "not ready: " + why);
                    };
                default -> HttpAnswer.text(404, "there are /metrics, /healthz and /readyz");
            };
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        network.shutdownGracefully(0, CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }
}
