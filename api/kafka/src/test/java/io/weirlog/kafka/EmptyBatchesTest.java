package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.record.BatchFormat;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// Batches without records stop no reader. An import can write them in any order, so it stands for all their writers.
@Tag("slow")
class EmptyBatchesTest {
    private static final long NOW = System.currentTimeMillis();
    private static final int LATEST_BY_NAME = 12;

    private static NodeSetup setup;

    @AutoClose
    private static TestNode node;

    /// A batch of the model.
    private record Stored(long base, long end, List<Long> offsets) {
        Stored(long base, long end, long... offsets) {
            this(base, end, Arrays.stream(offsets).boxed().toList());
        }

        ByteBuffer bytes() {
            return ImportedBatches.of(
                    base, end, NOW, offsets.stream().mapToLong(Long::longValue).toArray());
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        setup = KafkaSetup.in(folder).with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "50");
        node = setup.start();
    }

    private static void store(String topic, List<Stored> batches) {
        node.create(topic, 1, Map.of("importing", "true"));
        try (var copy = node.client().importTo(new PartitionRef(topic, 0), 0)) {
            batches.forEach(batch -> copy.append(batch.bytes()));
            copy.flush();
        }
        node.client().admin().alterTopic(topic, Map.of(), Set.of("importing"));
    }

    @ParameterizedTest
    @EnumSource
    void aPlainReaderNeedsOneFetchForEachCompactedSegment(CompactedLog log) throws Exception {
        var left = log.createAt(KafkaSide.of(node).port());
        try (var client = Wire.to(node)) {
            var answers = PlainReader.read(client, log.topic(), 0);
            assertEquals(left, answers.stream().flatMap(List::stream).toList());
            assertEquals(3, answers.size());
        }
    }

    /// A restarted node knows nothing about its files, like one that finds those of an earlier release.
    @Test
    void anAnswerBeginsWithTheNextRecordAndLeavesNoneOut() throws Exception {
        var logs = new ArrayList<List<Stored>>();
        for (int seed = 0; seed < 12; seed++) {
            logs.add(randomLog(new Random(seed), seed % 3 == 0));
            store("random-" + seed, logs.getLast());
            assertFollowsModel(seed, logs.getLast());
        }
        node.close();
        node = setup.start();
        for (int seed = 0; seed < logs.size(); seed++) {
            assertFollowsModel(seed, logs.get(seed));
        }
    }

    /// A few gaps of a billion offsets begin a new segment. A long log has one, whose answers are too large to copy.
    private static List<Stored> randomLog(Random random, boolean isLong) {
        var log = new ArrayList<Stored>();
        int emptyPercent = random.nextInt(30, 80);
        for (long base = 0;
                log.size() < (isLong ? 2_000 : 40);
                base = log.getLast().end()) {
            int count = random.nextInt(100) < emptyPercent ? 0 : random.nextInt(1, 6);
            var offsets =
                    random.longs(count, base, base + 5).distinct().sorted().toArray();
            log.add(new Stored(base, base + (!isLong && random.nextInt(4) == 0 ? 1_000_000_000 : 5), offsets));
        }
        return log;
    }

    private static List<Long> offsets(List<Stored> log, long from) {
        return log.stream()
                .flatMap(batch -> batch.offsets().stream())
                .filter(offset -> offset >= from)
                .toList();
    }

    private static void assertFollowsModel(int seed, List<Stored> log) throws IOException {
        var random = new Random(seed);
        var topic = "random-" + seed;
        try (var client = Wire.to(node)) {
            await(
                    "a leader",
                    () -> Samples.fetched(client, topic).highWatermark()
                            == log.getLast().end());
            for (int i = 0; i < 150; i++) {
                long from = log.get(random.nextInt(log.size())).base() + random.nextInt(5);
                int bytesMax = 1 << random.nextInt(21);
                var request = Samples.fetch(topic, from).setIsolationLevel((byte) random.nextInt(2));
                request.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(bytesMax);
                var batches = PlainReader.batches(client, random.nextInt(4, LATEST_BY_NAME + 1), request);
                var asked = "seed %d, from %d, %d bytes".formatted(seed, from, bytesMax);
                var expected = offsets(log, from);
                var found = PlainReader.offsets(batches, from);
                assertEquals(expected.isEmpty(), found.isEmpty(), asked);
                long end = batches.getLast().nextOffset();
                assertEquals(expected.stream().filter(offset -> offset < end).toList(), found, asked);
                if (expected.isEmpty()) {
                    assertEquals(List.of(1, log.getLast().end()), List.of(batches.size(), end), asked);
                } else {
                    assertTrue(batches.getFirst().iterator().hasNext(), asked);
                }
                int bytes = batches.stream().mapToInt(RecordBatch::sizeInBytes).sum();
                assertTrue(batches.size() == 1 || bytes <= bytesMax, asked);
            }
        }
    }

