package io.weirlog.server;

import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.fixture.Await;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Who restarts one broker after another goes on once `/readyz` says so: the replicas there are in sync again then.
@Timeout(120)
class CaughtUpReadinessTest {
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final int MISSED = 40;

    @TempDir
    private Path folder;

    @Test
    @Tag("slow")
    void aBrokerIsReadyOnceItsReplicasAreInSyncAgain() throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1).with(NodeKeys.HTTP_PORT, "0")) {
            cluster.start(1, 2);
            var _ = cluster.node(1).admin().createTopic(topicRequest(TOPIC, PARTITIONS, 2));
            cluster.stop(2);
            var value = "x".repeat(500_000);
            for (int i = 0; i < MISSED; i++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    cluster.node(1).append(TOPIC, partition, value);
                }
            }
            cluster.start(2);
            var readiness = HttpCalls.request(cluster.node(2).node, "/readyz");
            Await.await("node 2 is ready", () -> HttpCalls.send(readiness, "").statusCode() == 200);
            var topic = cluster.node(2).describe(TOPIC);
            for (var partition : topic.getPartitionsList()) {
                assertEquals(
                        List.of(1, 2),
                        partition.getInSyncReplicasList().stream().sorted().toList(),
                        partition::toString);
            }
        }
    }
}
