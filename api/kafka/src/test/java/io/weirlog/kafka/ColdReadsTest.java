package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.StartAt;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Threads that serve many clients never wait for a disk. Each test of a read evicts a log from the page cache, and the
/// kernel's counters must show that the read pool has fetched it. The kernel's read-ahead, for which nobody waits, may
/// count for another thread.
@Tag("slow")
@Timeout(100)
@EnabledOnOs(value = OS.LINUX, disabledReason = "it reads /proc")
class ColdReadsTest {
    private static final String VALUE = "v".repeat(200_000);
    private static final List<String> LARGE = Collections.nCopies(4, VALUE);
    private static final Duration WAIT = Duration.ofSeconds(30);

    @AutoClose
    private static TestNode node;

    private static Path data;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        data = folder;
        node = KafkaSetup.in(folder)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .start();
    }

    @Test
    void consume() throws Throwable {
        assertReadByPool("consume", LARGE, () -> {
            var options = ConsumerOptions.builder()
                    .topic("consume")
                    .start(StartAt.earliest())
                    .build();
            try (var consumer = node.client().consumer(options)) {
                assertEquals(VALUE, consumer.poll(WAIT).getFirst().valueText().orElseThrow());
            }
        });
    }

    @Test
    void fetch() throws Throwable {
        assertReadByPool("fetch", LARGE, () -> assertEquals(LARGE, node.values("fetch", 0)));
    }

    @Test
    void kafkaFetch() throws Throwable {
        assertReadByPool(
                "sent",
                LARGE,
                () -> assertEquals(
                        VALUE, KafkaClients.read(node, "sent", 1).getFirst().value()));
        assertReadByPool(
                "copied",
                List.of("v"),
                () -> assertEquals(
                        "v", KafkaClients.read(node, "copied", 1).getFirst().value()));
    }

    /// The first fetch loads the second batch too, so the later ones find the damage in the page cache.
    @Test
    void kafkaFetchGetsNoDamagedBatchFromTheDisk() throws Exception {
        node.create("rotten", 1);
        node.append("rotten", 0, "sound");
        node.append("rotten", 0, "damaged");
        try (var file = FileChannel.open(segment("rotten"), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {'X'}), file.size() - 3);
        }
        evict("rotten");
        try (var client = Wire.to(node)) {
            var first = Samples.fetch("rotten", 0);
            first.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(1);
            assertEquals(List.of("sound"), Samples.values((Records)
                    Samples.fetched(client, 12, first).records()));
            for (int i = 0; i < 2; i++) {
                var second = Samples.fetched(client, 12, Samples.fetch("rotten", 1));
                assertEquals(Errors.KAFKA_STORAGE_ERROR, Errors.forCode(second.errorCode()));
            }
        }
        await(() -> node.client().admin().health().problems().toString().contains("rotten-0"));
    }

    /// The flight recorder sees each read of a file, and the thread that makes it.
    @Test
    void withTwoDisksATailReaderNeedsNoFileAndANetworkThreadReadsNone(@TempDir Path folder) throws Exception {
        var events = folder.resolve("reads.jfr");
        try (var own = KafkaSetup.in(folder.resolve("node"))
                        .with(NodeKeys.DATA_DIRS, folder.resolve("a") + "," + folder.resolve("b"))
                        .start();
                var client = Wire.to(own);
                var recording = new Recording()) {
            own.create("old", 1);
            own.create("tail", 1);
            own.append("old", 0, "old");
            own.append("tail", 0, "first");
            assertEquals(List.of("first"), fetchValues(client, "tail", 0));
            recording
                    .enable("jdk.FileRead")
                    .withoutThreshold()
                    .with("throttle", "off")
                    .withStackTrace();
            recording.start();
            for (int i = 1; i < 10; i++) {
                own.append("tail", 0, "v" + i);
                assertEquals(List.of("v" + i), fetchValues(client, "tail", i));
            }
            assertEquals(List.of("old"), fetchValues(client, "old", 0));
            recording.dump(events);
        }
        var reads = RecordingFile.readAllEvents(events).stream()
                .filter(read -> String.valueOf(read.getString("path")).endsWith(".log"))
                .filter(read -> read.getStackTrace().getFrames().stream()
                        .anyMatch(frame -> frame.getMethod().getType().getName().endsWith(".PartitionFetcher")))
                .toList();
        assertFalse(reads.isEmpty());
        for (var read : reads) {
            assertTrue(
                    read.getString("path").contains("old-0") && read.getThread().isVirtual(), read::toString);
        }
    }

    private static List<String> fetchValues(Wire client, String topic, long offset) throws IOException {
        return Samples.values((Records)
                Samples.fetched(client, 12, Samples.fetch(topic, offset)).records());
    }

    /// The lease is small enough for the network thread. The queue has read only the header of its batch.
    @Test
    void shareFetch() throws Throwable {
        var value = "v".repeat(10_000);
        ShareClients.configure(node, "share", "share.auto.offset.reset=earliest");
        assertReadByPool("share", Collections.nCopies(80, value), () -> {
            try (var consumer = ShareClients.consumer(
                    node, "share", "share", Map.of("max.poll.records", 1, "share.acquire.mode", "record_limit"))) {
                assertEquals(value, ShareClients.poll(consumer).getFirst().value());
            }
        });
    }

    @Test
    void lookupByTime() throws Throwable {
        assertReadByPool("time", List.of("v"), () -> {
            try (var admin = Admins.of(node)) {
                var partition = new TopicPartition("time", 0);
                var found = admin.listOffsets(Map.of(partition, OffsetSpec.forTimestamp(1)));
                assertEquals(0, found.partitionResult(partition).get().offset());
            }
        });
    }

    @Test
    void take() throws Throwable {
        assertReadByPool("jobs", LARGE, () -> {
            node.client().queues().create("jobs");
            assertEquals(1, node.client().queues().take("jobs", 1, WAIT).size());
        });
    }

    @Test
    void http() throws Throwable {
        var address = "http://127.0.0.1:" + node.node.httpPort().orElseThrow();
        var url = URI.create(address + "/v1/topics/http/records?partition=0&offset=0")
                .toURL();
        assertReadByPool("http", LARGE, () -> {
            try (var body = url.openStream()) {
                assertTrue(new String(body.readAllBytes(), StandardCharsets.UTF_8).contains(VALUE));
            }
        });
    }

    @Test
    void appendsRollsAndCommitsSyncOnOtherThreads(@TempDir Path folder) throws Exception {
        var events = folder.resolve("syncs.jfr");
        try (var recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withStackTrace();
            recording.start();
            node.create("rolled", 1, Map.of("segment.bytes", "1048576"));
            try (var producer = KafkaClients.producer(node, Map.of());
                    var consumer = KafkaClients.consumer(node, Map.of("group.id", "rolled"))) {
                for (int i = 0; i < 8; i++) {
                    node.append("rolled", 0, VALUE);
                    producer.send(new ProducerRecord<>("rolled", VALUE)).get();
                }
                consumer.assign(List.of(new TopicPartition("rolled", 0)));
                KafkaClients.poll(consumer, 16);
                consumer.commitSync();
            }
            recording.dump(events);
        }
        var syncs = RecordingFile.readAllEvents(events).stream()
                .filter(sync -> String.valueOf(sync.getString("path")).startsWith(data.toString()))
                .toList();
        assertFalse(syncs.isEmpty());
        assertEquals(
                List.of(),
                syncs.stream()
                        .filter(sync -> sync.getThread().isVirtual()
                                || sync.getThread()
                                        .getJavaName()
                                        .matches("(weirlog-(client|sender|http|shard|replica|following)|grpc).*"))
                        .map(sync -> sync.getThread().getJavaName() + " synced " + sync.getString("path"))
                        .toList());
    }

    private static void assertReadByPool(String topic, List<String> batch, Executable reader) throws Throwable {
        node.create(topic, 1);
        node.append(topic, 0, batch.toArray(String[]::new));
        long evicted = evict(topic);
        var before = bytesReadByPool();
        reader.execute();
        long read = bytesReadByPool().entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
        assertTrue(read > evicted / 2, "the pool has read " + read + " of " + evicted + " bytes");
    }

    private static Path segment(String topic) throws IOException {
        try (var files = Files.walk(data)) {
            return files.filter(file -> file.endsWith(topic + "-0/00000000000000000000.log"))
                    .findAny()
                    .orElseThrow();
        }
    }

    private static long evict(String topic) throws Exception {
        var segment = segment(topic);
        try (var file = FileChannel.open(segment);
                var arena = Arena.ofConfined()) {
            file.force(false);
            assertEquals(
                    0,
                    new ProcessBuilder("dd", "if=" + segment, "iflag=nocache", "count=0")
                            .start()
                            .waitFor());
            assumeTrue(!file.map(FileChannel.MapMode.READ_ONLY, 0, 1, arena).isLoaded(), "the folder is in memory");
            return file.size();
        }
    }

    /// Counts by thread, because idle threads end.
    private static Map<Path, Long> bytesReadByPool() throws IOException {
        try (var threads = Files.list(Path.of("/proc/self/task"))) {
            return threads.collect(Collectors.toMap(thread -> thread, ColdReadsTest::bytesReadIfOfPool));
        }
    }

    private static long bytesReadIfOfPool(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith("weirlog-read-")
                    ? Long.parseLong(
                            Files.readString(thread.resolve("io")).replaceAll("(?s).*read_bytes: (\\d+).*", "$1"))
                    : 0;
        } catch (IOException ended) {
            return 0;
        }
    }
}
