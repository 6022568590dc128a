package io.weirlog.deploy.hostile;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.fixture.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Valid requests, far more at once than the chart's memory holds. The node ends if its memory runs out.
@Tag("long")
@Timeout(600)
class OverloadTest {
    private static final String BUFFERS = "^jvm_buffer_memory_used_bytes\\S*id=\"direct\"";
    private static final int CLIENTS = 300;
    private static final int READERS = 12;
    /// As many of the smallest records as a body of 1 MiB holds.
    private static final int RECORDS = 74_000;

    private final List<Integer> ports = FreePorts.next(6);
    private final int port = ports.getFirst();
    private final HttpClient http = HttpClient.newHttpClient();

    private static long chartMib() throws IOException {
        var values = Files.readString(Repository.ROOT.resolve("deploy/helm/weirlog/values.yaml"));
        return (long) number("^  limits: \\{memory: (\\d+)Gi", values) << 10;
    }

    private static double number(String pattern, String text) {
        var found = Pattern.compile(pattern, Pattern.MULTILINE).matcher(text);
        assertTrue(found.find(), pattern);
        return Double.parseDouble(found.group(1));
    }

    private Run start(Path folder, String javaOptions, String... moreArguments)
            throws IOException, InterruptedException {
        var builder = Run.serverBuilder(List.of(
                "node.id=1",
                "data.dir=" + folder,
                "client.host=127.0.0.1",
                "http.port=" + port,
                "client.port=" + ports.get(1),
                "internal.port=" + ports.get(2),
                "raft.port=" + ports.get(3),
                "kafka.port=" + ports.get(4),
                "schemas.port=" + ports.get(5),
                "cluster.id=" + SlowClients.CLUSTER,
                "http.records.enable=true"));
        builder.command().addAll(List.of(moreArguments));
        builder.environment()
                .put("WEIRLOG_JAVA_OPTS", "-XX:MaxRAM=" + chartMib() + "m -XX:+ExitOnOutOfMemoryError " + javaOptions);
        var node = Run.of(builder);
        node.awaitReady();
        return node;
    }

