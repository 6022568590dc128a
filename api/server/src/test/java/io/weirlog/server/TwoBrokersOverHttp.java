package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Two brokers: the first gives everything over HTTP, the second only lets people watch.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TwoBrokersOverHttp {
    final HttpClient client = HttpClient.newHttpClient();
    TestCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 2, 1)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_MASK, "iban, secret");
        cluster.with(1, NodeKeys.HTTP_RECORDS_ENABLE, "true").start(1, 2);
        cluster.node(1).createTopic("orders", 4, Map.of());
    }

    @AfterAll
    void stop() {
        cluster.close();
        client.close();
    }

    HttpResponse<String> send(int node, String path, HttpRequest.Builder request) throws Exception {
        var port = cluster.node(node).node.httpPort().orElseThrow();
        var built = request.uri(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30))
                .build();
        return client.send(built, BodyHandlers.ofString());
    }

    HttpResponse<String> get(int node, String path) throws Exception {
        return send(node, path, HttpRequest.newBuilder());
    }

    HttpResponse<String> post(int node, String path, String body) throws Exception {
        var request = HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body));
        return send(node, path, request);
    }

    /// Calls broker 1 with JSON that has single quotes.
    HttpResponse<String> tryCall(String name, String request) throws Exception {
        return post(1, "/v1/" + name, request.replace('\'', '"'));
    }

    JsonObject call(String name, String request) throws Exception {
        return ok(tryCall(name, request));
    }

    static JsonObject ok(HttpResponse<String> response) {
        assertEquals(200, response.statusCode(), response::body);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    static void assertRefused(int status, String part, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), response::body);
        assertTrue(response.body().contains(part), response::body);
    }

    static List<String> texts(JsonObject json, String array, String field) {
        return StreamSupport.stream(json.getAsJsonArray(array).spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .map(one -> one.get(field).getAsString())
                .toList();
    }

    void write(String topic, int partition, String value) throws Exception {
        ok(post(
                1,
                "/v1/topics/" + topic + "/records",
                "{\"partition\": %d, \"records\": [{\"value\": \"%s\"}]}".formatted(partition, value)));
    }
}
