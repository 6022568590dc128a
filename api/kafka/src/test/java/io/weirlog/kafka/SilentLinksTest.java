package io.weirlog.kafka;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestLinks;
import io.weirlog.v1.DescribeClusterRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Links between nodes fall silent, and Kafka's clients learn of it without a timeout of their own.
@Tag("slow")
@Timeout(240)
class SilentLinksTest {
    private TestCluster cluster;
    private TestLinks links;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        cluster = new TestCluster(folder, 3, 3, KafkaSetup::in);
        links = new TestLinks(cluster, 3);
        cluster.startAll();
    }

    @AfterEach
    void stop() throws IOException {
        links.heal();
        cluster.close();
        links.close();
    }

    /// The consumer reads nothing from the failed broker, so only the other one can make it refresh its metadata.
    @Test
    void aConsumerLearnsOfAFailedBrokerFromAnother() {
        int active = activeController(1);
        int failing = active % 3 + 1;
        int third = failing % 3 + 1;
        var node = cluster.node(third);
        node.createOn("read", third);
        node.createOn("moved", failing, third);
        node.append("read", 0, "a");
        node.append("moved", 0, "b");
        try (var consumer = KafkaClients.consumer(node, Map.of())) {
            consumer.assign(List.of(new TopicPartition("read", 0), new TopicPartition("moved", 0)));
            KafkaClients.poll(consumer, 2);
            consumer.pause(List.of(new TopicPartition("moved", 0)));
            assertEquals(
                    failing, consumer.partitionsFor("moved").getFirst().leader().id());

            await(() -> {
                // A busy machine may elect another controller meanwhile.
                links.cutFromController(failing, activeController(third));
                consumer.poll(Duration.ofMillis(50));
                var leader = consumer.partitionsFor("moved").getFirst().leader();
                return leader != null && leader.id() == third;
            });
        }
    }

    @Test
    void aBrokerThatIsCutOffClosesIdleConnections() throws IOException {
        try (var wire = Wire.to(cluster.node(1))) {
            links.cutAll();

            assertTrue(wire.isClosed());
        }
    }

    private int activeController(int asked) {
        var found = new int[1];
        await(() -> {
            found[0] = cluster.node(asked)
                    .cluster()
                    .describeCluster(DescribeClusterRequest.getDefaultInstance())
                    .getActiveControllerId();
            return found[0] != 0;
        });
        return found[0];
    }
}
