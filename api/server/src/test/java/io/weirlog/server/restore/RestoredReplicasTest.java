package io.weirlog.server.restore;

import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.RestoreOptions;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(180)
class RestoredReplicasTest {
    private static final Map<String, Map<String, String>> TOPICS =
            Map.of("tiered", RestoreScene.TIERED, "compacted", RestoreScene.COMPACTED);

    @Test
    void aTopicRestoredDuringARestartGetsAllItsReplicas(@TempDir Path folder) throws Exception {
        var scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
        try (var cluster = new TestCluster(folder, 3, 1, path -> scene.archiving(NodeSetup.in(path))).startAll()) {
            var node = cluster.node(1);
            var admin = node.client().admin();
            scene.backupOf(node.client());
            TOPICS.forEach((topic, configs) -> node.createTopic(topic, 1, configs));
            for (var topic : TOPICS.keySet()) {
                scene.archive(node, topic, 10);
                admin.deleteTopic(topic);
            }

            cluster.stop(3);
            for (var topic : TOPICS.keySet()) {
                var report = restore(node.client(), RestoreOptions.deletedTopic(topic));
                assertEquals(List.of(), report.problems());
                assertEquals(3, report.topics().getFirst().getReplicationFactor());
            }

            cluster.start(3);
            for (var topic : TOPICS.keySet()) {
                await(() -> admin.describeTopic(topic)
                                .partitions()
                                .getFirst()
                                .inSyncReplicas()
                                .size()
                        == 3);
                assertEquals(10, records(node.client(), topic).size());
            }
        }
    }
}
