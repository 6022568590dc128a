package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.fixture.Await;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The leader gives the batches of Kafka's producers the topic's `compression.type`.
class TopicCompressionTest {
    private static final int VERSION = 12;
    /// This time is recent, because retention would delete older records while a test runs.
    private static final long TIME = System.currentTimeMillis() - 3_600_000;

    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

    private String topic(String name, String type) {
        node.create(SHARED.name(name), 1, Map.of("compression.type", type));
        return SHARED.name(name);
    }

    /// The records span several blocks of each codec.
    private static SimpleRecord[] sample() {
        return IntStream.range(0, 2_000)
                .mapToObj(number -> new SimpleRecord(
                        TIME + number % 7,
                        ("key-" + number % 50).getBytes(UTF_8),
                        number % 100 == 0 ? null : ("order " + number * number + " was paid").getBytes(UTF_8),
                        new Header[] {new RecordHeader("trace", new byte[] {(byte) number})}))
                .toArray(SimpleRecord[]::new);
    }

    private static PartitionProduceResponse produce(Wire client, String topic, MemoryRecords records)
            throws IOException {
        return Samples.produced(client.ask(ApiKeys.PRODUCE, VERSION, Samples.produce(topic, -1, records)));
    }

    private static List<RecordBatch> stored(Wire client, String topic) throws IOException {
        var batches = new ArrayList<RecordBatch>();
        ((Records) Samples.fetched(client, topic).records()).batches().forEach(batches::add);
        batches.forEach(RecordBatch::ensureValid);
        return batches;
    }

    private static List<CompressionType> compressions(List<RecordBatch> batches) {
        return batches.stream().map(RecordBatch::compressionType).toList();
    }

    @Test
    void aClusterCanKeepBatchesAsSent(@TempDir Path folder) throws Exception {
        try (var own = KafkaSetup.in(folder).start();
                var client = Wire.to(own)) {
            own.create("packed", 1, Map.of("compression.type", "lz4"));
            for (var enable : List.of("false", "true")) {
                own.client().settings().set(Map.of("kafka.recompression.enable", enable));
                produce(client, "packed", MemoryRecords.withRecords(Compression.NONE, sample()));
            }
            assertEquals(List.of(CompressionType.NONE, CompressionType.LZ4), compressions(stored(client, "packed")));
        }
    }

    @ParameterizedTest
    @CsvSource({"uncompressed,NONE", "gzip,GZIP", "snappy,SNAPPY", "lz4,LZ4", "zstd,ZSTD"})
    void batchesOfEachCodecKeepTheirOrderAndTheirRecords(String type, CompressionType expected) throws IOException {
        var topic = topic(type, type);
        try (var client = Wire.to(node)) {
            var requests = new ArrayList<RequestHeader>();
            for (var sent : CompressionType.values()) {
                var records = MemoryRecords.withRecords(Compression.of(sent).build(), sample());
                requests.add(client.send(ApiKeys.PRODUCE, VERSION, Samples.produce(topic, -1, records)));
            }
            for (int i = 0; i < requests.size(); i++) {
                assertEquals(
                        2_000L * i,
                        Samples.produced(client.read(requests.get(i))).baseOffset());
            }
            var batches = stored(client, topic);
            assertEquals(Collections.nCopies(requests.size(), expected), compressions(batches));
            for (var batch : batches) {
                var records = new ArrayList<SimpleRecord>();
                batch.forEach(record -> records.add(new SimpleRecord(record)));
                assertEquals(List.of(sample()), records);
                assertEquals(TIME + 6, batch.maxTimestamp());
            }
        }
    }

