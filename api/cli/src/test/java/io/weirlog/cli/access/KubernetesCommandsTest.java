package io.weirlog.cli.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.weirlog.cli.Console;
import io.weirlog.cli.support.Json;
import io.weirlog.server.fixture.TestAuthority;
import io.weirlog.server.fixture.TestHttps;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `weirlog token fill-secret` and `weirlog kubernetes zone` against a stand-in for the API server of Kubernetes.
@Tag("slow")
class KubernetesCommandsTest {
    /// The token of the secret `metrics` in each namespace that the account may use.
    private final Map<String, String> tokens = new ConcurrentHashMap<>(Map.of("home", "", "copy", "c3RhbGU="));

    private volatile Runnable beforePatch = () -> {};
    private HttpsServer server;

    @TempDir
    private Path account;

    @BeforeEach
    void start() throws IOException {
        Files.writeString(account.resolve("token"), "account\n");
        server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(
                TestHttps.context(TestAuthority.in(account).node())));
        server.createContext("/", this::handle);
        server.createContext("/api/v1/nodes/m1", exchange -> answer(exchange, 200, """
                {"metadata": {"name": "m1", "labels": {"topology.kubernetes.io/zone": "west-a"}}}"""));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void handle(HttpExchange exchange) throws IOException {
        var namespace = exchange.getRequestURI().getPath().replaceAll("/api/v1/namespaces/(.*)/secrets/metrics", "$1");
        var headers = exchange.getRequestHeaders();
        if (!tokens.containsKey(namespace) || !"Bearer account".equals(headers.getFirst("Authorization"))) {
            answer(exchange, 403, "{\"reason\": \"Forbidden\"}");
            return;
        }
        if (exchange.getRequestMethod().equals("PATCH")) {
            assertEquals("application/merge-patch+json", headers.getFirst("Content-Type"));
            beforePatch.run();
            var patch = JsonParser.parseString(
                            new String(exchange.getRequestBody().readAllBytes(), UTF_8))
                    .getAsJsonObject();
            if (patch.has("metadata")
                    && !patch.get("metadata").equals(Json.object("resourceVersion", "v" + token(namespace)))) {
                answer(exchange, 409, "{\"reason\": \"Conflict\"}");
                return;
            }
            tokens.put(namespace, patch.getAsJsonObject("data").get("token").getAsString());
        }
        var secret = Json.object("metadata", Json.object("resourceVersion", "v" + token(namespace)));
        if (!token(namespace).isEmpty()) {
            secret.add("data", Json.object("token", token(namespace)));
        }
        answer(exchange, 200, secret.toString());
    }

    private static void answer(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(json.getBytes(UTF_8));
        }
    }

    private String token(String namespace) {
        return tokens.getOrDefault(namespace, "");
    }

    private Console fill(String copy) {
        return run("token fill-secret metrics home " + copy);
    }

    private Console run(String line) {
        return Console.run((line + " --api-host=127.0.0.1 --api-port="
                        + server.getAddress().getPort() + " --service-account=" + account)
                .split(" ", -1));
    }

    @Test
    void looksTheZoneUp() {
        assertEquals(new Console(0, "west-a\n", ""), run("kubernetes zone m1"));
        assertEquals(
                new Console(0, "\n", "weirlog: the machine m1 has no label rack, so the broker gets no rack\n"),
                run("kubernetes zone m1 --label rack"));
        assertEquals(
                Console.failure(1, "Kubernetes answered GET /api/v1/nodes/m2 with 403 Forbidden"),
                run("kubernetes zone m2"));
    }

    @Test
    void drawsATokenOnceAndCopiesIt() {
        assertEquals(
                List.of("stored the token of home/metrics", "stored the token of copy/metrics"),
                fill("copy").lines());
        var first = token("home");
        assertTrue(new String(Base64.getDecoder().decode(first), UTF_8).matches("[0-9a-f]{64}"));
        assertEquals(
                List.of("kept the token of home/metrics", "kept the token of copy/metrics"),
                fill("copy").lines());
        assertEquals(Map.of("home", first, "copy", first), tokens);

        tokens.put("home", "");
        assertEquals(0, fill("copy").code());
        assertNotEquals(first, token("home"));
    }

    @Test
    void keepsTheTokenOfAFasterJob() {
        beforePatch = () -> tokens.replace("home", "", "ZmFzdGVy");
        assertEquals(0, fill("copy").code());
        assertEquals(Map.of("home", "ZmFzdGVy", "copy", "ZmFzdGVy"), tokens);
    }

    @Test
    void namesTheRefusedRequest() {
        var refused = fill("other");
        assertEquals(1, refused.code());
        assertTrue(
                refused.err().contains("GET /api/v1/namespaces/other/secrets/metrics with 403 Forbidden"),
                refused::err);
        assertEquals(2, fill("../copy").code());
    }

    @Test
    void refusesAServerOfAnotherAuthority() throws IOException {
        TestAuthority.in(account);
        var refused = fill("copy");
        assertEquals(1, refused.code());
        assertTrue(refused.err().contains("SSLHandshakeException"), refused::err);
        assertEquals("", token("home"));
    }
}