    @Test
    void eachHttpCallIsAnsweredAndTheBrokerStaysInService(@TempDir Path folder) throws Exception {
        try (var node = start(folder, "-XX:TieredStopAtLevel=1");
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

    /// The number of processors is fixed, because the allocators keep spare chunks for each.
    /// The timeouts are long, so that a busy machine does not fence the broker.
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "it needs /proc, and loopback addresses beside 127.0.0.1")
    void fullPortsRefuseTheExcessWithinTheLimitAndLoseNothing(@TempDir Path folder) throws Exception {
        try (var node = start(
                        folder,
                        "-XX:ActiveProcessorCount=2",
                        "-c",
                        "broker.session.timeout.ms=120000",
                        "-c",
                        "disk.timeout.ms=120000");
                http;
                var first = new SlowClients();
                var slow = new SlowClients();
                var posting = new SlowClients()) {
            for (var topic : List.of(SlowClients.TOPIC, "posted")) {
                ok(
                        "/v1/AdminService/CreateTopic",
                        "{\"name\":\"" + topic
                                + "\",\"partitions\":1,\"configs\":{\"max.message.bytes\":\"8000000\"}}");
            }
            var records = "{\"records\":[{\"value\":\"" + "h".repeat(1_000_000) + "\"}]}";
            var schema = "{\"schemaType\":\"JSON\",\"schema\":\"{\\\"title\\\":\\\"" + "s".repeat(500_000) + "\\\"}\"}";
            first.finish();
            assertTrue(first.appends(ports.get(1), "f").send().get());
            assertTrue(first.posts(ports.get(5), "/subjects/s/versions", schema)
                    .send()
                    .get());
            slow.acknowledged.putAll(first.acknowledged);

            long idleMib = mib(BUFFERS);
            var kafka = Load.begin("kafka", slow.produces(ports.get(4)));
            await("the Kafka port is full", () -> mib("limit", "kafka") - mib("used", "kafka") <= 4);
            var arriving =
                    Load.begin("arriving", slow.appends(ports.get(1), "c")).untilRefused();
            var unread = Load.begin("unread", slow.fetches(ports.get(1), 0)).untilRefused();
            var internal =
                    Load.begin("internal", slow.appends(ports.get(2), "i")).untilRefused();
            assertBuffersAreCounted(idleMib);
            assertTrue(mib("used", "arriving") < mib("limit", "arriving") * 3 / 4, "the ports share a ceiling");
            ok("/v1/topics/posted/records", records); // The full ports starve no other.
            // HTTP begins last and ends first, because its requests must arrive within ten seconds.
            var schemas = Load.begin("schemas", posting.posts(ports.get(5), "/subjects/s/versions", schema));
            var posts = Load.begin("http", posting.posts(port, "/v1/topics/posted/records", records));
            posting.finish();
            schemas.served();
            assertTrue(posts.served() < Load.REQUESTS, "http refuses");
            slow.finish();

            var loads = List.of(kafka, arriving, unread, internal, schemas, posts);
            for (var load : loads) {
                System.out.printf("%s served %d of %d%n", load.name(), load.served(), Load.REQUESTS);
            }
            for (var load : loads) {
                assertTrue(load.sender().send().get(), "a retry at " + load.name());
            }
            assertEquals(posts.served() + 2, highWatermark("posted"));
            assertEquals(slow.acknowledged.size(), highWatermark(SlowClients.TOPIC));
            for (long offset : slow.acknowledged.keySet()) {
                assertTrue(slow.fetches(ports.get(1), offset).send().get());
            }
            await("the borrowed memory is free", () -> mib("used", "common") == 0);
            assertWithinTheLimit(node);
        }
    }

    /// More requests of one kind than their port admits.
    private record Load(String name, SlowClients.Sender sender, List<Future<Boolean>> outcomes) {
        static final int REQUESTS = 48;

        static Load begin(String name, SlowClients.Sender sender) throws IOException {
            var outcomes = new ArrayList<Future<Boolean>>();
            while (outcomes.size() < REQUESTS) {
                outcomes.add(sender.send());
            }
            return new Load(name, sender, outcomes);
        }

        /// Only a refusal can end a request that is held back.
        Load untilRefused() {
            await(name + " refuses", () -> outcomes.stream().anyMatch(Future::isDone));
            return this;
        }

        int served() throws Exception {
            int served = 0;
            for (var outcome : outcomes) {
                served += outcome.get() ? 1 : 0;
            }
            return served;
        }
    }

    /// The allocators round sizes up and keep spare chunks, for which a fifth is allowed.
    private void assertBuffersAreCounted(long idleMib) throws IOException, InterruptedException {
        long taken = mib(BUFFERS) - idleMib;
        long counted = 0;
        for (var pool : List.of("kafka", "arriving", "unread", "internal")) {
            long used = mib("used", pool);
            System.out.printf("%s holds %d MiB%n", pool, used);
            counted += used;
        }
        var figures = "buffers grew from %d MiB by %d, the pools count %d".formatted(idleMib, taken, counted);
        System.out.println(figures);
        assertTrue(taken < counted + counted / 5, figures);
    }

    private void assertWithinTheLimit(Run node) throws IOException, InterruptedException {
        long peak =
                (long) number("^VmHWM:\\s+(\\d+)", Files.readString(Path.of("/proc/" + node.pid() + "/status"))) >> 10;
        long ceiling = mib("^weirlog_memory_ceiling_bytes");
        var figures = "resident at most %d MiB, ceiling %d MiB, limit %d MiB".formatted(peak, ceiling, chartMib());
        System.out.println(figures);
        assertTrue(peak < ceiling && ceiling < chartMib(), figures);
        assertFalse(Stream.of("ERROR", "OutOf", " fenced").anyMatch(node.output()::contains), node::output);
    }

    private long mib(String kind, String pool) throws IOException, InterruptedException {
        return mib("^weirlog_memory_" + kind + "_bytes\\S*pool=\"" + pool + "\"");
    }

    private long mib(String series) throws IOException, InterruptedException {
        return (long) number(series + "\\S* (\\S+)", ok("/metrics", "")) >> 20;
    }

    private long highWatermark(String topic) throws IOException, InterruptedException {
        return (long) number(
                "\"high_watermark\":(\\d+)", ok("/v1/topics/" + topic + "/records?partition=0&max_records=1", ""));
    }

    private static String repeated(String element, int count) {
        return String.join(",", Collections.nCopies(count, element));
    }

    /// Sends a request from all clients at once. They read only the status, and leave when all have it.
    ///
    /// @return how many were served
    private int served(String path, String body) throws Exception {
        var request = SlowClients.httpRequest(path, body);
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