    /// The producer sends more requests than a connection has in flight, and leaves before they are converted.
    @Test
    void batchesWithoutAcksOutliveTheirConnectionAndGetTheTimeOfTheirAppend() throws IOException {
        var topic = SHARED.name("unanswered");
        node.create(topic, 1, Map.of("compression.type", "gzip", "message.timestamp.type", "LogAppendTime"));
        var values = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
        try (var client = Wire.to(node)) {
            for (var value : values) {
                var sent = value.endsWith("0") ? Compression.gzip().build() : Compression.NONE;
                var records = MemoryRecords.withRecords(sent, new SimpleRecord(TIME, value.getBytes(UTF_8)));
                var _ = client.send(ApiKeys.PRODUCE, VERSION, Samples.produce(topic, 0, records));
            }
        }
        Await.await("all batches are stored", () -> node.values(topic, 0).size() == values.size());
        assertEquals(values, node.values(topic, 0));
        try (var client = Wire.to(node)) {
            for (var batch : stored(client, topic)) {
                assertEquals(CompressionType.GZIP, batch.compressionType());
                assertTrue(batch.iterator().next().timestamp() > TIME);
            }
        }
    }

    @Test
    void aDamagedBatchGetsNoNewChecksum() throws IOException {
        var records = MemoryRecords.withRecords(Compression.NONE, sample());
        records.buffer().put(records.sizeInBytes() - 1, (byte) 0);
        try (var client = Wire.to(node)) {
            var answer = produce(client, topic("damaged", "zstd"), records);
            assertEquals(Errors.CORRUPT_MESSAGE.code(), answer.errorCode());
        }
    }

    @Test
    void aRetryIsRecognisedAfterTheTopicHasChangedItsCompression() throws IOException {
        var topic = topic("retried", "zstd");
        try (var client = Wire.to(node)) {
            var asked = new InitProducerIdRequestData().setTransactionalId(null);
            var id = ((InitProducerIdResponse) client.ask(ApiKeys.INIT_PRODUCER_ID, 4, asked))
                    .data()
                    .producerId();
            var records = MemoryRecords.withIdempotentRecords(Compression.NONE, id, (short) 0, 0, sample());
            for (var type : List.of("zstd", "zstd", "gzip", "producer")) {
                node.client().admin().alterTopic(topic, Map.of("compression.type", type), Set.of());
                assertEquals(0, produce(client, topic, records).baseOffset(), type);
            }
            assertEquals(List.of(CompressionType.ZSTD), compressions(stored(client, topic)));
            var other = MemoryRecords.withIdempotentRecords(
                    Compression.NONE, id, (short) 0, 0, new SimpleRecord(TIME, new byte[1]));
            assertEquals(
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code(),
                    produce(client, topic, other).errorCode());
        }
    }

    @Test
    void transactionsCommitAndAbortAndPlainReadersSeeTheRecords() throws Exception {
        var topic = topic("transactional", "lz4");
        try (var producer = KafkaClients.producer(node, Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "committed")).get();
            producer.commitTransaction();
        }
        try (var consumer = KafkaClients.consumer(node, Map.of("isolation.level", "read_committed"));
                var client = Wire.to(node)) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            var read = KafkaClients.poll(consumer, 1);
            assertEquals(
                    List.of("committed"),
                    read.stream().map(ConsumerRecord::value).toList());
            assertEquals(CompressionType.LZ4, stored(client, topic).getFirst().compressionType());
        }
        assertTrue(node.values(topic, 0).contains("committed"));
    }

    @ParameterizedTest
    @CsvSource({"gzip,1,9", "lz4,9,12", "zstd,-5,22"})
    void aHigherLevelMakesSmallerBatches(String type, String low, String high) throws Exception {
        var sizes = new ArrayList<Integer>();
        try (var admin = Admins.of(node);
                var client = Wire.to(node)) {
            for (var level : List.of(low, high)) {
                var topic = SHARED.name(type + level);
                var configs = Map.of("compression.type", type, "compression." + type + ".level", level);
                Admins.create(admin, new NewTopic(topic, 1, (short) 1).configs(configs));
                assertEquals(
                        0,
                        produce(client, topic, MemoryRecords.withRecords(Compression.NONE, sample()))
                                .baseOffset());
                sizes.add(stored(client, topic).getFirst().sizeInBytes());
            }
        }
        assertTrue(sizes.getLast() < sizes.getFirst(), sizes::toString);
    }
}
