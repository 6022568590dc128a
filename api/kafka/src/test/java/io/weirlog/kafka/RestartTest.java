package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that stops while clients are connected, and comes back.
class RestartTest {
    private static final String TOPIC = "kept";

    @Test
    void clientsGoOn(@TempDir Path folder) throws Exception {
        var node = KafkaSetup.in(folder).start();
        var again = KafkaSetup.in(folder)
                .with(NodeKeys.KAFKA_PORT, Integer.toString(KafkaSide.of(node).port()));
        node.create(TOPIC, 1);
        try (var producer = KafkaClients.producer(node, Map.of());
                var consumer = KafkaClients.consumer(node, Map.of("fetch.max.wait.ms", 20_000))) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            producer.send(new ProducerRecord<>(TOPIC, "first")).get();
            assertEquals("first", KafkaClients.poll(consumer, 1).getFirst().value());
            consumer.poll(Duration.ofMillis(1)); // It waits for more.
            // The node must stop before the reader's wait ends.
            CompletableFuture.runAsync(node::close, Thread.ofPlatform()::start).get(15, TimeUnit.SECONDS);
            node = again.start();
            assertEquals(
                    1,
                    producer.send(new ProducerRecord<>(TOPIC, "second")).get().offset());
            assertEquals("second", KafkaClients.poll(consumer, 1).getFirst().value());
            fencesWhoKnowsTheFormerLeader(node);
            listsOffsetsWithTheEpochsOfTheirRecords(node);
        } finally {
            node.close();
        }
    }

    private static void fencesWhoKnowsTheFormerLeader(TestNode node) throws Exception {
        var request = Samples.fetch(TOPIC, 0);
        request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(0);
        try (var client = Wire.to(node)) {
            var partition = Samples.fetched(client, 12, request);
            assertEquals(Errors.FENCED_LEADER_EPOCH.code(), partition.errorCode());
        }
    }

    /// Tools commit the offset together with this epoch.
    private static void listsOffsetsWithTheEpochsOfTheirRecords(TestNode node) throws Exception {
        assertEquals(0, listedEpoch(node, ListOffsetsRequest.EARLIEST_TIMESTAMP), "earliest");
        assertEquals(0, listedEpoch(node, 1), "by time");
        var present = listedEpoch(node, ListOffsetsRequest.LATEST_TIMESTAMP);
        assertTrue(present > 0);
        assertEquals(present, listedEpoch(node, ListOffsetsRequest.MAX_TIMESTAMP), "the second record");
    }

    private static int listedEpoch(TestNode node, long timestamp) throws Exception {
        return Samples.listed(node, TOPIC, timestamp).leaderEpoch();
    }
}
