package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Batches that are refused, mended, or sent twice.
class ProduceEdgesTest {
    private static final int VERSION = 12;
    /// This time is recent, because retention would delete older records while a test runs.
    private static final long TIME = System.currentTimeMillis() - 3_600_000;

    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

    private static PartitionProduceResponse produce(Wire client, String topic, MemoryRecords records)
            throws IOException {
        var answer = (ProduceResponse) client.ask(ApiKeys.PRODUCE, VERSION, Samples.produce(topic, -1, records));
        return Samples.produced(answer);
    }

    private static Errors error(PartitionProduceResponse response) {
        return Errors.forCode(response.errorCode());
    }

    @Test
    void saysWhichRecordsAreWrong() throws IOException {
        node.create(SHARED.name("compacted"), 1, Map.of("cleanup.policy", "compact"));
        var records = MemoryRecords.withRecords(
                Compression.NONE,
                new SimpleRecord(TIME, "key".getBytes(UTF_8), "value".getBytes(UTF_8)),
                new SimpleRecord(TIME, null, "value".getBytes(UTF_8)),
                new SimpleRecord(TIME, "key".getBytes(UTF_8), null),
                new SimpleRecord(TIME, null, "value".getBytes(UTF_8)));
        try (var client = Wire.to(node)) {
            var response = produce(client, SHARED.name("compacted"), records);
            assertEquals(Errors.INVALID_RECORD, error(response));
            assertEquals(
                    List.of(1, 3),
                    response.recordErrors().stream()
                            .map(BatchIndexAndErrorMessage::batchIndex)
                            .toList());
            assertTrue(response.errorMessage().contains("key"), response.errorMessage());
        }
    }

    /// Sarama did not fill in the latest time before 2025, and Kafka never reads it.
    @Test
    void correctsTheLatestTimeOfABatch() throws IOException {
        node.create(SHARED.name("untimed"), 1);
        var records = MemoryRecords.withRecords(
                Compression.NONE,
                new SimpleRecord(TIME, "a".getBytes(UTF_8)),
                new SimpleRecord(TIME + 5, "b".getBytes(UTF_8)));
        RecordBatch.stampMaxTimestamp(records.buffer(), 0, -1);
        assertEquals(-1, records.buffer().getLong(BatchFormat.MAX_TIMESTAMP_AT));
        try (var client = Wire.to(node)) {
            assertEquals(Errors.NONE, error(produce(client, SHARED.name("untimed"), records)));
        }
        var read = KafkaClients.read(node, SHARED.name("untimed"), 2);
        assertEquals(
                List.of(TIME, TIME + 5),
                read.stream().map(record -> record.timestamp()).toList());
    }

