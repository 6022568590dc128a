package io.weirlog.simulation.cluster;

import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogException;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.restore.RestoreScene;
import io.weirlog.server.restore.StoreScene;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@VirtualTime
class RestoredReplicasTest {
    private static final Map<String, Map<String, String>> TOPICS =
            Map.of("tiered", RestoreScene.TIERED, "compacted", RestoreScene.COMPACTED);

    @Test
    void aTopicRestoredOnOneNodeGrowsBack() throws Exception {
        var store = new FaultyStore();
        var scene = new StoreScene(() -> store);
        String backup;
        try (var old = new VirtualCluster(3, 1)
                .withArchive(store)
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "200")
                .startAll()) {
            backup = scene.backupName(old.node(1).client());
            old.node(1).createTopic("t", 1, Map.of());
            scene.archive(old.node(1), "t", 10);
        }
        try (var next = new VirtualCluster(3, 1).withArchive(store)) {
            next.start(1);
            var node = next.node(1);
            scene.backupOf(node.client());
            var report = restore(node.client(), RestoreOptions.cluster(backup));
            assertEquals(1, report.topics().getFirst().getReplicationFactor());

            next.start(2, 3);

            node.awaitInSync("t", 3);
            assertEquals(10, records(node.client(), "t").size());
        }
    }

    @Test
    void aBackupOfAHigherLevelWaitsForTheRaise() throws Exception {
        var store = new FaultyStore();
        var scene = new StoreScene(() -> store);
        String backup;
        try (var old = new VirtualCluster(1, 1)
                .withArchive(store)
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "200")
                .startAll()) {
            backup = scene.backupName(old.node(1).client());
            old.node(1).createTopic("t", 1, Map.of());
            scene.archive(old.node(1), "t", 10);
        }
        try (var next =
                new VirtualCluster(1, 1).withFeatureLevel(6).withArchive(store).startAll()) {
            var client = next.node(1).client();
            scene.backupOf(client);

            var refusal = assertThrows(WeirlogException.class, () -> restore(client, RestoreOptions.cluster(backup)));
            assertTrue(refusal.getMessage().contains("this backup needs feature level 7"), refusal::toString);
            assertEquals(List.of(), client.admin().listTopics());

            client.admin().upgradeCluster(OptionalInt.empty(), false);
            restore(client, RestoreOptions.cluster(backup));
            assertEquals(10, records(client, "t").size());
        }
    }

    @Test
    void aTopicRestoredDuringARestartGetsAllItsReplicas() throws Exception {
        var store = new FaultyStore();
        var scene = new StoreScene(() -> store);
        try (var cluster = new VirtualCluster(3, 1)
                .withArchive(store)
                .with(NodeSetup.ARCHIVES_NEW_TOPICS, "false")
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "200")
                .startAll()) {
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
                node.awaitInSync(topic, 3);
                assertEquals(10, records(node.client(), topic).size());
            }
        }
    }
}
