package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestLinks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Links between nodes fall silent, and Kafka's clients learn of it without a timeout of their own.
@Tag("slow")
@Timeout(240)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class SilentLinksTest {
    /// It is the only controller, so no election can change the outcome.
    private static final int CONTROLLER = 1;

    private static final int CUT = 2;

    private TestCluster cluster;
    private TestLinks links;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, 2, 1, KafkaSetup::in);
        links = new TestLinks(cluster, 2);
        cluster.startAll();
    }

    @AfterEach
    void stop() throws IOException {
        links.heal();
        cluster.close();
        links.close();
    }

    /// The consumer never connects to the failed broker, which would answer its refresh with stale metadata.
    @Test
    void aConsumerLearnsOfAFailedBrokerFromAnother() {
        var node = cluster.node(CONTROLLER);
        node.createOn("read", CONTROLLER);
        node.createOn("moved", CUT, CONTROLLER);
        node.append("read", 0, "a");
        var read = new TopicPartition("read", 0);
        var moved = new TopicPartition("moved", 0);
        try (var consumer = KafkaClients.consumer(node, Map.of("enable.metrics.push", false))) {
            consumer.assign(List.of(read, moved));
            consumer.seek(read, 0);
            consumer.seek(moved, 0);
            consumer.pause(List.of(moved));
            KafkaClients.poll(consumer, 1);
            assertEquals(CUT, leader(consumer, moved));

            links.cutAll();

            await(() -> {
                consumer.poll(Duration.ofMillis(50));
                return leader(consumer, moved) == CONTROLLER;
            });
        }
    }

    /// Returns the leader in the consumer's cache, without a request.
    private static int leader(Consumer<String, String> consumer, TopicPartition partition) {
        var leader = consumer.partitionsFor(partition.topic()).getFirst().leader();
        return leader == null ? -1 : leader.id();
    }

    @Test
    void aBrokerThatIsCutOffClosesIdleConnections() throws IOException {
        try (var wire = Wire.to(cluster.node(CUT))) {
            links.cutAll();

            assertTrue(wire.isClosed());
        }
    }
}