    @Test
    void anEmptyEndDoesNotEndTheWaitOfAnOlderClient() throws IOException {
        store("idle", List.of(new Stored(0, 1, 0), new Stored(1, 5), new Stored(5, 9)));
        try (var client = Wire.to(node)) {
            var request = Samples.fetch("idle", 1).setMinBytes(1);
            long begunNanos = System.nanoTime();
            assertEquals(
                    1,
                    PlainReader.batches(client, 11, request.setMaxWaitMs(200)).size());
            assertTrue(System.nanoTime() - begunNanos > TimeUnit.MILLISECONDS.toNanos(200));
            assertEquals(
                    1,
                    PlainReader.batches(client, 12, request.setMaxWaitMs(60_000))
                            .size());
            var inSession = request.duplicate().setSessionEpoch(0).setMaxWaitMs(60_000);
            assertEquals(1, PlainReader.batches(client, 11, inSession).size());

            var waiting = client.send(ApiKeys.FETCH, 11, request.setMaxWaitMs(50_000));
            KafkaClients.write(node, "idle", 1, 9, 10);
            var answer =
                    ((FetchResponse) client.read(waiting)).data().responses().getFirst();
            assertEquals(
                    List.of("9"),
                    Samples.values(
                            FetchResponse.recordsOrFail(answer.partitions().getFirst())));
        }
    }

    /// The second topic's record ends the wait. Java's consumer asks for a session, with epoch 0.
    @ParameterizedTest
    @CsvSource({"10, -1, 0", "11, -1, 1", "10, 0, 1"})
    void onlyAClientThatMayRewindMissesAnEmptyEndWithALongWait(int version, int sessionEpoch, int batches)
            throws IOException {
        var topic = "patient-" + version + "-" + sessionEpoch;
        store(topic, List.of(new Stored(0, 5)));
        store(topic + "-busy", List.of(new Stored(0, 1, 0)));
        var request = Samples.fetch(topic, 0).setMinBytes(1).setMaxWaitMs(60_000);
        request.setSessionEpoch(sessionEpoch)
                .setTopics(List.of(
                        request.topics().getFirst(),
                        Samples.fetch(topic + "-busy", 0).topics().getFirst()));
        try (var client = Wire.to(node)) {
            var answer = ((FetchResponse) client.ask(ApiKeys.FETCH, version, request)).data();
            var first = answer.responses().getFirst().partitions().getFirst();
            assertEquals(batches * BatchFormat.HEADER_BYTES, FetchResponse.recordsSize(first));
        }
    }

    @Test
    void aReaderThatRepeatsAnEmptyEndIsPaced() throws IOException {
        store("repeated", List.of(new Stored(0, 5)));
        try (var client = Wire.to(node)) {
            long begunNanos = System.nanoTime();
            for (int i = 0; i < 60; i++) {
                assertEquals(
                        1,
                        PlainReader.batches(client, 12, Samples.fetch("repeated", 0))
                                .size());
            }
            assertTrue(System.nanoTime() - begunNanos >= TimeUnit.MILLISECONDS.toNanos(500));
        }
    }

    @Test
    void anEndWithoutRecordsDoesNotDisplaceAnotherPartitionsLargeBatch() throws IOException {
        store("empty", List.of(new Stored(0, 5)));
        store("passed", List.of(new Stored(0, 5, 0)));
        store("large", List.of(new Stored(0, 2), new Stored(2, 5, 2, 3, 4)));
        try (var client = Wire.to(node)) {
            for (var first : List.of("empty", "passed")) {
                var request = Samples.fetch(first, 1).setMaxBytes(70);
                request.setTopics(List.of(
                        request.topics().getFirst(),
                        Samples.fetch("large", 1).topics().getFirst()));
                var answer = ((FetchResponse) client.ask(ApiKeys.FETCH, PlainReader.VERSION, request)).data();
                var records = FetchResponse.recordsOrFail(
                        answer.responses().getLast().partitions().getFirst());
                assertEquals(3, Samples.values(records).size(), first);
            }
        }
    }

    /// Kafka's consumer uses a fetch session. The open transaction holds the last stable offset at the end of the gap.
    @Test
    void consumersReachTheEndAndGetNoAbortedRecord() {
        store("stable", List.of(new Stored(0, 2), new Stored(2, 4, 2), new Stored(4, 6), new Stored(6, 8)));
        var partition = new TopicPartition("stable", 0);
        try (var producer = KafkaClients.transactional(node, "writer");
                var consumer = KafkaClients.consumer(node, Map.of("isolation.level", "read_committed"))) {
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("stable", "aborted"));
            producer.flush();
            consumer.assign(List.of(partition));
            assertEquals(2, KafkaClients.poll(consumer, 1).getFirst().offset());
            await(() -> consumer.poll(Duration.ofMillis(50)).isEmpty() && consumer.position(partition) == 8);
            producer.abortTransaction();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>("stable", "committed"));
            producer.commitTransaction();
            consumer.seek(partition, 3);
            assertEquals(
                    List.of("committed"),
                    KafkaClients.poll(consumer, 1).stream()
                            .map(ConsumerRecord::value)
                            .toList());
        }
    }

    @Test
    void theOwnConsumerPassesThemToo() {
        var log = randomLog(new Random(1), false);
        log.add(new Stored(log.getLast().end(), log.getLast().end() + 5));
        store("streamed", log);
        var found = new ArrayList<Long>();
        var options = ConsumerOptions.builder().topic("streamed").start(StartAt.earliest());
        try (var consumer = node.client().consumer(options.build())) {
            await("the end", () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(one -> found.add(one.offset()));
                return consumer.caughtUp();
            });
        }
        assertEquals(offsets(log, 0), found);
    }
}
