package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TopicConfig;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SafeClusterTest {
    @Test
    void aClusterWithoutSettingsProtectsItsTopics(@TempDir Path folder) {
        try (var cluster = KafkaSetup.cluster(folder, 3).startAll()) {
            var node = cluster.node(1);
            node.createTopic("t", 1, Map.of());
            assertTrue(hasConfig(node, "min.insync.replicas", "2"));

            var notices = new ArrayList<String>();
            var settings = node.client().settings().withNotices(notices::add);
            settings.set(Map.of("topic.defaults.retention.ms", "30d"));
            settings.set(Map.of("topic.defaults.retention.ms", "30"));
            assertTrue(hasConfig(node, "retention.ms", "2592000000"));
            assertEquals(2, notices.size(), notices::toString);
            assertEquals("retention.ms becomes 2592000000 for these topics: t", notices.getFirst());
            assertTrue(notices.getLast().startsWith("these topics keep their former retention.ms: t. "));

            stoppedGroupsReadAnAddedPartition(node);

            node.awaitInSync("t", 3);
            cluster.stop(3);
            cluster.stop(2);
            node.awaitInSync("t", 1);
            await(() -> assertThrows(StatusRuntimeException.class, () -> node.appendToLeader("t", 0, "alone"))
                    .toString()
                    .contains("min.insync.replicas is 2"));
        }
    }

    @Test
    void aTopicGrowsUnlessKafkasClientHasChosenItsReplicas(@TempDir Path folder) throws Exception {
        try (var cluster = KafkaSetup.cluster(folder, 2)) {
            cluster.start(1);
            var node = cluster.node(1);
            try (var admin = Admins.of(node)) {
                Admins.create(admin, new NewTopic("chosen", 1, (short) 1));
                Admins.create(admin, new NewTopic("grown", Optional.of(1), Optional.empty()));
            }

            cluster.start(2);

            node.awaitInSync("grown", 2);
            assertEquals(1, node.describe("chosen").getPartitions(0).getReplicasCount());
        }
    }

    private static boolean hasConfig(TestNode node, String key, String value) {
        return node.client().admin().describeTopic("t").configs().contains(new TopicConfig(key, value, false));
    }

    private static void stoppedGroupsReadAnAddedPartition(TestNode node) {
        for (var group : List.of("kafka", "grpc")) {
            try (var consumer = KafkaClients.consumer(node, Map.of("group.id", group))) {
                consumer.commitSync(Map.of(new TopicPartition("t", 0), new OffsetAndMetadata(0)));
            }
        }
        node.client().admin().createPartitions("t", 2);
        try (var producer = node.client().producer()) {
            producer.send(ProducerRecord.of("t", "added").toPartition(1)).join();
        }

        try (var consumer = KafkaClients.consumer(node, Map.of("group.id", "kafka", "auto.offset.reset", "latest"))) {
            consumer.subscribe(List.of("t"));
            assertEquals("added", KafkaClients.poll(consumer, 1).getFirst().value());
        }
        try (var consumer = node.client()
                .groupConsumer(GroupOptions.builder("grpc")
                        .topic("t")
                        .start(StartAt.latest())
                        .build())) {
            await(() -> !consumer.poll(Duration.ofMillis(200)).isEmpty());
        }
    }
}
