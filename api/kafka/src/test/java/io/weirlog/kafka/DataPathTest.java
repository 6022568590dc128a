package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ProducerOptions;
import io.weirlog.client.StartAt;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordHeader;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Records on their way between Kafka's own clients, and between them and those of gRPC.
class DataPathTest {
    private static final int COUNT = 500;
    /// This time is recent, because retention would delete older records while a test runs.
    private static final long TIME = System.currentTimeMillis() - 3_600_000;

    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

    /// A record as both kinds of clients see it.
    private record Seen(long offset, String key, String value, long time, List<RecordHeader> headers) {
        static Seen of(int number) {
            return new Seen(
                    number,
                    "key " + number,
                    "value " + number + "-".repeat(number),
                    TIME + number,
                    List.of(
                            new RecordHeader("number", Integer.toString(number).getBytes(UTF_8)),
                            new RecordHeader("none", null)));
        }

        static Seen of(ConsumerRecord<String, String> record) {
            return new Seen(
                    record.offset(),
                    record.key(),
                    record.value(),
                    record.timestamp(),
                    StreamSupport.stream(record.headers().spliterator(), false)
                            .map(header -> new RecordHeader(header.key(), header.value()))
                            .toList());
        }

        static Seen of(io.weirlog.client.ConsumerRecord record) {
            return new Seen(
                    record.offset(),
                    new String(Objects.requireNonNull(record.key()), UTF_8),
                    new String(Objects.requireNonNull(record.value()), UTF_8),
                    record.timestampMillis().orElseThrow(),
                    record.headers());
        }

        ProducerRecord<String, String> forKafka(String topic) {
            var copies = headers.stream()
                    .<Header>map(
                            own -> new org.apache.kafka.common.header.internals.RecordHeader(own.key(), own.value()))
                    .toList();
            return new ProducerRecord<>(topic, 0, time, key, value, copies);
        }

        io.weirlog.client.ProducerRecord forGrpc(String topic) {
            return io.weirlog.client.ProducerRecord.of(topic, key, value)
                    .toPartition(0)
                    .at(time)
                    .withHeaders(headers);
        }
    }

    private static final List<Seen> ALL =
            IntStream.range(0, COUNT).mapToObj(Seen::of).toList();

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void kafkasRecordsAreReadByAll(String codec) throws Exception {
        var topic = SHARED.name("written-by-kafka-" + codec);
        node.create(topic, 1);
        write(topic, Map.of("compression.type", codec, "linger.ms", 20));
        assertEquals(
                ALL,
                KafkaClients.read(node, topic, COUNT).stream().map(Seen::of).toList());
        assertEquals(ALL, readByGrpc(topic));
    }

    private void write(String topic, Map<String, Object> configs) throws Exception {
        try (var producer = KafkaClients.producer(node, configs)) {
            var sent = ALL.stream()
                    .map(record -> producer.send(record.forKafka(topic)))
                    .toList();
            for (var number = 0; number < COUNT; number++) {
                assertEquals(number, sent.get(number).get().offset());
            }
        }
    }

    private List<Seen> readByGrpc(String topic) {
        var found = new ArrayList<Seen>();
        var options = ConsumerOptions.builder()
                .partition(topic, 0, StartAt.earliest())
                .build();
        try (var consumer = node.client().consumer(options)) {
            await(() -> "only these came: " + found, () -> {
                consumer.poll(Duration.ofSeconds(1)).stream().map(Seen::of).forEach(found::add);
                return found.size() >= COUNT;
            });
        }
        return found;
    }

    @ParameterizedTest
    @EnumSource
    void recordsOfGrpcAreReadByKafka(Compression codec) {
        var topic = SHARED.name("written-by-grpc-" + codec.name().toLowerCase(java.util.Locale.ROOT));
        node.create(topic, 1);
        try (var producer = node.client()
                .producer(ProducerOptions.builder().compression(codec).build())) {
            ALL.stream()
                    .map(record -> producer.send(record.forGrpc(topic)))
                    .toList()
                    .forEach(sent -> sent.join());
        }
        assertEquals(
                ALL,
                KafkaClients.read(node, topic, COUNT).stream().map(Seen::of).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "all"})
    void acknowledgesAsAskedFor(String acks) throws Exception {
        var topic = SHARED.name("acks-" + acks);
        node.create(topic, 1);
        try (var producer =
                KafkaClients.producer(node, Map.of("acks", acks, "enable.idempotence", false, "batch.size", 500))) {
            for (var record : ALL) {
                var _ = producer.send(record.forKafka(topic));
            }
        }
        assertEquals(
                ALL,
                KafkaClients.read(node, topic, COUNT).stream().map(Seen::of).toList());
    }

    @Test
    void findsOffsetsByTime() throws Exception {
        var topic = SHARED.name("times");
        node.create(topic, 1);
        write(topic, Map.of());
        var partition = new TopicPartition(topic, 0);
        try (var consumer = KafkaClients.consumer(node, Map.of())) {
            assertEquals(Map.of(partition, 0L), consumer.beginningOffsets(List.of(partition)));
            assertEquals(Map.of(partition, (long) COUNT), consumer.endOffsets(List.of(partition)));
            var found = consumer.offsetsForTimes(Map.of(partition, TIME + 7)).get(partition);
            assertEquals(7, Objects.requireNonNull(found).offset());
            assertEquals(TIME + 7, found.timestamp());
            assertEquals(
                    null,
                    consumer.offsetsForTimes(Map.of(partition, TIME + COUNT)).get(partition));
        }
    }

    @Test
    void findsTheRecordWithTheLatestTime() throws Exception {
        var topic = SHARED.name("unordered");
        node.create(topic, 1);
        try (var producer = KafkaClients.producer(node, Map.of());
                var admin = Admins.of(node)) {
            for (var time : List.of(TIME, TIME + 9, TIME + 3)) {
                producer.send(new ProducerRecord<>(topic, 0, time, "key", "value"))
                        .get();
            }
            var partition = new TopicPartition(topic, 0);
            var found = admin.listOffsets(Map.of(partition, OffsetSpec.maxTimestamp()))
                    .partitionResult(partition)
                    .get();
            assertEquals(1, found.offset());
            assertEquals(TIME + 9, found.timestamp());
        }
    }

    /// All that there is lies on this broker.
    @Test
    void findsNothingInTieredStorage() throws Exception {
        var topic = SHARED.name("local");
        node.create(topic, 1);
        try (var producer = KafkaClients.producer(node, Map.of());
                var admin = Admins.of(node)) {
            producer.send(new ProducerRecord<>(topic, "value")).get();
            var partition = new TopicPartition(topic, 0);
            for (var place : List.of(OffsetSpec.latestTiered(), OffsetSpec.earliestPendingUpload())) {
                var found = admin.listOffsets(Map.of(partition, place)).partitionResult(partition);
                assertEquals(-1, found.get().offset());
            }
            var earliest = admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()));
            assertEquals(0, earliest.partitionResult(partition).get().offset());
        }
    }

    @Test
    void wakesReadersWhoWait() throws Exception {
        var topic = SHARED.name("waited-for");
        node.create(topic, 1);
        try (var consumer = KafkaClients.consumer(node, Map.of("fetch.max.wait.ms", 20_000, "fetch.min.bytes", 1));
                var producer = KafkaClients.producer(node, Map.of())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            for (var number = 0; number < 20; number++) {
                var _ = producer.send(Seen.of(number).forKafka(topic));
                assertEquals(
                        Seen.of(number), Seen.of(KafkaClients.poll(consumer, 1).getFirst()));
            }
        }
    }
}
