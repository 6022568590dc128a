package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SafeDefaultsTest {
    @Test
    void aTopicFromARestartGetsThreeReplicasAndHealthNamesWeakDefaults(@TempDir Path folder) {
        try (var cluster = new TestCluster(folder, 3, 1)
                .with(2, NodeKeys.CLIENT_ADVERTISED_HOST, "localhost")
                .with(2, ControllerKeys.BROKER_RACK, "west")
                .startAll()) {
            var node = cluster.node(1);
            var admin = node.client().admin();
            cluster.stop(3);
            node.createTopic("t", 3, Map.of());
            assertEquals(3, admin.listTopics().getFirst().replicationFactor());
            IntStream.range(0, 3).forEach(partition -> node.append("t", partition, "early"));

            cluster.start(3);
            await(() -> admin.describeTopic("t").partitions().stream()
                    .allMatch(one -> one.inSyncReplicas().size() == 3));
            var notices = admin.health().notices().toString();
            assertTrue(notices.matches(".*can mean one copy: t\\..*share a zone: 1(,| and) 3\\..*"), notices);
            assertTrue(notices.contains("cluster.defaults=safe"), notices);
            node.client().settings().set(Map.of("cluster.defaults", "compatible"));
            assertFalse(admin.health().notices().toString().contains("cluster.defaults"));
            admin.alterTopic("t", Map.of("min.insync.replicas", "2"), Set.of());
            assertFalse(admin.health().notices().toString().contains("one copy"));

            cluster.stop(2);
            node.client().admin().drainBroker(new BrokerId(1));
            await(() -> admin.checkStop(new BrokerId(1)).leadershipsToMove() == 0);
            IntStream.range(0, 3)
                    .forEach(partition -> await(() -> cluster.node(3)
                                    .fetch("t", partition, 0)
                                    .getRecords()
                                    .getRecordsCount()
                            == 1));
        }
    }
}
