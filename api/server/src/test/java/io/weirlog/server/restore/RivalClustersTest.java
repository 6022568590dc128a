package io.weirlog.server.restore;

import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.server.restore.RestoreScene.write;
import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.RestoreOptions;
import io.weirlog.client.WeirlogException;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.image.Recovery;
import io.weirlog.metadata.inspect.SoleVoter;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.ConfigKeys;
import io.weirlog.server.fixture.HistoryProposal;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.testing.FreePorts;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.DescribeArchiveRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster shares its store with a successor, or with another history of itself.
@Tag("long")
@Timeout(120)
class RivalClustersTest {
    private static final String BRIEFLY = "200";
    private static final String A_DAY = "86400000";
    private static final Map<String, String> ONLY_IN_STORE =
            Map.of("remote.storage.enable", "true", "retention.ms", "-1", "local.retention.bytes", "0");

    private final Path folder;
    private final RestoreScene scene;

    /// Of the node that started last.
    private int internalPort;

    RivalClustersTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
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
    void aColdCopyWhoseManifestWasSweptContinuesWithTheNewerHeads() throws Exception {
        archiveTen("x");
        copy("old", "copy");
        var records = archiveMore(BRIEFLY);
        try (var copy = start("copy", BRIEFLY)) {
            assertTakesNewerHead(copy, records);
        }
    }

    @Test
    void aSnapshotOfARunningNodeNoticesALaterHistoryWhoseCheckpointsAreDamaged() throws Exception {
        archiveTen("x");
        try (var old = start("old", A_DAY)) {
            write(old.client(), "x", 0, 1);
            scene.awaitBackup(old.client(), "x");
            copy("old/metadata", "metadata");
            write(old.client(), "x", 0, 1);
            scene.awaitBackup(old.client(), "x");
        }
        for (var file : scene.files("/checkpoints/", "")) {
            Files.write(file, new byte[1]);
        }
        Files.move(folder.resolve("old/metadata"), folder.resolve("lost"));
        copy("metadata", "old/metadata");
        try (var copy = start("old", A_DAY)) {
            awaitStopped(copy, "another history");
        }
    }

    @Test
    void aColdCopyThatKeepsItsOwnHeadRebuildsTheSweptManifest() throws Exception {
        archiveTen("x");
        copy("old", "copy");
        archiveMore(BRIEFLY);
        try (var copy = start("copy", BRIEFLY)) {
            awaitStopped(copy, "another history");
            copy.client().backups().resume(false, TIMEOUT);
            write(copy.client(), "x", 0, 5);
            scene.awaitBackup(copy.client(), "x");
            assertEquals(15, records(copy.client(), "x").size());
        }
    }

    @Test
    void theUploadsOfTheLostHistoryAreReadableAfterForceSingle() throws Exception {
        archiveTen("x");
        copy("old/metadata", "metadata");
        var checkpoints = scene.files("/checkpoints/", "");
        var records = archiveMore(A_DAY);
        // The lost history has ended before its first checkpoint.
        for (var file : scene.files("/checkpoints/", "")) {
            if (!checkpoints.contains(file)) {
                Files.delete(file);
            }
        }
        Files.move(folder.resolve("old/metadata"), folder.resolve("lost"));
        copy("metadata", "old/metadata");
        SoleVoter.make(folder.resolve("old"), false);
        try (var node = start("old", BRIEFLY)) {
            await(() -> node.client()
                    .admin()
                    .describeTopic("x")
                    .partitions()
                    .getFirst()
                    .highWatermark()
                    .isPresent());
            assertTakesNewerHead(node, records);
        }
    }

    @Test
    void theNewerHeadsNeedNoManifest() throws Exception {
        archiveTen("x");
        copy("old", "copy");
        var records = archiveMore(A_DAY);
        for (var file : scene.files("", ".manifest")) {
            Files.delete(file);
        }
        try (var copy = start("copy", BRIEFLY)) {
            assertTakesNewerHead(copy, records);
        }
    }

    @Test
    void aWriterWaitsForAnInterruptedResumptionAndLosesNothing() throws Exception {
        archiveTen("x");
        copy("old", "copy");
        archiveMore(A_DAY);
        try (var copy = start("copy", A_DAY);
                var producer = copy.client().producer()) {
            var client = copy.client();
            awaitStopped(copy, "another history");
            HistoryProposal.send(copy, internalPort, HistoryRequest.Open.forNewerHeads(1, System.currentTimeMillis()));
            await(() ->
                    client.admin().describeTopic("x").partitions().getFirst().leaderEpoch() > Recovery.EPOCH_MARGIN);
            assertEquals(10, records(client, "x").size());
            var sent = producer.send(ProducerRecord.of("x", "late", "value"));
            assertThrows(TimeoutException.class, () -> sent.get(1, TimeUnit.SECONDS));
            assertEquals(1, client.backups().resume(true, TIMEOUT).getTakenCount());
            sent.join();
            assertEquals(31, records(client, "x").size());
        }
    }

    @Test
    void recordsThatWereDeletedAfterARecoveryStayDeleted() throws Exception {
        archiveTen("x");
        try (var node = start("old", A_DAY)) {
            var client = node.client();
            HistoryProposal.send(node, internalPort, HistoryRequest.Open.forNewerHeads(1, System.currentTimeMillis()));
            awaitAccepted(() -> client.recoveries().end());
            await(() -> {
                client.admin().deleteRecords(Map.of(new PartitionRef("x", 0), 10L));
                return records(client, "x").isEmpty();
            });
            assertEquals(0, client.backups().resume(true, TIMEOUT).getTakenCount());
        }
    }

