package io.weirlog.server.restore;

import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.server.restore.RestoreScene.write;
import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.RestoreOptions;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster shares its store with clusters that have restored from it.
@Tag("slow")
@Timeout(120)
class RivalClustersTest extends RivalScene {
    RivalClustersTest(@TempDir Path folder) throws IOException {
        super(folder);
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
                awaitSweep(old);
            }
            next.client().backups().adopt(backup, true);
            try (var old = start("old", BRIEFLY)) {
                awaitStopped(old, "has adopted");
                old.client().admin().deleteTopic("x");
                await(() -> scene.files(backup + "/checkpoints/", "").isEmpty());
                awaitSweep(next);
                old.client().backups().resume(false, TIMEOUT);
                awaitSweep(old);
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
            middle.client().backups().adopt(first, true);
            scene.archive(middle, "x", 5);
        }
        try (var last = start("last", BRIEFLY)) {
            restore(last.client(), RestoreOptions.cluster(second));
            try (var middle = start("middle", BRIEFLY)) {
                middle.client().admin().deleteTopic("x");
                awaitSweep(middle);
            }
            last.client().backups().adopt(second, true);
            awaitSweep(last);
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
            archiveMore(A_DAY);
            write(client, "x", 0, 30);
            scene.awaitBackup(client, "x");
            awaitAccepted(() -> client.backups().planAdoption(backup, false));
            var result = client.backups().adopt(backup, false);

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
            var backups = next.client().backups();
            String user;
            try (var trial = start("trial", A_DAY)) {
                user = scene.backupOf(trial.client()).name();
                restore(trial.client(), RestoreOptions.cluster(backup));
                assertRefused("may still run", () -> trial.client().backups().release(backup, user));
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
        var objects = scene.files(backup, ".records");
        var mark = scene.files("/restored-by/", "").getFirst();
        Files.delete(mark);
        try (var old = start("old", BRIEFLY)) {
            old.client().admin().deleteTopic("x");
            awaitSweep(old);
            assertTrue(objects.stream().allMatch(Files::exists));
            await(() -> Files.exists(mark) && health(old).contains("archive release " + backup + " " + user));
            awaitAccepted(() -> old.client().backups().release(backup, user));
            await(() ->
                    !health(old).contains("archive release") && objects.stream().noneMatch(Files::exists));
        }
    }

    @Test
    void theKeepOfAStoppedBrokerStillCounts() throws Exception {
        try (var nodes = new TestCluster(folder.resolve("nodes"), 2, 1, path -> scene.archiving(NodeSetup.in(path)))
                .with(1, ArchiveKeys.ARCHIVE_KEEP_MS, BRIEFLY)
                .startAll()) {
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
