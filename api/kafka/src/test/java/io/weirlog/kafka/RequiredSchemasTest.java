package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.SchemaDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kafka's producers at a topic that demands schemas.
@Timeout(120)
class RequiredSchemasTest {
    private static final int VERSION = 12;

    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node(
            "kafka with schemas", folder -> KafkaSetup.in(folder).withSchemas().start());

    private final TestNode node = SHARED.get();

    private String topic(String name) {
        var configs = Map.of("key.schema.required", "true", "value.schema.required", "true", "compression.type", "lz4");
        node.create(SHARED.name(name), 1, configs);
        return SHARED.name(name);
    }

    /// Returns a key or a value with the schema's id. An id below 128 is text.
    private String register(String subject, String type) {
        var schema = SchemaDefinition.newBuilder().setText('"' + type + '"').build();
        return "\0\0\0\0"
                + (char) node.client().schemas().register(subject, schema).getId();
    }

    private static SimpleRecord record(String key, String value) {
        return new SimpleRecord(1, key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    @Test
    void batchesOfEachCodecNameTheirWrongRecords() throws IOException {
        var topic = topic("codecs");
        var key = register(topic + "-key", "int");
        var value = register(topic + "-value", "long");
        try (var client = Wire.to(node)) {
            for (var codec : CompressionType.values()) {
                var records = MemoryRecords.withRecords(
                        Compression.of(codec).build(),
                        record(key, value),
                        record(key, key),
                        record(key, value),
                        record(value, value));
                var answer =
                        Samples.produced(client.ask(ApiKeys.PRODUCE, VERSION, Samples.produce(topic, -1, records)));
                assertEquals(Errors.INVALID_RECORD.code(), answer.errorCode(), answer::toString);
                assertEquals(
                        List.of(1, 3),
                        answer.recordErrors().stream()
                                .map(BatchIndexAndErrorMessage::batchIndex)
                                .toList());
                assertTrue(answer.errorMessage().contains(topic + "-value"), answer::errorMessage);
            }
        }
    }

    /// The tombstones need no answer of the registry, and would overtake the batches that do.
    @Test
    void batchesKeepTheirOrderWhileTheRegistryIsAsked() throws IOException {
        var topic = topic("order");
        var known = record(register(topic + "-key", "int"), register(topic + "-value", "long"));
        var tombstone = new SimpleRecord(1, "any key".getBytes(UTF_8), null);
        try (var client = Wire.to(node)) {
            var requests = new ArrayList<RequestHeader>();
            for (int i = 0; i < 20; i++) {
                var records = MemoryRecords.withRecords(Compression.NONE, i % 2 == 0 ? known : tombstone);
                requests.add(client.send(ApiKeys.PRODUCE, VERSION, Samples.produce(topic, -1, records)));
            }
            for (int i = 0; i < requests.size(); i++) {
                assertEquals(i, Samples.produced(client.read(requests.get(i))).baseOffset());
            }
        }
    }

    @Test
    void aTransactionalProducerGoesOnAfterARefusal() throws Exception {
        var topic = topic("transactions");
        var value = register(topic + "-value", "long");
        try (var producer = KafkaClients.producer(node, Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            var failure = assertThrows(
                    ExecutionException.class,
                    () -> producer.send(new ProducerRecord<>(topic, "\0\0\0\0\177"))
                            .get());
            assertInstanceOf(InvalidRecordException.class, failure.getCause());
            producer.abortTransaction();
            producer.beginTransaction();
            var sent = producer.send(new ProducerRecord<>(topic, value));
            producer.commitTransaction();
            assertEquals(List.of(value), node.values(topic, 0));
            assertTrue(sent.get().hasOffset());
        }
    }
}