    @Test
    void aStoppedClusterKeepsItsLocalCopiesUntilItMoves() throws Exception {
        try (var old = start("old", A_DAY)) {
            scene.backupOf(old.client());
            old.create("x", 1, RestoreScene.TIERED);
            scene.archive(old, "x", 10);
        }
        copy("old", "copy");
        archiveMore(A_DAY);
        try (var copy = start("copy", A_DAY);
                var files = Files.walk(folder.resolve("copy/partitions"))) {
            var segment = files.filter(file -> file.toString().endsWith("00.log"))
                    .findAny()
                    .orElseThrow();
            awaitStopped(copy, "another history");
            copy.client().admin().alterTopic("x", ONLY_IN_STORE, Set.of());
            // The folder's owner meanwhile completes several uploads and checkpoints.
            archiveMore(A_DAY);
            assertTrue(Files.exists(segment));
            copy.client().backups().resume(false, TIMEOUT);
            await(() -> !Files.exists(segment));
        }
    }

    private void assertTakesNewerHead(TestNode node, Set<String> records) throws IOException {
        awaitStopped(node, "another history");
        assertEquals(1, node.client().backups().resume(true, TIMEOUT).getTakenCount());
        await(() -> records.equals(records(node.client(), "x")));
        assertFalse(node.client().backups().resume(true, TIMEOUT).getNeeded());
        write(node.client(), "x", 0, 1);
        scene.awaitBackup(node.client(), "x");
        awaitAccepted(() -> node.client().recoveries().end());
        awaitSweep(node);
        assertEquals(records.size() + 1, records(node.client(), "x").size());
    }

    @Test
    void aCopyWithOtherRecordsLeavesTheLaterHistoryRestorable() throws Exception {
        var backup = archiveTen("x");
        copy("old", "copy");
        var later = archiveMore(BRIEFLY);
        var objects = scene.files(backup, "");
        try (var copy = start("copy", BRIEFLY)) {
            var client = copy.client();
            write(client, "x", 0, 5);
            awaitStopped(copy, "another history");
            assertEquals(objects, scene.files(backup, ""));
            var result = client.backups().resume(true, TIMEOUT);
            assertEquals(List.of(1, 0), List.of(result.getHeadCount(), result.getTakenCount()));
            scene.awaitBackup(client, "x");
            awaitSweep(copy);

            assertEquals(15, records(client, "x").size());
            assertEquals(1, client.backups().planAdoption(backup, true).getWarningsCount());
            assertEquals(
                    List.of(), restore(client, topic(backup, "x").as("later")).problems());
            assertEquals(later, records(client, "later"));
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
    void theKeepOfAStoppedBrokerStillCounts() throws Exception {
        try (var nodes = new TestCluster(folder.resolve("nodes"), 2, 1, path -> scene.archiving(NodeSetup.in(path)))
                .with(1, ConfigKeys.ARCHIVE_KEEP_MS, BRIEFLY)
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

    private TestNode start(String name, String keepMillis) throws NodeStartException {
        internalPort = FreePorts.next();
        return scene.archiving(NodeSetup.in(folder.resolve(name)))
                .with(ConfigKeys.INTERNAL_PORT, Integer.toString(internalPort))
                .with(ConfigKeys.ARCHIVE_KEEP_MS, keepMillis)
                .start();
    }

    /// Returns the name of the backup.
    private String archiveTen(String... topics) throws Exception {
        try (var old = start("old", A_DAY)) {
            var name = scene.backupOf(old.client()).name();
            for (var topic : topics) {
                old.create(topic, 1, ONLY_IN_STORE);
                write(old.client(), topic, 0, 10);
            }
            scene.awaitBackup(old.client(), topics);
            return name;
        }
    }

    private Set<String> archiveMore(String keepMillis) throws Exception {
        var manifests = scene.files("", ".manifest");
        try (var old = start("old", keepMillis)) {
            write(old.client(), "x", 0, 20);
            scene.awaitBackup(old.client(), "x");
            await(
                    "a sweep",
                    () -> keepMillis.equals(A_DAY) || manifests.stream().noneMatch(Files::exists));
            return records(old.client(), "x");
        }
    }

    /// Waits until a sweep has seen all earlier changes.
    private void awaitSweep(TestNode node) throws IOException {
        node.create("swept", 1, ONLY_IN_STORE);
        var id = node.client().admin().describeTopic("swept").id().toString();
        write(node.client(), "swept", 0, 1);
        await("an upload", () -> !scene.files(id, ".manifest").isEmpty());
        node.client().admin().deleteTopic("swept");
        await("a sweep", () -> scene.files(id, "").isEmpty());
    }

    private static void awaitStopped(TestNode node, String cause) {
        await(cause, () -> status(node).getFolderTaken());
        assertTrue(status(node).getProblem().contains(cause), status(node)::toString);
    }

    private static BrokerArchiveStatus status(TestNode node) {
        return node.cluster()
                .describeArchive(DescribeArchiveRequest.getDefaultInstance())
                .getBrokers(0);
    }

    private static void awaitAccepted(Runnable call) {
        await(() -> {
            try {
                call.run();
                return true;
            } catch (WeirlogException tooEarly) {
                return false;
            }
        });
    }

    private static RestoreOptions topic(String backup, String name) {
        return new RestoreOptions(Optional.of(backup), Optional.of(name), Optional.empty(), true);
    }

    private void copy(String from, String to) throws IOException {
        try (var files = Files.walk(folder.resolve(from))) {
            for (var file : files.toList()) {
                Files.copy(file, folder.resolve(to).resolve(folder.resolve(from).relativize(file)));
            }
        }
    }
}