    @Test
    void takesOneBatchAPartition() throws IOException {
        node.create(SHARED.name("single"), 1);
        var batch = Samples.records("value").buffer();
        var two = ByteBuffer.allocate(2 * batch.remaining())
                .put(batch.duplicate())
                .put(batch.duplicate());
        var damaged = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate());
        damaged.put(damaged.position() - 1, (byte) 7);
        try (var client = Wire.to(node)) {
            assertEquals(
                    Errors.INVALID_RECORD,
                    error(produce(client, SHARED.name("single"), MemoryRecords.readableRecords(two.flip()))));
            assertEquals(Errors.INVALID_RECORD, error(produce(client, SHARED.name("single"), MemoryRecords.EMPTY)));
            assertEquals(
                    Errors.CORRUPT_MESSAGE,
                    error(produce(client, SHARED.name("single"), MemoryRecords.readableRecords(damaged.flip()))));
            assertEquals(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    error(produce(client, SHARED.name("none"), Samples.records("value"))));
            assertEquals(
                    0,
                    produce(client, SHARED.name("single"), Samples.records("value"))
                            .baseOffset());
        }
    }

    /// Kafka's own classes would need many minutes for these lists, so the test builds and reads them by their schemas.
    @Test
    void answersEachMentionOfATopicInOrder() throws IOException {
        var request =
                new Struct(ProduceRequestData.SCHEMAS[3]).set("acks", (short) 1).set("timeout_ms", 10_000);
        var topics = new Object[20_000];
        for (int i = 0; i < topics.length; i++) {
            var topic = request.instance("topic_data").set("name", SHARED.name("absent"));
            var partition = topic.instance("partition_data").set("index", i);
            topics[i] = topic.set("partition_data", new Object[] {partition});
        }
        request.set("topic_data", topics);
        try (var client = Wire.to(node)) {
            var header = client.header(ApiKeys.PRODUCE, 3);
            var bytes = ByteBuffer.allocate(header.size() + request.sizeOf())
                    .put(MessageUtil.toByteBufferAccessor(header.data(), header.headerVersion())
                            .buffer());
            request.writeTo(bytes);
            client.send(Wire.framed(bytes.flip()));
            var answers = ProduceResponseData.SCHEMAS[3]
                    .read(client.readFrame().position(Integer.BYTES))
                    .getArray("responses");
            assertEquals(topics.length, answers.length);
            for (int i = 0; i < answers.length; i++) {
                var partition = (Struct) ((Struct) answers[i]).getArray("partition_responses")[0];
                assertEquals(i, partition.get("index"));
                assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION.code(), partition.get("error_code"));
            }
        }
    }

    @Test
    void appendsForWhoGivesNoTime() throws IOException {
        node.create(SHARED.name("hurried"), 1);
        try (var client = Wire.to(node)) {
            for (var acks : List.of(-1, 1)) {
                var request = Samples.produce(SHARED.name("hurried"), acks, Samples.records("value"))
                        .setTimeoutMs(0);
                var answer = (ProduceResponse) client.ask(ApiKeys.PRODUCE, VERSION, request);
                assertEquals(Map.of(Errors.NONE, 1), answer.errorCounts());
            }
        }
    }

    @Test
    void answersARepeatedBatchWithItsFirstOffset() throws IOException {
        node.create(SHARED.name("repeated"), 1);
        try (var client = Wire.to(node)) {
            var init = (InitProducerIdResponse)
                    client.ask(ApiKeys.INIT_PRODUCER_ID, 4, new InitProducerIdRequestData().setTransactionalId(null));
            var id = init.data().producerId();
            assertEquals(
                    0, produce(client, SHARED.name("repeated"), batch(id, 0)).baseOffset());
            assertEquals(
                    1, produce(client, SHARED.name("repeated"), batch(id, 1)).baseOffset());
            assertEquals(
                    0, produce(client, SHARED.name("repeated"), batch(id, 0)).baseOffset());
            // Kafka goes by the numbers alone, and loses this record.
            var other = MemoryRecords.withIdempotentRecords(
                    Compression.NONE, id, (short) 0, 1, new SimpleRecord("other".getBytes(UTF_8)));
            assertEquals(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, error(produce(client, SHARED.name("repeated"), other)));
            assertEquals(
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, error(produce(client, SHARED.name("repeated"), batch(id, 3))));
        }
    }

    private static MemoryRecords batch(long producerId, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) 0, sequence, new SimpleRecord("value".getBytes(UTF_8)));
    }

    @Test
    void aProducerGoesOnInATopicThatWasCreatedAgain() throws Exception {
        node.create(SHARED.name("forgetful"), 1);
        try (var producer = KafkaClients.producer(node, Map.of())) {
            for (var i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>(SHARED.name("forgetful"), "before " + i))
                        .get();
            }
            node.client().admin().deleteTopic(SHARED.name("forgetful"));
            node.create(SHARED.name("forgetful"), 1);
            producer.send(new ProducerRecord<>(SHARED.name("forgetful"), "after"))
                    .get();
        }
        assertEquals(
                "after",
                KafkaClients.read(node, SHARED.name("forgetful"), 1).getFirst().value());
    }

    /// Nothing else would tell a client that wants no answers to look for another leader.
    @Test
    void disconnectsWhoWantsNoAnswerAndFails() throws IOException {
        node.create(SHARED.name("unanswered"), 1);
        try (var client = Wire.to(node)) {
            client.send(
                    ApiKeys.PRODUCE, VERSION, Samples.produce(SHARED.name("unanswered"), 0, Samples.records("value")));
            client.ask(ApiKeys.API_VERSIONS, 0, Samples.request(ApiKeys.API_VERSIONS, 0));
            client.send(ApiKeys.PRODUCE, VERSION, Samples.produce(SHARED.name("none"), 0, Samples.records("value")));
            assertTrue(client.isClosed());
        }
        assertEquals(
                "value",
                KafkaClients.read(node, SHARED.name("unanswered"), 1).getFirst().value());
    }

    @Test
    void theTransactionalIdOfARequestAppliesOnlyToTransactionalBatches() throws IOException {
        node.create(SHARED.name("plain"), 1);
        try (var client = Wire.to(node)) {
            for (var acks : List.of(1, -1)) {
                var request = Samples.produce(SHARED.name("plain"), acks, Samples.records("value"))
                        .setTransactionalId(SHARED.name("unused"));
                assertEquals(
                        Map.of(Errors.NONE, 1),
                        client.ask(ApiKeys.PRODUCE, VERSION, request).errorCounts());
            }
            assertEquals(2, Samples.fetched(client, SHARED.name("plain")).lastStableOffset());
        }
    }

    @Test
    void aTransactionMustWaitForItsAnswers() throws IOException {
        var name = SHARED.name("awaited");
        node.create(name, 1);
        try (var client = Wire.to(node);
                var other = Wire.to(node)) {
            var init = new InitProducerIdRequestData().setTransactionalId(name).setTransactionTimeoutMs(60_000);
            var lookup = new FindCoordinatorRequestData()
                    .setKeyType(CoordinatorType.TRANSACTION.id())
                    .setKey(name);
            await(() -> client.ask(ApiKeys.FIND_COORDINATOR, 3, lookup)
                            .errorCounts()
                            .containsKey(Errors.NONE)
                    && client.ask(ApiKeys.INIT_PRODUCER_ID, 4, init)
                            .errorCounts()
                            .containsKey(Errors.NONE));
            var producer = ((InitProducerIdResponse) client.ask(ApiKeys.INIT_PRODUCER_ID, 4, init)).data();
            var records = MemoryRecords.withTransactionalRecords(
                    Compression.NONE,
                    producer.producerId(),
                    producer.producerEpoch(),
                    0,
                    new SimpleRecord(new byte[1]));
            client.send(
                    ApiKeys.PRODUCE, VERSION, Samples.produce(name, 0, records).setTransactionalId(name));
            assertTrue(client.isClosed());
            assertEquals(0, Samples.fetched(other, name).highWatermark());

            var answer = other.ask(
                    ApiKeys.PRODUCE, VERSION, Samples.produce(name, 1, records).setTransactionalId(name));
            assertEquals(Map.of(Errors.NONE, 1), answer.errorCounts());
            assertEquals(1, Samples.fetched(other, name).highWatermark());
        }
    }

    @Test
    void refusesRecordsOfNoOpenTransaction() throws IOException {
        node.create(SHARED.name("untouched"), 1);
        var records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 7L, (short) 0, 0, new SimpleRecord("value".getBytes(UTF_8)));
        try (var client = Wire.to(node)) {
            assertEquals(Errors.INVALID_TXN_STATE, error(produce(client, SHARED.name("untouched"), records)));
            var request = Samples.produce(SHARED.name("untouched"), -1, records)
                    .setTransactionalId(SHARED.name("never begun"));
            var answer = (ProduceResponse) client.ask(ApiKeys.PRODUCE, VERSION, request);
            assertEquals(Set.of(Errors.INVALID_TXN_STATE), answer.errorCounts().keySet());
            var weak = (ProduceResponse) client.ask(ApiKeys.PRODUCE, VERSION, request.setAcks((short) 1));
            assertEquals(Set.of(Errors.INVALID_TXN_STATE), weak.errorCounts().keySet());
            assertEquals(0, Samples.fetched(client, SHARED.name("untouched")).highWatermark());
        }
    }
}
