package io.weirlog.cli.queue;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.client.QueueSettings;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.QueueServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class JobsOverHttpTest extends QueueNode {
    private String post(int status, String path, String body) throws Exception {
        return http(status, "/v1/queues/" + path, body.replace('\'', '"'));
    }

    private JsonObject taken(String queue, String body) throws Exception {
        return JsonParser.parseString(post(200, queue + "/take", body))
                .getAsJsonObject()
                .getAsJsonArray("jobs")
                .get(0)
                .getAsJsonObject();
    }

    @Test
    void aRepeatedPutIsOneJobAndOnlyItsLastReceiptCounts() throws Exception {
        create("web");
        create("other");
        var put = "{'records': [{'value': 'v'}], 'request_id': '" + UUID.randomUUID() + "'}";
        post(200, "web/put", put);
        assertContains("\"repeated\":true", post(200, "web/put", put));
        var first = taken("web", "{}").get("receipt");
        var second = taken("web", "{'settlements': [{'receipt': " + first + ", 'outcome': 'retry'}]}");
        assertEquals(2, second.get("attempt").getAsInt());
        assertContains("STALE_RECEIPT", post(409, "web/settle", "{'done': [" + first + "]}"));
        assertContains("INVALID_RECEIPT", post(400, "other/settle", "{'done': [" + second.get("receipt") + "]}"));
        assertContains("INVALID_RECEIPT", post(400, "web/settle", "{'done': ['AAAA', " + second.get("receipt") + "]}"));
        awaitJobs("web", jobs -> jobs.done() == 1 && jobs.unfinished() == 0);
        post(200, "web/settle", "{'done': [" + second.get("receipt") + "]}");
    }

    /// Sends requests to `/v1/`, each given as its path and its body, and reads no answer.
    private Socket posted(String... pathsAndBodies) throws IOException {
        var requests = new StringBuilder();
        for (int i = 0; i < pathsAndBodies.length; i += 2) {
            var body = pathsAndBodies[i + 1].replace('\'', '"');
            requests.append("POST /v1/" + pathsAndBodies[i] + " HTTP/1.1\r\nHost: localhost\r\n")
                    .append("Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
        }
        var socket = new Socket(
                InetAddress.getLoopbackAddress(), node.node.httpPort().orElseThrow());
        socket.setSoTimeout(10_000);
        socket.getOutputStream().write(requests.toString().getBytes(US_ASCII));
        return socket;
    }

    private String halfClosed(String... pathsAndBodies) throws IOException {
        try (var socket = posted(pathsAndBodies)) {
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    /// Gives up long before a take's own wait is over.
    private void awaitTakes(String queue, int count) {
        var service = QueueServiceGrpc.newBlockingStub(node.channel);
        var request = DescribeQueueRequest.newBuilder().setQueue(queue).build();
        await(
                () -> count + " waiting takes",
                Duration.ofSeconds(10),
                () -> service.describeQueue(request).getSummary().getIdleWorkers() == count);
    }

    /// Returns once a take has waited for so long that the end of its connection is no half-close.
    private void awaitLongTake(String queue) throws Exception {
        awaitTakes(queue, 1);
        post(200, queue + "/take", "{'wait': '300ms'}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"closed", "reset", "pipelined"})
    void aTakeEndsWithItsCaller(String queue) throws Exception {
        create(queue);
        var take = "queues/" + queue + "/take";
        try (var caller = queue.equals("pipelined")
                ? posted(take, "{'wait': '30s'}", "QueueService/ListQueues", "{}")
                : posted(take, "{'wait': '30s'}")) {
            caller.setSoLinger(queue.equals("reset"), 0);
            awaitLongTake(queue);
        }
        awaitTakes(queue, 0);
        put(queue, "job");
        assertEquals(1, taken(queue, "{}").get("attempt").getAsInt());
    }

    @Test
    void aJobThatIsLeasedAsItsCallerLeavesKeepsItsAttempt() throws Exception {
        create("late");
        queues.pause("late");
        put("late", "job");
        try (var caller = posted("queues/late/take", "{'wait': '30s'}")) {
            awaitLongTake("late");
            caller.shutdownOutput();
            queues.resume("late");
            assertContains("\"jobs\":[]", new String(caller.getInputStream().readAllBytes(), US_ASCII));
        }
        assertEquals(1, taken("late", "{}").get("attempt").getAsInt());
    }

    @Test
    void changesFinishWithoutTheirCaller() throws Exception {
        create("left", "first", "second");
        var first = taken("left", "{}").get("receipt");
        var second = taken("left", "{}").get("receipt");
        posted("queues/left/settle", "{'done': [" + first + "]}").close();
        try (var _ = posted("queues/left/take", "{'wait': '30s', 'done': [" + second + "]}")) {
            awaitLongTake("left");
        }
        awaitTakes("left", 0);
        posted("queues/left/put", "{'records': [{'value': 'third'}]}").close();
        awaitJobs("left", jobs -> jobs.done() == 2 && jobs.ready() == 1);
    }

    @Test
    void aCallerThatHalfClosesWithItsRequestStillWaits() throws Exception {
        create("half");
        try (var caller = posted("queues/half/take", "{'wait': '30s'}")) {
            caller.shutdownOutput();
            awaitLongTake("half");
            put("half", "job");
            assertContains("\"attempt\":1", new String(caller.getInputStream().readAllBytes(), US_ASCII));
        }
        assertContains("\"records\":[]", halfClosed("topics/half/search", "{'from': 'latest', 'wait': '100ms'}"));
    }

    /// Runs a check on a node whose memory is full of an unread answer. The queue `large` has large jobs, and the topic
    /// `tiny` one batch of many records.
    private void withoutMemory(Path folder, Executable check) throws Throwable {
        var shared = node;
        try (var small = NodeSetup.in(folder)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .with(RequestKeys.REQUEST_MEMORY_BYTES, "1MiB")
                .with(RequestKeys.MAX_REQUEST_BYTES, "1MiB")
                .start()) {
            node = small;
            small.client()
                    .queues()
                    .create("large", Map.of(), QueueSettings.builder().build());
            for (int i = 0; i < 8; i++) {
                post(200, "large/put", "{'records': [{'value_base64': '" + "A".repeat(700_000) + "'}]}");
            }
            small.create("tiny", 1);
            small.append("tiny", 0, Collections.nCopies(20_000, "1").toArray(String[]::new));
            try (var reader = new Socket(
                    InetAddress.getLoopbackAddress(), small.node.httpPort().orElseThrow())) {
                var search = "GET /v1/topics/large/search?from=earliest HTTP/1.1\r\nHost: localhost\r\n\r\n";
                reader.getOutputStream().write(search.getBytes(US_ASCII));
                assertEquals("HTTP/1.1 200", new String(reader.getInputStream().readNBytes(12), US_ASCII));
                check.execute();
            }
        } finally {
            node = shared;
        }
    }

    @Test
    void aJobWithoutMemoryForItsAnswerKeepsItsAttempt(@TempDir Path folder) throws Throwable {
        withoutMemory(folder, () -> {
            assertContains("request.memory.bytes", post(429, "large/take", "{'lease': '4s'}"));
            var job = taken("large", "{'lease': '4s', 'request_id': '" + UUID.randomUUID() + "'}");
            assertEquals(
                    List.of(0, 1),
                    List.of(job.get("offset").getAsInt(), job.get("attempt").getAsInt()));
        });
    }

    @Test
    void aPageOfALargeBatchNeedsLittleMemory(@TempDir Path folder) throws Throwable {
        withoutMemory(folder, () -> {
            assertContains("\"next_offset\":100,", http(200, "/v1/topics/tiny/records?partition=0", ""));
            assertContains("\"next\":\"0:100\"", http(200, "/v1/topics/tiny/search?from=earliest", ""));
            assertContains("\"previous\":\"0:400\"", http(200, "/v1/topics/tiny/search?previous=0:500", ""));
        });
    }

    @Test
    void fieldsAreMasked() throws Exception {
        create("secret", "{\"user\": \"ann\", \"password\": \"sesame\"}");
        http(404, "/v1/QueueService/Take", "{\"queue\": \"secret\"}");
        var value = taken("secret", "{}").get("value").getAsString();
        assertTrue(value.contains("ann") && !value.contains("sesame"), value);
    }

    @Test
    void mistakesAreNamed() throws Exception {
        create("strict");
        assertContains("UNKNOWN_QUEUE", post(404, "absent/put", "{'records': [{'value': 'v'}]}"));
        assertContains("'topic'", post(400, "strict/put", "{'records': [{'value': 'v'}], 'topic': 'x'}"));
        assertContains("'due_time'", post(400, "strict/put", "{'records': [{'value': 'v'}], 'due_time': 'soon'}"));
        assertContains("lease", post(400, "strict/take", "{'lease': '13h'}"));
        assertContains("UUID", post(400, "strict/take", "{'request_id': '1'}"));
        assertContains("array", post(400, "strict/settle", "{'done': 'AAAA'}"));
        assertContains("'outcome'", post(400, "strict/settle", "{'settlements': [{'receipt': 'AAAA'}]}"));
        post(405, "strict/take", "");
    }
}
