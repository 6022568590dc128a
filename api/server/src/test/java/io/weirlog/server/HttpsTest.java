package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.TlsOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.fixture.Await;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestHttps;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node with `http.tls`.
@Tag("slow")
@Timeout(120)
class HttpsTest {
    private static final String ADMIN = "Bearer " + NodeSetup.ADMIN_TOKEN;
    private static final String METRICS_TOKEN = "metrics-0123456789abcdef0123456789";
    private static final String RECORD = "{\"records\": [{\"value\": \"hello\"}]}";

    @TempDir
    private Path folder;

    private TestAuthority authority;
    private TlsFiles anybody;
    private int port;

    @BeforeEach
    void makeAuthority() throws IOException {
        authority = TestAuthority.in(folder);
        anybody = authority.trusting();
    }

    private NodeSetup setup(String authMode) throws IOException {
        var metricsToken = Files.writeString(folder.resolve("metrics-token"), METRICS_TOKEN);
        return NodeSetup.secured(folder, authMode)
                .with(TestHttps.settings(authority.node()))
                .with(SecurityKeys.AUTH_METRICS_TOKEN_FILE, metricsToken.toString())
                .withClient(client -> client.tls(TlsOptions.trusting(folder.resolve("ca.crt"))));
    }

    private TestNode start(NodeSetup setup) throws NodeStartException {
        var node = setup.start();
        port = node.node.httpPort().orElseThrow();
        return node;
    }

