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
import io.weirlog.scheduler.Scheduler;
import io.weirlog.server.metrics.NodeMeters;
import io.weirlog.server.security.Admission;
import io.weirlog.server.tls.HttpTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Serves `/metrics`, `/healthz` and `/readyz`, and optionally the console and the JSON API under `/v1/`.
///
/// One thread does all network I/O, and each request runs on its own virtual thread. [HttpConnections] limits and
/// evicts connections. With `http.tls`, [HttpsGate] secures them.
public final class HttpPort implements AutoCloseable {
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final Set<String> PROBES = Set.of("/healthz", "/readyz");
    /// The header by which the console learns whether to offer a login by password, before it sends one.
    private static final String PASSWORDS = "Weirlog-Passwords";

    private static final int LINE_CHARS_MAX = 16 * 1024;
    private static final int HEADER_BYTES_MAX = 64 * 1024;
    private static final int CHUNK_BYTES_MAX = 64 * 1024;
    /// All pipelined requests of one read are decoded at once, and may take thirty times their size on the heap.
    private static final int READ_BYTES_MAX = 8 * 1024;

    private static final long CLOSE_MILLIS_MAX = 2_000;

    private static final long SCRAPES_BYTES_MAX = 32 << 20;
    /// A scrape counts as this much at least, also while it waits. So scrapes cannot take all connections from probes.
    private static final long SCRAPE_BYTES_MIN = SCRAPES_BYTES_MAX / 32;
    /// A scrape holds snapshots of all meters, and its text several times.
    private static final int SCRAPE_FACTOR = 8;

    private final EventLoopGroup network = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("weirlog-http", true), NioIoHandler.newFactory());
    private final ExecutorService executor = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("http-", 0).factory());
    private final HttpConnections<Channel> connections = new HttpConnections<>();
    private final Routes routes = new Routes();
    private final NodeMeters meters;
    private final Readiness readiness;
    private final HttpLogins logins;
    private final Optional<HttpsGate> https;
    private final RequestPermits permits = new RequestPermits();
    /// Scrapes have memory of their own, so that an overloaded node can be watched.
    private final HttpMemory scrapes = new HttpMemory(SCRAPES_BYTES_MAX, SCRAPES_BYTES_MAX / 2, HttpMemory.WAIT_MAX);

    private final Channel listening;
    /// The size of the last scrape, or a guess, predicts that of the next.
    private volatile long scrapeBytes = 1 << 20;

    private volatile Optional<JsonApi> api = Optional.empty();
    private volatile Optional<ConsolePages> console = Optional.empty();

    private HttpPort(
            InetSocketAddress address, NodeMeters meters, Readiness readiness, HttpLogins logins, Optional<HttpTls> tls)
            throws IOException {
        this.logins = logins;
        this.https = tls.map(HttpsGate::new);
        this.meters = meters;
        this.readiness = readiness;
        var bound = new ServerBootstrap()
                .group(network)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, HttpConnections.CONNECTIONS_MAX)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(READ_BYTES_MAX))
                .childHandler(new Connections())
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        listening = bound.channel();
        var _ = Scheduler.every(Duration.ofSeconds(1), network, "http-timeouts", this::closeOverdue);
    }

    /// @param tls empty: the port speaks plain HTTP
    /// @throws IOException if the address cannot be listened on
    public static HttpPort open(
            InetSocketAddress address, NodeMeters meters, Readiness readiness, HttpLogins logins, Optional<HttpTls> tls)
            throws IOException {
        return new HttpPort(address, meters, readiness, logins, tls);
    }

    /// Starts serving the JSON API.
    public void serve(JsonApi served) {
        api = Optional.of(served);
    }

    /// Starts serving the console, which uses the API passed to [#serve].
    public void serveConsole() {
        console = Optional.of(new ConsolePages());
    }

    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    private final class Connections extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel channel) {
            https.ifPresent(gate -> channel.pipeline().addLast(gate.newHandler()));
            var decoder = new HttpDecoderConfig()
                    .setMaxInitialLineLength(LINE_CHARS_MAX)
                    .setMaxHeaderSize(HEADER_BYTES_MAX)
                    .setMaxChunkSize(CHUNK_BYTES_MAX)
                    .setHeadersFactory(new BoundedHeaders())
                    .setTrailersFactory(new BoundedHeaders());
            channel.pipeline().addLast(new HttpServerCodec(decoder), new HttpConnection(routes, connections, executor));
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
        public CompletableFuture<Entry> enter(HttpCall head) {
            boolean scrape = head.path().equals("/metrics");
            boolean exempt = scrape ? logins.admitsPlaintextScrape(head) : PROBES.contains(head.path());
            var insecure = https.filter(_ -> !exempt).flatMap(gate -> gate.refusal(head.peer()));
            if (insecure.isPresent()) {
                return CompletableFuture.completedFuture(new Refusal(insecure.get()));
            }
            if (scrape) {
                return logins.scrape(head, executor).thenApply(Routes::scrapeEntry);
            }
            var asked = apiAt(head.path());
            if (asked.isEmpty()) {
                return CompletableFuture.completedFuture(
                        head.path().startsWith(JsonApi.PREFIX)
                                ? new Refusal(HttpRefusal.of(404, JsonApi.RECORDS_OFF))
                                : Room.SMALL);
            }
            try {
                asked.get().checkOrigin(head);
            } catch (HttpRefusal foreign) {
                return CompletableFuture.completedFuture(new Refusal(foreign));
            }
            return logins.call(head, executor)
                    .thenApply(permits::enter)
                    .thenApply(entry ->
                            entry instanceof Refusal(var answer) ? new Refusal(withPasswords(answer, head)) : entry);
        }

        private static Entry scrapeEntry(Admission admission) {
            return switch (admission) {
                case Admission.Refused(var problem) -> new Refusal(new HttpRefusal(problem));
                case Admission.User(var name) -> Room.small(Optional.of(name));
                case Admission.Open(), Admission.Anonymous() -> Room.SMALL;
            };
        }

        private static HttpAnswer withPasswords(HttpAnswer answer, HttpCall call) {
            return answer.with(PASSWORDS, call.client().isPrivate() ? "accepted" : "refused");
        }

        @Override
        public HttpAnswer answer(HttpCall call, Optional<String> user) {
            var asked = apiAt(call.path());
            if (asked.isPresent()) {
                return withPasswords(asked.get().answer(call, user), call);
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
                    : probed(call, user);
        }

        private HttpAnswer scraped(HttpMemory.Account memory) {
            memory.take(Math.max(SCRAPE_BYTES_MIN, SCRAPE_FACTOR * scrapeBytes), SCRAPE_BYTES_MIN);
            var answer = new HttpAnswer(200, PROMETHEUS_TEXT, meters.scrape(), Map.of());
            scrapeBytes = answer.body().size();
            return answer;
        }

        private HttpAnswer probed(HttpCall call, Optional<String> user) {
            return switch (call.path()) {
                case "/metrics" -> scrapes.serve(call.client(), user, this::scraped);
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
