package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.TrashRestore;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's producers end transactions whose topic is in the trash.
@Timeout(120)
class TrashedTransactionsTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

    @Test
    void aCommitAfterTheDeletionComesBack() {
        var topic = SHARED.name("rising");
        node.create(topic, 1);
        try (var producer = KafkaClients.transactional(node, topic)) {
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(topic, "committed"));
            producer.flush();
            node.client().admin().deleteTopic(topic);
            producer.commitTransaction();
        }

        assertEquals(List.of("committed"), restore(topic));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transactionsOfOneEpochKeepTheirOutcomes(boolean commitsLast) throws IOException {
        var topic = SHARED.name("kept-" + commitsLast);
        node.create(topic, 1);
        try (var wire = Wire.to(node)) {
            var producer = TransactionSamples.begin(wire, topic);
            write(wire, topic, producer, 0, "first");
            end(wire, topic, producer, !commitsLast);
            write(wire, topic, producer, 1, "last");
            node.client().admin().deleteTopic(topic);
            end(wire, topic, producer, commitsLast);
        }

        assertEquals(List.of(commitsLast ? "last" : "first"), restore(topic));
    }

    private void write(Wire wire, String topic, InitProducerIdResponseData producer, int sequence, String value)
            throws IOException {
        await(() -> node.client().transactions().describe(topic).partitions().isEmpty());
        var add = new AddPartitionsToTxnRequestData()
                .setV3AndBelowTransactionalId(topic)
                .setV3AndBelowProducerId(producer.producerId())
                .setV3AndBelowProducerEpoch(producer.producerEpoch());
        add.v3AndBelowTopics().add(new AddPartitionsToTxnTopic().setName(topic).setPartitions(List.of(0)));
        succeed(wire, ApiKeys.ADD_PARTITIONS_TO_TXN, 3, add);
        var records = MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                producer.producerId(),
                producer.producerEpoch(),
                sequence,
                new SimpleRecord(System.currentTimeMillis(), value.getBytes(UTF_8)));
        succeed(wire, ApiKeys.PRODUCE, 9, Samples.produce(topic, -1, records).setTransactionalId(topic));
    }

    private static void end(Wire wire, String id, InitProducerIdResponseData producer, boolean commits)
            throws IOException {
        var end = TransactionSamples.ending(id, producer, commits);
        succeed(wire, ApiKeys.END_TXN, 3, end);
    }

    private static void succeed(Wire wire, ApiKeys key, int version, ApiMessage request) throws IOException {
        assertEquals(
                Set.of(Errors.NONE),
                wire.ask(key, version, request).errorCounts().keySet());
    }

    private List<String> restore(String topic) {
        var report = node.client().trash().restore(TrashRestore.of(topic), Duration.ofMinutes(1), _ -> {});
        assertEquals(List.of(), report.problems());
        return node.values(topic, 0);
    }
}
