package io.weirlog.deploy.hostile;

import static io.weirlog.testing.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Run;
import io.weirlog.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Valid requests over HTTP, far more at once than the chart's heap holds. The node ends if its memory runs out.
@Tag("long")
@Timeout(240)
class HttpOverloadTest {
    private static final int CLIENTS = 300;
    private static final int READERS = 12;
    /// As many of the smallest records as a body of 1 MiB holds.
    private static final int RECORDS = 74_000;

    private final List<Integer> ports = FreePorts.next(4);
    private final int port = ports.getFirst();
    private final HttpClient http = HttpClient.newHttpClient();

    private Run start(Path folder) throws InterruptedException {
        var arguments = new ArrayList<>(List.of("server"));
        Stream.of(
                        "node.id=1",
                        "data.dir=" + folder,
                        "client.host=127.0.0.1",
                        "http.port=" + port,
                        "client.port=" + ports.get(1),
                        "internal.port=" + ports.get(2),
                        "raft.port=" + ports.get(3),
                        "http.records.enable=true")
                .forEach(setting -> arguments.addAll(List.of("-c", setting)));
        var builder = Run.weirlogBuilder(arguments.toArray(String[]::new));
        builder.environment().put("WEIRLOG_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+ExitOnOutOfMemoryError");
        var node = Run.of(builder);
        node.line(line -> line.startsWith("ready "));
        return node;
    }

    @Test
    void eachIsAnsweredAndTheBrokerStaysInService(@TempDir Path folder) throws Exception {
        try (var node = start(folder);
                http) {
            for (var topic : List.of("tiny", "escaped")) {
                ok("/v1/AdminService/CreateTopic", "{\"name\":\"" + topic + "\",\"partitions\":1}");
            }
            var tiny = "{\"records\":[" + repeated("{\"value\":\"1\"}", RECORDS) + "]}";
            int appended = served("/v1/topics/tiny/records", tiny);
            var end = "\"high_watermark\":" + appended * RECORDS + ",";
            assertTrue(ok("/v1/topics/tiny/records?partition=0", "").contains(end), "429 appends nothing");

            served("/v1/topics/tiny/records?partition=0&max_records=10000", "");
            // JSON takes six characters for a zero byte, so the answer to this search has about 50 MB.
            var zeros = "{\"records\":[{\"value_base64\":\"" + "A".repeat(1_000_000) + "\"}]}";
            for (int i = 0; i < 12; i++) {
                ok("/v1/topics/escaped/records", zeros);
            }
            served("/v1/topics/escaped/search?from=earliest", "");
            served(
                    "/v1/TransactionService/Write",
                    "{\"request_id\":\"b3JkZXItMDAwMDAwMDAwMQ==\",\"records\":[{\"topic\":\"tiny\",\"records\":["
                            + repeated("{\"value\":\"MQ==\"}", 60_000) + "]}]}");

            try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
                Callable<String> read = () -> ok("/v1/topics/tiny/records?partition=0", "");
                for (var answer : readers.invokeAll(Collections.nCopies(READERS, read))) {
                    assertTrue(answer.get().contains("\"next_offset\":100,"), "ordinary readers take turns");
                }
            }
            assertEquals("ready\n", ok("/readyz", ""));
            ok("/v1/topics/tiny/records", tiny);
            awaitIdle();
            assertFalse(node.output().contains("ERROR") || node.output().contains(" fenced"), node::output);
        }
    }

    private static String repeated(String element, int count) {
        return String.join(",", Collections.nCopies(count, element));
    }

    /// Sends a request from all clients at once. They read only the status, and leave when all have it.
    ///
    /// @param body empty for a GET
    /// @return how many were served
    private int served(String path, String body) throws Exception {
        var request = ((body.isEmpty() ? "GET " : "POST ") + path + " HTTP/1.1\r\nHost: localhost\r\n"
                        + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                .getBytes(US_ASCII);
        var sockets = new ArrayList<Socket>();
        Map<String, Integer> statuses = new TreeMap<>();
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            var calls = new ArrayList<Callable<String>>();
            for (int i = 0; i < CLIENTS; i++) {
                var socket = new Socket(InetAddress.getLoopbackAddress(), port);
                sockets.add(socket);
                calls.add(() -> status(socket, request));
            }
            for (var status : clients.invokeAll(calls)) {
                statuses.merge(status.get(), 1, Integer::sum);
            }
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
        System.out.println(path + ": " + statuses);
        assertEquals(Set.of("HTTP/1.1 200", "HTTP/1.1 429"), statuses.keySet(), path + ": " + statuses);
        awaitIdle();
        return statuses.getOrDefault("HTTP/1.1 200", 0);
    }

    private static String status(Socket socket, byte[] request) {
        try {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request);
            return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), US_ASCII);
        } catch (IOException e) {
            return e.toString();
        }
    }

    private void awaitIdle() throws Exception {
        await(
                "the memory of HTTP is free",
                () -> ok("/metrics", "")
                        .lines()
                        .anyMatch(line -> line.startsWith("weirlog_request_memory_bytes{kind=\"http\"")
                                && line.endsWith(" 0.0")));
    }

    private String ok(String path, String body) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body));
        }
        var answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertEquals(200, answer.statusCode(), answer::body);
        return answer.body();
    }
}
