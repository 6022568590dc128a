package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.server.restore.RestoreScene.write;
import static io.weirlog.server.restore.RivalScene.A_DAY;
import static io.weirlog.server.restore.RivalScene.BRIEFLY;
import static io.weirlog.server.restore.RivalScene.awaitAccepted;
import static io.weirlog.server.restore.RivalScene.awaitStopped;
import static io.weirlog.server.restore.RivalScene.health;
import static io.weirlog.server.restore.RivalScene.status;
import static io.weirlog.server.restore.RivalScene.topic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogClient;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.restore.StoreScene;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster shares its store with clusters that have restored from it.
@Tag("slow")
@VirtualTime
class RivalClustersTest {
    private final FaultyStore store = new FaultyStore();
    private final StoreScene scene = new StoreScene(() -> store);
    private final Map<String, VirtualCluster> clusters = new HashMap<>();

    /// The node of a cluster of one, which stops at the close.
    private record Running(VirtualCluster cluster) implements AutoCloseable {
        VirtualNode node() {
            return cluster.node(1);
        }

        WeirlogClient client() {
            return node().client();
        }

        @Override
        public void close() {
            cluster.stop(1);
        }
    }

    private VirtualCluster archiving(int nodes) {
        return new VirtualCluster(nodes, 1)
                .withArchive(store)
                .with(NodeSetup.ARCHIVES_NEW_TOPICS, "false")
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "200");
    }

    private Running start(String name, String keepMillis) {
        return new Running(clusters.computeIfAbsent(name, _ -> archiving(1))
                .with(ArchiveKeys.ARCHIVE_KEEP_MS, keepMillis)
                .startAll());
    }

    private String archiveTen(String... topics) throws IOException {
        try (var old = start("old", A_DAY)) {
            return scene.archiveTen(old.node(), topics);
        }
    }

    @Test
    void theOldClusterDestroysNothingBeforeOrAfterItsAdoption() throws Exception {
        var backup = archiveTen("x", "y");
        try (var next = start("next", BRIEFLY)) {
            assertEquals(
                    List.of(),
                    restore(next.client(), RestoreOptions.cluster(backup)).problems());
            try (var old = start("old", BRIEFLY)) {
                write(old.client(), "x", 0, 1);
                old.client().admin().deleteTopic("y");
                scene.awaitSweep(old.node());
            }
            new Backups(next.client()).adopt(backup, true);
            try (var old = start("old", BRIEFLY)) {
                awaitStopped(old.node(), "has adopted");
                old.client().admin().deleteTopic("x");
                await(() -> scene.keys(backup + "/checkpoints/", "").isEmpty());
                scene.awaitSweep(next.node());
                new Backups(old.client()).resume(false, TIMEOUT);
                scene.awaitSweep(old.node());
            }
            assertEquals(10, records(next.client(), "x").size());
            assertEquals(10, records(next.client(), "y").size());
        }
    }

    @Test
    void theMiddleClusterOfAChainDestroysNothingWhenItReturns() throws Exception {
        var first = archiveTen("x");
        String second;
        try (var middle = start("middle", A_DAY)) {
            second = scene.backupOf(middle.client()).name();
            restore(middle.client(), RestoreOptions.cluster(first));
            new Backups(middle.client()).adopt(first, true);
            scene.archive(middle.node(), "x", 5);
        }
        try (var last = start("last", BRIEFLY)) {
            restore(last.client(), RestoreOptions.cluster(second));
            try (var middle = start("middle", BRIEFLY)) {
                middle.client().admin().deleteTopic("x");
                scene.awaitSweep(middle.node());
            }
            new Backups(last.client()).adopt(second, true);
            scene.awaitSweep(last.node());
        }
        try (var last = start("last", A_DAY)) {
            assertEquals(15, records(last.client(), "x").size());
        }
    }

    @Test
    void anEarlyAdoptionNamesAllLossesAndLeavesTimeToRestoreThem() throws Exception {
        var backup = archiveTen("x", "y");
        try (var next = start("next", A_DAY)) {
            var client = next.client();
            restore(client, topic(backup, "x"));
            try (var old = start("old", A_DAY)) {
                write(old.client(), "x", 0, 20);
                scene.awaitBackup(old.client(), "x");
            }
            write(client, "x", 0, 30);
            scene.awaitBackup(client, "x");
            awaitAccepted(() -> new Backups(client).planAdoption(backup, false));
            var result = new Backups(client).adopt(backup, false);

            assertEquals(List.of("y"), result.getLostTopicsList());
            assertTrue(result.getWarnings(0).contains("20 records of topic x"), result::toString);
            scene.awaitBackup(client);
            assertEquals(List.of(), restore(client, topic(backup, "y")).problems());
            assertEquals(10, records(client, "y").size());
        }
    }

    @Test
    void theMarkOfARehearsalIsReleasedByName() throws Exception {
        var backup = archiveTen("x");
        try (var next = start("next", A_DAY)) {
            var backups = new Backups(next.client());
            String user;
            try (var trial = start("trial", A_DAY)) {
                user = scene.backupOf(trial.client()).name();
                restore(trial.client(), RestoreOptions.cluster(backup));
                assertRefused("may still run", () -> new Backups(trial.client()).release(backup, user));
            }
            restore(next.client(), RestoreOptions.cluster(backup));
            assertRefused("archive release " + backup + " " + user, () -> backups.adopt(backup, false));
            assertRefused("not used by '../cluster'", () -> backups.release(backup, "../cluster"));
            awaitAccepted(() -> backups.release(backup, user));
            assertEquals(0, backups.adopt(backup, false).getLostTopicCount());
        }
    }

    @Test
    void aLostMarkReturnsAndHealthNamesItUntilItIsReleased() throws Exception {
        var backup = archiveTen("x");
        String user;
        try (var trial = start("trial", A_DAY)) {
            user = scene.backupOf(trial.client()).name();
            restore(trial.client(), RestoreOptions.cluster(backup));
        }
        var objects = scene.keys(backup, ".records");
        var mark = scene.keys("/restored-by/", "").getFirst();
        store.objects().remove(mark);
        try (var old = start("old", BRIEFLY)) {
            old.client().admin().deleteTopic("x");
            scene.awaitSweep(old.node());
            assertTrue(objects.stream().allMatch(store.objects()::containsKey));
            await(() -> store.objects().containsKey(mark)
                    && health(old.node()).contains("archive release " + backup + " " + user));
            awaitAccepted(() -> new Backups(old.client()).release(backup, user));
            await(() -> !health(old.node()).contains("archive release")
                    && objects.stream().noneMatch(store.objects()::containsKey));
        }
    }

    @Test
    void theKeepOfAStoppedBrokerStillCounts() throws Exception {
        try (var nodes =
                archiving(2).with(1, ArchiveKeys.ARCHIVE_KEEP_MS, BRIEFLY).startAll()) {
            var client = nodes.node(1).client();
            var backup = scene.backupOf(client);
            await(() -> status(nodes.node(1)).hasLongerKeep());
            nodes.stop(2);
            scene.awaitBackup(client);
            var oldest = backup.checkpoints().getFirst();
            scene.awaitBackup(client);
            assertEquals(oldest, backup.checkpoints().getFirst());
        }
    }
}
