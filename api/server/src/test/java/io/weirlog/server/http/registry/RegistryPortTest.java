package io.weirlog.server.http.registry;

import static io.weirlog.server.http.registry.Rest.schema;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.CapturedTrail;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The limits and the audit lines of the registry's port.
@Timeout(120)
@Tag("slow")
class RegistryPortTest {
    private static final int SERIALIZERS = 200;
    private static final String ADMIN = "Bearer " + NodeSetup.ADMIN_TOKEN;

    @TempDir
    private Path folder;

    private static Rest rest(HttpClient http, TestNode node, String authorization) {
        return new Rest(http, node.node.schemasAddress().orElseThrow()).with("Authorization", authorization);
    }

    /// The bodies follow after all heads, so all requests are open at once.
    @Test
    void serializersThatStartTogetherAreAllServed() throws Exception {
        var body = schema("'int'", "");
        var head = """
                POST /subjects/orders-value/versions HTTP/1.1\r
                Host: localhost\r
                Authorization: %s\r
                Content-Type: application/json\r
                Content-Length: %d\r
                \r
                """.formatted(ADMIN, body.length());
        var sockets = new ArrayList<Socket>();
        try (var node = NodeSetup.secured(folder, "on").withSchemas().start();
                var http = HttpClient.newHttpClient()) {
            var admin = rest(http, node, ADMIN);
            admin.register("orders-value", body);
            var address = URI.create(admin.url());
            for (int i = 0; i < SERIALIZERS; i++) {
                sockets.add(new Socket(address.getHost(), address.getPort()));
                sockets.getLast().getOutputStream().write(head.getBytes(UTF_8));
            }
            for (var socket : sockets) {
                socket.getOutputStream().write(body.getBytes(UTF_8));
            }
            var statuses = new TreeMap<String, Integer>();
            for (var socket : sockets) {
                statuses.merge(new String(socket.getInputStream().readNBytes(12), UTF_8), 1, Integer::sum);
            }
            assertEquals(Map.of("HTTP/1.1 200", SERIALIZERS), statuses);
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"on, 403, refused", "observe, 200, observed"})
    void theTrailNamesTheRightThatALookupByIdLacks(String mode, int status, String outcome) throws Exception {
        try (var trail = CapturedTrail.open();
                var node = NodeSetup.secured(folder, mode).withSchemas().start();
                var http = HttpClient.newHttpClient()) {
            var access = node.client().admin().access();
            access.createUser("ida", "long-secret".toCharArray());
            var rule = AccessRule.allow("ida", AccessOperation.READ, ResourceType.TOPIC, "own");
            access.alterRules(List.of(), List.of(rule), false);
            var admin = rest(http, node, ADMIN);
            int shared = admin.register("foreign-value", schema("'int'", ""));
            admin.register("own-value", schema("'int'", ""));
            int hidden = admin.register("shop.Money", schema("'long'", ""));

            var ida =
                    rest(http, node, "Basic " + Base64.getEncoder().encodeToString("ida:long-secret".getBytes(UTF_8)));
            ida.ok("GET /schemas/ids/" + shared, "");
            var answer = ida.send("GET /schemas/ids/" + hidden, "");
            assertEquals(status, answer.statusCode());
            assertEquals(-1, answer.body().indexOf("shop.Money"), answer::body);
            assertEquals(
                    List.of("DESCRIBE topic shop.Money: " + outcome),
                    trail.parsed("\"refusal\"").stream()
                            .filter(line -> line.get("user").getAsString().equals("ida"))
                            .map(line -> line.get("what").getAsString() + ": "
                                    + line.get("outcome").getAsString())
                            .toList());
        }
    }
}