    private HttpRequest.Builder https(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path));
    }

    private HttpRequest.Builder plain(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private HttpRequest.Builder post(String path, String json) {
        return https(path).header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(json));
    }

    private static HttpResponse<String> ask(TlsFiles files, HttpRequest.Builder request) throws Exception {
        try (var client = TestHttps.client(files)) {
            return client.send(request.timeout(Duration.ofSeconds(30)).build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private HttpResponse<String> ask(String authorization, HttpRequest.Builder request) throws Exception {
        return ask(anybody, request.header("Authorization", authorization));
    }

    private static void assertAnswer(int status, String part, HttpResponse<String> answer) {
        assertEquals(status, answer.statusCode(), () -> answer.uri() + ": " + answer.body());
        assertTrue(answer.body().contains(part), answer::body);
    }

    @Test
    void servesEverythingWithTlsAndOnlyProbesWithout() throws Exception {
        try (var node = start(setup("on").with(NodeKeys.HTTP_RECORDS_ENABLE, "true"))) {
            assertEquals(Optional.of("https://127.0.0.1:" + port + "/"), node.node.consoleAddress());
            assertEquals(200, ask(anybody, https("/console/")).statusCode());
            assertAnswer(200, "orders", ask(ADMIN, post("/v1/AdminService/CreateTopic", "{\"name\": \"orders\"}")));
            assertAnswer(200, "results", ask(ADMIN, post("/v1/topics/orders/records", RECORD)));
            assertAnswer(200, "hello", ask(ADMIN, https("/v1/topics/orders/search")));
            var stranger = ask(anybody, https("/v1/topics"));
            assertAnswer(401, "NOT_LOGGED_IN", stranger);
            assertEquals(Optional.of("accepted"), stranger.headers().firstValue("Weirlog-Passwords"));

            for (var path : List.of("/", "/console/", "/metrics", "/v1/topics")) {
                assertAnswer(400, "this port speaks TLS: use https://", ask(ADMIN, plain(path)));
            }
            assertAnswer(200, "alive", ask(anybody, plain("/healthz")));
            Await.await("readiness", () -> ask(anybody, plain("/readyz")).statusCode() == 200);
            assertAnswer(200, "port=\"http\",reason=\"plaintext\"} 4.0", ask(ADMIN, https("/metrics")));
        }
    }

    @Test
    void aTransitionalModeAlsoServesPlainTextAndCountsAllButProbes() throws Exception {
        try (var _ = start(setup("on").with(SecurityKeys.TLS_MODE, "prefer"))) {
            assertAnswer(200, "alive", ask(anybody, plain("/healthz")));
            assertAnswer(200, "weirlog_version", ask(ADMIN, plain("/metrics")));
            assertAnswer(401, "NOT_LOGGED_IN", ask(anybody, plain("/v1/topics")));
            var counted = ask(ADMIN, https("/metrics"))
                    .body()
                    .lines()
                    .filter(line -> line.matches("weirlog_tls_plaintext_connections_accepted_total.*\"http\".*"))
                    .toList();
            assertEquals(1, counted.size());
            assertTrue(counted.getFirst().endsWith(" 2.0"), counted::toString);
        }
    }

    @Test
    void theMetricsTokenReadsAllMetricsAndNothingElse() throws Exception {
        try (var node = start(setup("on"))) {
            var token = "Bearer " + METRICS_TOKEN;
            assertAnswer(200, "weirlog_version", ask(token, https("/metrics")));
            assertAnswer(400, "this port speaks TLS", ask(token, plain("/metrics")));
            assertAnswer(401, "LOGIN_REFUSED", ask(token, https("/v1/")));
            assertAnswer(401, "LOGIN_REFUSED", ask(token, post("/v1/ClusterService/CheckHealth", "{}")));
            try (var client = WeirlogClient.builder()
                    .bootstrap(node.clientAddress())
                    .tls(TlsOptions.trusting(folder.resolve("ca.crt")))
                    .token(METRICS_TOKEN)
                    .build()) {
                var refused = assertThrows(
                        WeirlogException.class, () -> client.admin().listTopics());
                assertTrue(String.valueOf(refused.getMessage()).contains("the token is unknown"), refused::toString);
            }

            Files.writeString(folder.resolve("metrics-token"), METRICS_TOKEN + "-2");
            Await.await(
                    "the new token", () -> ask(token + "-2", https("/metrics")).statusCode() == 200);
            assertAnswer(401, "LOGIN_REFUSED", ask(token, https("/metrics")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "observe"})
    void theMetricsTokenAloneMayScrapeInPlaintext(String authMode) throws Exception {
        var setup = setup(authMode)
                .with(SecurityKeys.TLS_CLIENT_AUTH, "required")
                .with(NodeKeys.HTTP_METRICS_PLAINTEXT, "true");
        try (var _ = start(setup)) {
            var token = "Bearer " + METRICS_TOKEN;
            assertAnswer(200, "weirlog_version", ask(token, plain("/metrics")));
            assertAnswer(400, "this port speaks TLS", ask(anybody, plain("/metrics")));
            for (var other : List.of(ADMIN, token + "x", "Basic !")) {
                assertAnswer(400, "this port speaks TLS", ask(other, plain("/metrics")));
            }
            for (var path : List.of("/console/", "/v1/topics", "/metrics/")) {
                assertAnswer(400, "this port speaks TLS", ask(token, plain(path)));
            }
            assertAnswer(403, "demands a client certificate", ask(token, https("/metrics")));
            assertAnswer(200, "reason=\"plaintext\"} 7.0", ask(token, plain("/metrics")));
        }
    }

    @Test
    void aRequiredCertificateIsNeededForAllButProbesAndLogsIn() throws Exception {
        var setup = setup("on")
                .with(SecurityKeys.TLS_CLIENT_AUTH, "required")
                .with(SecurityKeys.AUTH_SUPER_USERS, "CN=ops");
        try (var _ = start(setup)) {
            assertAnswer(200, "alive", ask(anybody, https("/healthz")));
            for (var path : List.of("/", "/console/", "/metrics", "/v1/")) {
                assertAnswer(403, "demands a client certificate", ask(ADMIN, https(path)));
            }
            assertAnswer(403, "demands a client certificate", ask("Bearer " + METRICS_TOKEN, https("/metrics")));

            var ops = authority.client("ops");
            assertAnswer(200, "weirlog_version", ask(ops, https("/metrics")));
            assertAnswer(200, "", ask(ops, post("/v1/ClusterService/ListClients", "{}")));
            var ann = authority.client("ann");
            assertAnswer(403, "'CN=ann' has no right", ask(ann, https("/metrics")));
            assertAnswer(403, "'CN=ann' has no right", ask(ann, post("/v1/ClusterService/ListClients", "{}")));
            assertAnswer(200, "weirlog_version", ask(ann, https("/metrics").header("Authorization", ADMIN)));

            // The forged certificate names an authority of the same name, so the client offers it.
            var forged = TestAuthority.in(Files.createDirectory(folder.resolve("other")))
                    .client("ops")
                    .own()
                    .orElseThrow();
            var forger = TlsFiles.of(forged.certificate(), forged.key(), folder.resolve("ca.crt"));
            assertThrows(IOException.class, () -> ask(forger, https("/metrics")));
        }
    }

    private Certificate shown() throws Exception {
        return ask(anybody, https("/healthz")).sslSession().orElseThrow().getPeerCertificates()[0];
    }

    @Test
    void takesANewCertificateAndBoundsHandshakes() throws Exception {
        var stalled = new ArrayList<Socket>();
        try (var _ = start(setup("off").with(SecurityKeys.TLS_RELOAD_INTERVAL, "50ms"))) {
            var first = shown();
            authority.node();
            Await.await("the new certificate", () -> !shown().equals(first));

            for (int i = 0; i < 150; i++) {
                var socket = new Socket(InetAddress.getLoopbackAddress(), port);
                stalled.add(socket);
                socket.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0, 1});
            }
            assertNotEquals(first, shown(), "a client is served although all places were taken");
            for (var socket : List.of(stalled.getFirst(), stalled.getLast())) {
                socket.setSoTimeout(60_000);
                try {
                    assertTrue(socket.getInputStream().readAllBytes().length < 100, "an alert at most, then the end");
                } catch (SocketException _) {
                    // The end is a reset if the node evicts the connection before it has read from it.
                }
            }
        } finally {
            for (var socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void recordsCanBeReadWithoutAllowingChanges() throws Exception {
        try (var node = start(setup("off").with(NodeKeys.HTTP_RECORDS_READ, "true"))) {
            node.create("orders", 1);
            node.write("orders", 0, 7, 8);
            assertAnswer(200, "\"value\":\"7\"", ask(anybody, https("/v1/topics/orders/records?partition=0")));
            assertAnswer(200, "\"value\":\"7\"", ask(anybody, post("/v1/topics/orders/search", "{}")));
            assertAnswer(
                    403, "appends need http.records.enable", ask(anybody, post("/v1/topics/orders/records", RECORD)));
            assertAnswer(404, "users are not served", ask(anybody, https("/v1/explain/user/ann")));
            var served = ask(anybody, https("/v1/"));
            assertAnswer(200, "\"records\":true,\"append\":false", served);
            for (var call :
                    List.of("AdminService/DeleteTopic", "TransactionService/Write", "AccessService/ListUsers")) {
                assertFalse(served.body().contains(call), call);
                assertEquals(404, ask(anybody, post("/v1/" + call, "{}")).statusCode());
            }
        }
    }
}
