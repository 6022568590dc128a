package io.weirlog.cli.migrate;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.weirlog.cli.support.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/// The reading routes of a registry, with the things that Weirlog's own registry would refuse to hold.
final class FakeRegistry implements AutoCloseable {
    /// The answers to paths such as `/config/orders-value`.
    final Map<String, String> settings = new ConcurrentHashMap<>();
    /// The statuses of the next answers.
    final Queue<Integer> failures = new ConcurrentLinkedQueue<>();

    volatile Optional<String> authorization = Optional.empty();
    volatile int pageLength = Integer.MAX_VALUE;
    volatile String refusal = "no";

    private final Map<String, Map<Integer, JsonObject>> subjects = new ConcurrentSkipListMap<>();
    private final HttpServer server;

    FakeRegistry(Optional<HttpsConfigurator> tls) throws IOException {
        server = tls.isPresent() ? HttpsServer.create() : HttpServer.create();
        tls.ifPresent(configurator -> ((HttpsServer) server).setHttpsConfigurator(configurator));
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::serve);
        server.start();
    }

    String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /// Adds or replaces a version.
    ///
    /// @param more further fields, with single quotes. `deleted` makes the version soft-deleted
    void put(String subject, int version, int id, String schema, String more) {
        var json = JsonParser.parseString("{" + more + "}").getAsJsonObject();
        json.addProperty("subject", subject);
        json.addProperty("version", version);
        json.addProperty("id", id);
        json.addProperty("schema", schema.replace('\'', '"'));
        subjects.computeIfAbsent(subject, _ -> new ConcurrentSkipListMap<>()).put(version, json);
    }

    private void serve(HttpExchange call) throws IOException {
        var given = Optional.ofNullable(call.getRequestHeaders().getFirst("Authorization"));
        var path = Stream.of(call.getRequestURI().getRawPath().substring(1).split("/", -1))
                .map(part -> URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8))
                .toList();
        var answer = answer(path, String.valueOf(call.getRequestURI().getQuery()));
        int status = Optional.ofNullable(failures.poll()).orElse(answer.isPresent() ? 200 : 404);
        status = given.equals(authorization) ? status : 401;
        var body = (status == 200 ? answer.orElseThrow().toString() : "{\"message\":\"" + refusal + "\"}")
                .getBytes(StandardCharsets.UTF_8);
        // A kept connection would add the delay of TCP's acknowledgements to each answer.
        call.getResponseHeaders().add("Connection", "close");
        call.sendResponseHeaders(status, body.length);
        try (var out = call.getResponseBody()) {
            out.write(body);
        }
    }

    private Optional<JsonElement> answer(List<String> path, String query) {
        if (!path.getFirst().equals("subjects")) {
            return Optional.ofNullable(settings.get("/" + String.join("/", path)))
                    .map(JsonParser::parseString);
        }
        if (path.size() == 1) {
            var names = subjects.keySet().stream()
                    .filter(name -> name.startsWith(":.") == query.contains("subjectPrefix=:."))
                    .skip(query.contains("offset=") ? Integer.parseInt(query.replaceFirst(".*offset=", "")) : 0)
                    .limit(pageLength);
            return Optional.of(Json.array(names.toList(), JsonPrimitive::new));
        }
        var visible = subjects.getOrDefault(path.get(1), Map.of()).values().stream()
                .filter(version -> query.contains("deleted=true") || !version.has("deleted"));
        if (path.size() == 3) {
            var numbers = new JsonArray();
            visible.forEach(version -> numbers.add(version.get("version")));
            return numbers.isEmpty() ? Optional.empty() : Optional.of(numbers);
        }
        return visible.filter(version -> version.get("version").getAsString().equals(path.get(3)))
                .findFirst()
                .map(version -> version);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
