package io.weirlog.server.http;

import io.weirlog.memory.WorkMemory;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.memory.Pool;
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

/// Serves `/metrics`, `/healthz` and `/readyz`, and optionally the console and the JSON API under `/v1/`.
public final class HttpPort implements AutoCloseable {
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    static final Set<String> PROBES = Set.of("/healthz", "/readyz");
    private static final String API_OFF = "no calls are served here: they need a broker with console.enable, which with"
            + " tls.mode=on also needs http.tls, or with http.records.enable";
    /// The header by which the console learns whether to offer a login by password, before it sends one.
    private static final String PASSWORDS = "Weirlog-Passwords";

    /// A scrape counts as this much at least, also while it waits. So scrapes cannot take all connections from probes.
    private static final long SCRAPE_BYTES_MIN = 1 << 20;
    /// A scrape holds snapshots of all meters, and its text several times.
    private static final int SCRAPE_FACTOR = 8;

    private final HttpListener listener;
    private final NodeMeters meters;
    private final WorkMemory work;
    private final Readiness readiness;
    private final HttpLogins logins;
    private final Optional<HttpsGate> https;
    private final RequestPermits permits = new RequestPermits(HttpAnswer::of, Duration.ZERO);
    /// Scrapes have memory of their own, so that an overloaded node can be watched.
    private final HttpMemory scrapes;

    /// The size of the last scrape, or a guess, predicts that of the next.
    private volatile long scrapeBytes = 1 << 20;

    private volatile boolean expectsApi;
    private volatile Optional<JsonApi> api = Optional.empty();
    private volatile Optional<ConsolePages> console = Optional.empty();

    private HttpPort(
            InetSocketAddress address,
            NodeMeters meters,
            Readiness readiness,
            HttpLogins logins,
            Optional<HttpTls> tls,
            MemoryPlan plan)
            throws IOException {
        this.listener = new HttpListener(plan.account(), HttpConnections.CONNECTIONS_MAX, HttpAnswer::of);
        this.work = plan.account().work();
        this.logins = logins;
        this.https = tls.map(own -> new HttpsGate(own, HttpAnswer::of));
        this.meters = meters;
        this.scrapes = new HttpMemory(plan.of(Pool.SCRAPES), plan.of(Pool.SCRAPES_WAITING), HttpMemory.WAIT_MAX);
        this.readiness = readiness;
        listener.bind(address, https, new Routes());
    }

    /// @param tls empty: the port speaks plain HTTP
    /// @throws IOException if the address cannot be listened on
    public static HttpPort open(
            InetSocketAddress address,
            NodeMeters meters,
            Readiness readiness,
            HttpLogins logins,
            Optional<HttpTls> tls,
            MemoryPlan plan)
            throws IOException {
        return new HttpPort(address, meters, readiness, logins, tls, plan);
    }

    /// Answers calls and pages with 503 instead of 404 until [#serve], because a proxy may send them during the start.
    public void expectApi() {
        expectsApi = true;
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
        return listener.port();
    }

    /// @param path one of [#PROBES]
    static HttpAnswer probe(String path, Readiness readiness) {
        if (path.equals("/healthz")) {
            return HttpAnswer.text(200, "alive");
        }
        return switch (readiness.state()) {
            case Readiness.State.Ready() -> HttpAnswer.text(200, "ready");
            case Readiness.State.NotReady(var why) -> HttpAnswer.text(503, "not ready: " + why);
        };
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
                return logins.scrape(head, listener.executor()).thenApply(Routes::scrapeEntry);
            }
            if (expectsApi && api.isEmpty() && !PROBES.contains(head.path())) {
                return CompletableFuture.completedFuture(new Refusal(new HttpRefusal(ServerProblems.starting())));
            }
            var asked = apiAt(head.path());
            if (asked.isEmpty()) {
                return CompletableFuture.completedFuture(
                        head.path().startsWith(JsonApi.PREFIX)
                                ? new Refusal(HttpRefusal.of(404, API_OFF))
                                : Room.SMALL);
            }
            try {
                asked.get().checkOrigin(head);
            } catch (HttpRefusal foreign) {
                return CompletableFuture.completedFuture(new Refusal(foreign));
            }
            return logins.call(head, listener.executor())
                    .thenCompose(permits::enter)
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
            var answer = work.run(
                    SCRAPE_FACTOR * scrapeBytes,
                    WorkMemory.WAIT_MAX,
                    () -> new HttpAnswer(200, PROMETHEUS_TEXT, meters.scrape(), Map.of()));
            answer.ifPresent(scraped -> scrapeBytes = scraped.body().size());
            return answer.orElseGet(
                    () -> HttpAnswer.of(new HttpRefusal(ServerProblems.overloaded("heap for large answers (-Xmx)"))));
        }

        private HttpAnswer probed(HttpCall call, Optional<String> user) {
            return switch (call.path()) {
                case "/metrics" -> scrapes.serve(call.client(), user, this::scraped);
                case "/healthz", "/readyz" -> probe(call.path(), readiness);
                default -> HttpAnswer.text(404, "there are /metrics, /healthz and /readyz");
            };
        }
    }

    @Override
    public void close() {
        listener.close();
    }
}
