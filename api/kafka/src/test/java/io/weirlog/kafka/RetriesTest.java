package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P1: each record of an idempotent producer is stored once.
@Tag("slow")
class RetriesTest {
    private static final String TOPIC = "once";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void batchesWhoseAnswersWereLostAreStoredOnceAcrossARestart(boolean upgrades) throws Exception {
        var ports = FreePorts.next(2);
        var setup = KafkaSetup.in(folder)
                .with(NodeKeys.KAFKA_ADVERTISED_PORT, ports.getFirst().toString())
                .with(NodeKeys.KAFKA_PORT, ports.getLast().toString());
        var answers = new ArrayList<Future<RecordMetadata>>();
        try (var proxy = new LossyProxy(loopback(ports.getFirst()), loopback(ports.getLast()))) {
            var before = setup.start();
            try (var producer = KafkaClients.producer(before, Map.of())) {
                try (before) {
                    before.create(TOPIC, 1);
                    producer.send(new ProducerRecord<>(TOPIC, "a")).get();
                    proxy.loseAnswers();
                    for (var value : List.of("b", "c", "d")) {
                        answers.add(producer.send(new ProducerRecord<>(TOPIC, value)));
                        await(() -> before.values(TOPIC, 0).contains(value));
                    }
                }
                proxy.cut();
                if (upgrades) {
                    leaveTheFilesOfAReleasedVersion();
                }
                try (var after = setup.start()) {
                    producer.flush();
                    assertEquals(List.of("a", "b", "c", "d"), after.values(TOPIC, 0));
                    for (var i = 0; i < answers.size(); i++) {
                        assertEquals(i + 1, answers.get(i).get().offset());
                    }
                }
            }
        }
    }

    /// Metadata that went back give out a producer id again.
    @Test
    void aProducerWithAUsedIdLosesNothing() throws Exception {
        try (var node = KafkaSetup.in(folder).start();
                var client = Wire.to(node)) {
            node.create(TOPIC, 1);
            var init = (InitProducerIdResponse)
                    client.ask(ApiKeys.INIT_PRODUCER_ID, 4, new InitProducerIdRequestData().setTransactionalId(null));
            var nextId = init.data().producerId() + 1;
            assertEquals(Errors.NONE, produce(node, nextId, 0));
            try (var producer = KafkaClients.producer(node, Map.of())) {
                producer.send(new ProducerRecord<>(TOPIC, "new")).get();
            }
            assertEquals(List.of("old", "new"), node.values(TOPIC, 0));
            assertEquals(Errors.INVALID_PRODUCER_EPOCH, produce(node, nextId, 1), "the producer had that id");
        }
    }

    /// A client that gets `OUT_OF_ORDER_SEQUENCE_NUMBER` sends the batch again under a new epoch.
    @Test
    void aBatchIsOutOfOrderOnlyIfItIsNoRetry() throws Exception {
        try (var node = KafkaSetup.in(folder).start();
                var admin = Admins.of(node)) {
            node.create(TOPIC, 1);
            assertEquals(Errors.NONE, produce(node, 7, 0));
            assertEquals(Errors.NONE, produce(node, 7, 1));
            admin.deleteRecords(Map.of(new TopicPartition(TOPIC, 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
        }
        leaveTheFilesOfAReleasedVersion();
        try (var node = KafkaSetup.in(folder).start()) {
            await(() -> produce(node, 8, 4) == Errors.NONE);
            assertEquals(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, produce(node, 8, 3));
            assertEquals(Errors.REQUEST_TIMED_OUT, produce(node, 7, 0));
        }
    }

    private void leaveTheFilesOfAReleasedVersion() throws IOException {
        try (var files = Files.find(folder, 9, (file, _) -> file.toString().endsWith(".earlier-batches"))) {
            for (var file : files.toList()) {
                Files.delete(file);
            }
        }
    }

    private static Errors produce(TestNode node, long producerId, int sequence) throws IOException {
        var records = MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) 0, sequence, new SimpleRecord("old".getBytes(UTF_8)));
        try (var client = Wire.to(node)) {
            var answer = client.ask(ApiKeys.PRODUCE, 12, Samples.produce(TOPIC, -1, records));
            return answer.errorCounts().keySet().iterator().next();
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
