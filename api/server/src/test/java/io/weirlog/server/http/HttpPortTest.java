package io.weirlog.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.fixture.Await;
import io.weirlog.server.config.AuthMode;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.memory.MemoryPlan;
import io.weirlog.server.metrics.NodeMeters;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HttpPortTest {
    static final HttpLogins NO_LOGINS = new HttpLogins(AuthMode.OFF, false, Optional::empty);

    private final AtomicReference<Readiness.State> state =
            new AtomicReference<>(new Readiness.State.NotReady("recovering 3 of 7 partitions"));
    private final NodeMeters meters = new NodeMeters(new BrokerId(7));
    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();
    private final MemoryPlan plan = new MemoryPlan(NodeConfig.embedded(Path.of("unused")));
    private HttpPort port;

    @BeforeEach
    void open() throws IOException {
        port = HttpPort.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                meters,
                state::get,
                NO_LOGINS,
                Optional.empty(),
                plan);
    }

    @AfterEach
    void close() {
        port.close();
        meters.close();
        client.close();
    }

    private HttpResponse<String> ask(String method, String path) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://localhost:" + port.port() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(Duration.ofSeconds(10))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void tellsWhyItIsNotReadyUntilItIs() throws Exception {
        assertEquals(200, ask("GET", "/healthz").statusCode());
        var notYet = ask("GET", "/readyz");
        assertEquals(503, notYet.statusCode());
        assertEquals("not ready: recovering 3 of 7 partitions\n", notYet.body());
        state.set(new Readiness.State.Ready());
        assertEquals(200, ask("GET", "/readyz").statusCode());
    }

    @Test
    void callsAndPagesAreUnavailableWhileTheBrokerStarts() throws Exception {
        port.expectApi();
        for (var path : new String[] {"/", "/console/", "/v1/topics"}) {
            assertEquals(503, ask("GET", path).statusCode(), path);
        }
        assertEquals(200, ask("GET", "/healthz").statusCode());
        assertEquals(200, ask("GET", "/metrics").statusCode());
    }

    @Test
    void showsTheMetersOfTheJvmAndOfTheNode() throws Exception {
        meters.registry().counter("weirlog.test").increment();
        var metrics = ask("GET", "/metrics");
        assertEquals(200, metrics.statusCode());
        assertTrue(metrics.headers().firstValue("Content-Type").orElse("").startsWith("text/plain; version=0.0.4"));
        assertTrue(metrics.body().contains("weirlog_test_total{node=\"7\"} 1.0"), metrics::body);
        for (var meter : new String[] {"jvm_memory_used_bytes", "jvm_threads_live_threads", "process_uptime_seconds"}) {
            assertTrue(metrics.body().contains(meter), meter);
        }
    }

    @Test
    void refusesWhatItDoesNotKnow() throws Exception {
        assertEquals(404, ask("GET", "/").statusCode());
        assertEquals(404, ask("GET", "/metricsx").statusCode());
        assertEquals(405, ask("POST", "/metrics").statusCode());
        var head = ask("HEAD", "/healthz");
        assertEquals(200, head.statusCode());
        assertEquals("", head.body());
    }

    @Test
    void waitingScrapesLeaveConnectionsForProbes() throws Exception {
        var hung = new CompletableFuture<Void>();
        meters.beforeScrape(hung::join);
        var scrapers = new ArrayList<Socket>();
        try {
            for (int i = 0; i < HttpConnections.CONNECTIONS_MAX; i++) {
                scrapers.add(new Socket(InetAddress.getLoopbackAddress(), port.port()));
            }
            for (var socket : scrapers) {
                send(socket, "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n");
            }
            Await.await(() -> "a scrape is refused without a wait", HttpMemory.WAIT_MAX.minusSeconds(1), () -> {
                int answerBytes = 0;
                for (var socket : scrapers) {
                    answerBytes += socket.getInputStream().available();
                }
                return answerBytes > 0;
            });
            assertEquals(200, ask("GET", "/healthz").statusCode());
        } finally {
            hung.complete(null);
            for (var socket : scrapers) {
                socket.close();
            }
        }
    }

    /// Half a request on each of many connections: others are served all the same.
    @Test
    void theSlowHoldUpNobody() throws Exception {
        var slow = new ArrayList<Socket>();
        try {
            for (int i = 0; i < HttpConnections.CONNECTIONS_MAX / 2; i++) {
                var socket = new Socket(InetAddress.getLoopbackAddress(), port.port());
                slow.add(socket);
                send(socket, "GET /healthz HTTP/1.1\r\nHost:");
            }
            assertEquals(200, ask("GET", "/healthz").statusCode());
        } finally {
            for (var socket : slow) {
                socket.close();
            }
        }
    }

    /// All connections that there may be are held by some who say nothing, or half of it, or keep what they have
    /// used: whoever comes is served at once all the same.
    @Test
    void whoHoardsConnectionsLosesThem() throws Exception {
        var hoarded = new ArrayList<Socket>();
        try {
            for (int i = 0; i < HttpConnections.CONNECTIONS_MAX; i++) {
                var socket = new Socket(InetAddress.getLoopbackAddress(), port.port());
                hoarded.add(socket);
                switch (i % 3) {
                    case 0 -> send(socket, "GET /healthz HTTP/1.1\r\nHost:");
                    case 1 -> {
                        send(socket, "HEAD /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n");
                        assertEquals(List.of("HTTP/1.1 200 OK"), head(socket).subList(0, 1));
                    }
                    default -> {}
                }
            }
            for (int i = 0; i < 20; i++) {
                try (var socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
                    send(socket, "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n");
                    assertEquals(List.of("HTTP/1.1 200 OK"), head(socket).subList(0, 1));
                }
            }
            var first = hoarded.getFirst();
            first.setSoTimeout(5_000);
            assertEquals("HTTP/1.1 429 Too Many Requests", head(first).getFirst(), "it has lost its slot");
        } finally {
            for (var socket : hoarded) {
                socket.close();
            }
        }
    }

    private static List<String> head(Socket socket) throws IOException {
        socket.setSoTimeout(10_000);
        var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
        return lines.lines().takeWhile(line -> !line.isEmpty()).toList();
    }

    /// Sent without waiting for answers (RFC 9112, section 9.3.2), as few clients do.
    @Test
    void requestsOfOneConnectionAreAnsweredInTheirOrder() throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
            socket.setSoTimeout(10_000);
            send(socket, """
                GET /nothing HTTP/1.1\r
                Host: localhost\r
                \r
                POST /metrics HTTP/1.1\r
                Host: localhost\r
                Content-Length: 5\r
                \r
                hello\
                GET http://localhost/healthz HTTP/1.1\r
                Host: localhost\r
                Connection: close\r
                \r
                """);
            var all = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            var statuses = all.lines().filter(line -> line.startsWith("HTTP/")).toList();
            assertEquals(
                    List.of("HTTP/1.1 404 Not Found", "HTTP/1.1 405 Method Not Allowed", "HTTP/1.1 200 OK"), statuses);
            assertTrue(all.endsWith("\r\n\r\nalive\n"), all);
        }
    }

    @Test
    void whatIsNoRequestIsToldSo() throws Exception {
        for (var bad : Map.of(
                        "no request at all\r\n\r\n",
                        "400",
                        "GET /" + "x".repeat(20_000) + " HTTP/1.1\r\n\r\n",
                        "414",
                        "GET / HTTP/1.1\r\n" + "X: x\r\n".repeat(BoundedHeaders.HEADERS_MAX + 1) + "\r\n",
                        "431",
                        "GET / HTTP/1.1\r\nX: " + "x".repeat(100_000) + "\r\n\r\n",
                        "431")
                .entrySet()) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port.port())) {
                send(socket, bad.getKey());
                assertEquals(bad.getValue(), head(socket).getFirst().split(" ", -1)[1]);
            }
        }
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void aTakenPortIsAnError() {
        var taken = new InetSocketAddress(InetAddress.getLoopbackAddress(), port.port());
        assertThrows(
                IOException.class, () -> HttpPort.open(taken, meters, state::get, NO_LOGINS, Optional.empty(), plan));
    }
}
