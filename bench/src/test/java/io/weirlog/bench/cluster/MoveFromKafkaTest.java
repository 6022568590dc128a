package io.weirlog.bench.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.NewTopic;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `weirlog migrate` between a real Kafka and a real node, each in a process of its own. Kafka's clients read both
/// and must see no difference.
@Tag("long")
class MoveFromKafkaTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final long MOVE_SECONDS_MAX = 120;
    /// Of topics whose records are from [#NOW], which is long ago.
    private static final Map<String, String> FOREVER = Map.of("retention.ms", "-1");

    private static final Duration POLL = Duration.ofMillis(200);

    @TempDir
    private static Path folder;

    @AutoClose
    private static KafkaNodes kafka;

    @AutoClose
    private static WeirlogNodes weirlog;

    @AutoClose
    private static WeirlogClient client;

    @AutoClose
    private static Admin admin;

    private static int kafkaPort;

    @BeforeAll
    static void start() throws Exception {
        System.setProperty(
                "weirlog.launcher",
                Path.of("..", "weirlog").toAbsolutePath().normalize().toString());
        kafka = new KafkaNodes(
                Files.createDirectory(folder.resolve("kafka")),
                1,
                Map.of(
                        "offsets.topic.replication.factor", "1",
                        "transaction.state.log.replication.factor", "1",
                        "transaction.state.log.min.isr", "1",
                        "share.coordinator.state.topic.replication.factor", "1",
                        "share.coordinator.state.topic.min.isr", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
                        "group.initial.rebalance.delay.ms", "0",
                        "log.cleaner.backoff.ms", "100"));
        kafkaPort = FreePorts.next();
        weirlog = new WeirlogNodes(
                Files.createDirectory(folder.resolve("weirlog")),
                List.of("controller,broker"),
                Map.of("kafka.port", Integer.toString(kafkaPort), "group.initial.rebalance.delay.ms", "0"));
        weirlog.startAll();
        kafka.startAll();
        client = WeirlogClient.connect(weirlog.address(1));
        admin = Admin.create(Map.of("bootstrap.servers", kafka.addresses()));
    }

    // The command.

    private static NodeProcess begin(String... options) throws IOException {
        var arguments = new ArrayList<>(
                List.of("migrate", "--from", kafka.addresses(), "--bootstrap-server", weirlog.address(1)));
        arguments.addAll(List.of(options));
        return WeirlogNodes.command(arguments, Files.createTempFile(folder, "migrate", ".out"));
    }

    /// What the command prints.
    private static String migrate(int expectedStatus, String... arguments) throws Exception {
        var process = begin(arguments);
        int status = process.exitCode(MOVE_SECONDS_MAX);
        assertEquals(expectedStatus, status, process.output());
        return process.output();
    }

    // Kafka.

    private static void create(String topic, int partitions, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(
                        new org.apache.kafka.clients.admin.NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> configs) {
        var all = new HashMap<>(configs);
        all.put("bootstrap.servers", kafka.addresses());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(String address, Map<String, Object> configs) {
        var all = new HashMap<String, Object>(
                Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        all.putAll(configs);
        all.put("bootstrap.servers", address);
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private static String weirlogAddress() {
        return "127.0.0.1:" + kafkaPort;
    }

    /// All that a reader of committed records sees of a topic: where it begins and ends, and each record.
    private static List<String> read(String address, String topic) {
        var seen = new ArrayList<String>();
        try (var consumer = consumer(address, Map.of())) {
            var partitions = consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            seen.add("starts " + consumer.beginningOffsets(partitions));
            var ends = consumer.endOffsets(partitions);
            seen.add("ends " + ends);
            var records = new ArrayList<ConsumerRecord<String, String>>();
            await(topic + " read from " + address, () -> {
                consumer.poll(POLL).forEach(records::add);
                return partitions.stream().allMatch(one -> consumer.position(one) >= ends.getOrDefault(one, 0L));
            });
            records.stream().map(MoveFromKafkaTest::text).sorted().forEach(seen::add);
        }
        return seen;
    }

    private static String text(ConsumerRecord<String, String> record) {
        var headers = Arrays.stream(record.headers().toArray())
                .map(header -> header.key() + "=" + Arrays.toString(header.value()))
                .toList();
        return "%d %020d %s %d %s=%s %s"
                .formatted(
                        record.partition(),
                        record.offset(),
                        record.timestampType(),
                        record.timestamp(),
                        record.key(),
                        record.value(),
                        headers);
    }

    private static void assertSame(String topic) {
        var original = read(kafka.addresses(), topic);
        assertTrue(original.size() > 3, () -> "nothing to compare: " + original);
        assertEquals(original, read(weirlogAddress(), topic));
    }

    // Topics.

    /// Headers, times, null keys and values, each kind of compression, three partitions.
    private static void writePlain(String topic) throws Exception {
        create(topic, 3, Map.of("retention.ms", "-1", "max.message.bytes", "2000000"));
        for (var compression : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            try (var producer = producer(Map.of("compression.type", compression, "linger.ms", 5))) {
                for (var i = 0; i < 200; i++) {
                    var record = new ProducerRecord<>(
                            topic,
                            i % 3,
                            NOW + i * 1000L,
                            i % 5 == 0 ? null : "key " + i,
                            i % 7 == 0 ? null : compression + " " + "x".repeat(i));
                    record.headers().add(new RecordHeader("trace", new byte[] {(byte) i}));
                    record.headers().add(new RecordHeader("none", (byte[]) null));
                    var _ = producer.send(record);
                }
            }
        }
    }

    private static void writeAppendTimes(String topic) throws Exception {
        create(topic, 1, Map.of("message.timestamp.type", "LogAppendTime"));
        try (var producer = producer(Map.of())) {
            for (var i = 0; i < 10; i++) {
                producer.send(new ProducerRecord<>(topic, 0, NOW, "k", "v" + i)).get();
            }
        }
    }

    /// Committed and aborted ones of two producers; the last offset is a marker.
    private static void writeTransactions(String topic) throws Exception {
        create(topic, 1, FOREVER);
        for (var producerId : List.of("one", "two")) {
            try (var producer = producer(Map.of("transactional.id", producerId))) {
                producer.initTransactions();
                for (var i = 0; i < 10; i++) {
                    producer.beginTransaction();
                    for (var j = 0; j <= i; j++) {
                        producer.send(new ProducerRecord<>(topic, 0, NOW, producerId, i + "." + j))
                                .get();
                    }
                    if (i % 3 == 1) {
                        producer.abortTransaction();
                    } else {
                        producer.commitTransaction();
                    }
                }
            }
        }
    }

    private static void writeTrimmed(String topic) throws Exception {
        create(topic, 1, FOREVER);
        try (var producer = producer(Map.of("linger.ms", 20))) {
            for (var i = 0; i < 100; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, 0, NOW, "k", "v" + i));
            }
        }
        // Within a batch.
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(37)))
                .all()
                .get();
    }

    /// Returns once Kafka has compacted it.
    private static void writeCompacted(String topic) throws Exception {
        create(
                topic,
                1,
                Map.of(
                        "cleanup.policy", "compact",
                        "segment.ms", "100",
                        "min.cleanable.dirty.ratio", "0.01"));
        try (var producer = producer(Map.of())) {
            for (var i = 0; i < 100; i++) {
                producer.send(new ProducerRecord<>(topic, 0, null, "key " + i % 7, i % 10 == 9 ? null : "v" + i))
                        .get();
            }
            await(topic + " is compacted", () -> {
                // Each closes a segment, once a little time has passed.
                var _ = producer.send(new ProducerRecord<>(topic, 0, null, "last", "v"));
                producer.flush();
                var seen = read(kafka.addresses(), topic);
                return seen.stream().noneMatch(record -> record.contains("key 0=v0 "));
            });
        }
    }

    @Test
    void everyKindOfTopicIsTheSameAfterwards() throws Exception {
        writePlain("kinds.plain");
        writeAppendTimes("kinds.times");
        writeTransactions("kinds.transactions");
        writeTrimmed("kinds.trimmed");
        writeCompacted("kinds.compacted");

        var plan = migrate(0, "--topic", "kinds\\..*", "--dry-run");
        assertTrue(plan.contains("not there yet"), plan);
        assertTrue(client.admin().listTopics().stream()
                .noneMatch(topic -> topic.name().startsWith("kinds")));

        var done = migrate(0, "--topic", "kinds\\..*", "--finish");
        for (var topic : List.of("plain", "times", "transactions", "trimmed", "compacted")) {
            assertTrue(done.lines().anyMatch(line -> line.matches("kinds\\." + topic + " .* moved")), done);
            assertSame("kinds." + topic);
        }
        var configs = new HashMap<String, String>();
        client.admin().describeTopic("kinds.plain").configs().stream()
                .filter(config -> config.overridden())
                .forEach(config -> configs.put(config.key(), config.value()));
        assertEquals("-1", configs.get("retention.ms"));
        assertEquals("2000000", configs.get("max.message.bytes"));
        assertFalse(configs.containsKey("importing"));
        // It may be run again, and does nothing then.
        migrate(0, "--topic", "kinds\\..*", "--finish");
    }

    /// Killed in the middle, gone on with twice, and finished once nobody writes any more. The group reads each record
    /// once, half of them here and half there.
    @Test
    void aMoveIsGoneOnWithAndGroupsTooGoOn() throws Exception {
        var topic = "live";
        var first = 60_000;
        create(topic, 2, Map.of());
        write(topic, 2, 0, first);
        var killed = begin("--topic", topic);
        await("the copy has begun", () -> copied(topic) > 0 || !killed.isAlive());
        killed.kill();
        assertNotEquals(0, killed.exitCode(20), "it was done before it was killed");

        var again = migrate(0, "--topic", topic);
        assertTrue(again.contains("--finish"), again);
        assertEquals(first, copied(topic));

        var numbers = new ArrayList<Integer>();
        write(topic, 2, first, first + 1_000);
        try (var consumer = consumer(kafka.addresses(), Map.of("group.id", "readers", "max.poll.records", 100))) {
            consumer.subscribe(List.of(topic));
            await("half of it is read", () -> {
                numbers.addAll(numbers(consumer));
                return numbers.size() > first / 2;
            });
            consumer.commitSync();
            var refused = migrate(1, "--topic", topic, "--finish");
            assertTrue(refused.contains("group readers: it has members in Kafka"), refused);
        }
        migrate(0, "--topic", topic, "--finish");
        try (var consumer = consumer(weirlogAddress(), Map.of("group.id", "readers"))) {
            consumer.subscribe(List.of(topic));
            await("the rest is read", () -> {
                numbers.addAll(numbers(consumer));
                return numbers.size() >= first + 1_000;
            });
        }
        assertEquals(
                IntStream.range(0, first + 1_000).boxed().toList(),
                numbers.stream().sorted().toList());
    }

    private static Collection<Integer> numbers(KafkaConsumer<String, String> consumer) {
        var numbers = new ArrayList<Integer>();
        consumer.poll(POLL)
                .forEach(record -> numbers.add(Integer.parseInt(record.value().strip())));
        return numbers;
    }

    private static void write(String topic, int partitions, int from, int to) {
        try (var producer = producer(Map.of("linger.ms", 5))) {
            for (var i = from; i < to; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % partitions, null, i + " ".repeat(1_000)));
            }
        }
    }

    /// How many offsets of a topic Weirlog has.
    private static long copied(String topic) {
        if (client.admin().listTopics().stream().noneMatch(one -> one.name().equals(topic))) {
            return 0;
        }
        return client.admin().listOffsets(topic, StartAt.latest()).stream()
                .mapToLong(one -> one.offset().orElse(0))
                .sum();
    }

    /// Kafka lists the start offset of its last write, which precedes the records that this write acknowledges.
    @Test
    void aShareGroupWithABacklogResumesAfterItsAcknowledgements() throws Exception {
        create("jobs", 1, Map.of());
        write("jobs", 1, 0, 10);
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.GROUP, "workers"), List.of(earliest)))
                .all()
                .get();
        try (var worker = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", kafka.addresses(), "group.id", "workers"),
                new StringDeserializer(),
                new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            var read = new AtomicInteger();
            await("the jobs are read", () -> read.addAndGet(worker.poll(POLL).count()) == 10);
            worker.commitSync();
        }
        write("jobs", 1, 10, 15);
        var told = migrate(0, "--topic", "jobs", "--finish");
        assertFalse(told.contains("again"), told);
        assertEquals(
                10,
                client.queues()
                        .describe("workers")
                        .partitions()
                        .getFirst()
                        .startOffset()
                        .orElseThrow());
    }

    @Test
    void oneTopicThatCannotBeMovedKeepsNoOther() throws Exception {
        for (var topic : List.of("some.good", "some.taken", "some.written")) {
            create(topic, 1, Map.of());
            write(topic, 1, 0, 10);
        }
        client.admin().createTopic(NewTopic.named("some.taken"));
        migrate(1, "--topic", "some\\..*");
        write("some.written", 1, 10, 12);
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", kafka.addresses(), "transactional.id", "never-ends"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("some.written", 0, null, new byte[1]))
                    .get();
            var told = migrate(1, "--topic", "some\\..*", "--finish");
            assertTrue(told.lines().anyMatch(line -> line.matches("some\\.good .* moved")), told);
            assertTrue(told.contains("topic some.taken: Weirlog has a topic of that name"), told);
            assertTrue(told.contains("topic some.written: partition 0 has an open transaction"), told);
            producer.abortTransaction();
        }
        migrate(0, "--topic", "some\\.written", "--finish");
        assertSame("some.written");
    }

    /// This Kafka has no authorizer.
    @Test
    void quotasAreMovedAndThoseWithoutEffectAreNamed() throws Exception {
        var ann = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann"));
        var limits = List.of(
                new ClientQuotaAlteration.Op("producer_byte_rate", 1_000.0),
                new ClientQuotaAlteration.Op("request_percentage", 50.0));
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(ann, limits)))
                .all()
                .get();
        await("Kafka lists both limits", () -> {
            var quotas = admin.describeClientQuotas(ClientQuotaFilter.all()).entities();
            return quotas.get().getOrDefault(ann, Map.of()).size() == 2;
        });
        var told = migrate(0, "--access");
        assertTrue(told.contains("Kafka has no authorizer"), told);
        assertTrue(told.contains("request_percentage has no effect"), told);
        assertEquals(
                Map.of(QuotaKey.BYTES_WRITTEN_PER_SECOND, 1_000.0),
                client.admin().access().listQuotas().getFirst().limits());
    }

    /// A committed offset may be that of a marker, at the very end.
    @Test
    void aGroupThatHasReadEverythingHasNothingLeftToRead() throws Exception {
        writeTransactions("read");
        var partition = new TopicPartition("read", 0);
        long end;
        try (var consumer = consumer(kafka.addresses(), Map.of("group.id", "done"))) {
            end = Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(end, Optional.of(0), "a note")));
        }
        migrate(0, "--topic", "read", "--group", "done", "--finish");
        try (var consumer = consumer(weirlogAddress(), Map.of("group.id", "done"))) {
            var committed =
                    Objects.requireNonNull(consumer.committed(Set.of(partition)).get(partition));
            assertEquals(end, committed.offset());
            assertEquals("a note", committed.metadata());
            consumer.assign(List.of(partition));
            assertEquals(end, consumer.position(partition));
            assertTrue(consumer.poll(POLL).isEmpty());
        }
    }
}
