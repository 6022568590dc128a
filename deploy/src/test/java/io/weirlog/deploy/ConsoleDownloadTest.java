package io.weirlog.deploy;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// How the console lists, downloads and writes records, in a browser.
@Timeout(240)
@Tag("side-by-side")
@Tag("long")
class ConsoleDownloadTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int RECORDS = 40;
    private static final List<String> TEXTS = List.of(
            "",
            "ann",
            "a\r\nb",
            "\"\\",
            "\ufeff\u2028\0",
            "\ud83d\ude00",
            "{\"base64\":\"AA==\"}",
            "12345678901234567890");

    private final Random random = new Random(SEED);
    private String brokers = "";

    /// Replays a download of seeded records through `produce`, and compares the two topics.
    @Test
    @Needs(Tool.BROWSER)
    void aDownloadReplaysInOrderAndConfigsShowUnits(@TempDir Path folder) throws Exception {
        var input = Files.write(
                folder.resolve("input"),
                Stream.generate(this::record).limit(RECORDS).toList());
        try (var node = Run.weirlog("dev", "--data-dir", folder.resolve("data").toString(), "--port", "0")) {
            brokers = node.awaitReady();
            var original = written("orders", input);
            var configs = ConsoleTest.browse("download.js", node, folder);
            assertAll(
                    () -> assertEquals(original, written("copy", folder.resolve("orders.jsonl")), "seed " + SEED),
                    () -> assertEquals("604800000 (7 d) default; 16777216 (16.0 MiB); -1 default", configs));
        }
    }

    @Test
    @Needs(Tool.BROWSER)
    void recordsAreWholeAndWrittenAsShown(@TempDir Path folder) throws Exception {
        var data = folder.resolve("data").toString();
        try (var node = Run.weirlog("dev", "--data-dir", data, "--port", "0", "-c", "schemas.port=0")) {
            assertEquals(
                    "records are whole, and written as they are shown",
                    ConsoleTest.browse("records.js", node, folder.resolve("pictures")));
        }
    }

    @Test
    @Timeout(480)
    @Needs(Tool.BROWSER)
    void aDownloadOutlastsALeader(@TempDir Path folder) throws Exception {
        var network = "127.68." + Networks.claim() + ".";
        var settings = List.of("http.port=7180", "http.records.enable=true");
        try (var servers = new ServerProcesses(folder, 3, id -> network + id, _ -> List.of(), settings)) {
            servers.startAll();
            var command = "node long-download.js http://%s:7180/ %d"
                    .formatted(network + 1, servers.run(3).pid());
            try (var browser = Run.shell(command, Repository.ROOT.resolve("deploy/console"))) {
                var lines = browser.success(420);
                System.out.println(lines.getFirst());
                assertEquals("the file has exactly the matches", lines.getLast());
            }
        }
    }

    private List<String> written(String topic, Path file) {
        Command.run("topic", "create", topic, "-p", "3", "-c", "segment.bytes=16777216", "-b", brokers)
                .success();
        Command.run("produce", topic, "--format", "json", "--keep-partitions", "-f", file.toString(), "-b", brokers)
                .success();
        var records = Command.run("consume", topic, "-o", "json", "-n", "" + RECORDS, "-b", brokers)
                .success();
        assertEquals(RECORDS, records.size());
        return records.stream()
                .map(line -> line.replace("\"" + topic + "\"", ""))
                .sorted()
                .toList();
    }

    private String record() {
        return "{\"partition\":%d,\"timestamp\":\"%s\",\"key\":%s,\"value\":%s,\"headers\":[{\"key\":\"h\",\"value\":%s}]}"
                .formatted(
                        random.nextInt(3), Instant.now().minusSeconds(random.nextInt(600)), bytes(), bytes(), bytes());
    }

    private String bytes() {
        var bytes = TEXTS.get(random.nextInt(TEXTS.size())).getBytes(StandardCharsets.UTF_8);
        if (random.nextInt(4) == 0) {
            random.nextBytes(bytes);
        }
        return random.nextInt(6) == 0
                ? "null"
                : "{\"base64\":\"" + Base64.getEncoder().encodeToString(bytes) + "\"}";
    }
}
