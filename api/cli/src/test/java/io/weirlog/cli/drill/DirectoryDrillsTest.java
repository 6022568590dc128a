package io.weirlog.cli.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.config.NodeKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A data directory of broker 2 fails, is missing, or is older than it should be.
@Tag("slow")
class DirectoryDrillsTest extends DrillBase {
    private static final String MISSING = "guides/disks.md#a-directory-is-missing";
    private static final String OLDER = "guides/disks.md#a-data-directory-from-an-older-copy";

    @Test
    @Drill(of = "guides/disks.md#a-disk-fails")
    @Drill(
            of = MISSING,
            runs = {"cluster health", "explain cluster", "disk list"})
    void aDiskFailsIsLeftOutAndReturnsUnderAnotherPath() throws Exception {
        var disks = beginWithTwoDisks();
        var failed = disks.getFirst();
        nodes.stop(2);
        var repaired = moveAway(failed);
        Files.createFile(failed);
        nodes.start(2);
        awaitProblem("FAILED_DIRECTORIES");

        nodes.with(2, NodeKeys.DATA_DIRS, disks.getLast().toString()).restart(2);
        operator.awaitOutput("cluster health", failed.toString());
        operator.awaitOutput("explain cluster", failed.toString());
        operator.awaitOutput("disk list", "offline");
        nodes.with(2, NodeKeys.DATA_DIRS, disks.getLast() + "," + repaired).restart(2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    @Test
    @Drill(
            of = MISSING,
            runs = {"disk give-up", "disk set-aside"})
    void aDirectoryIsGivenUpAndFoundLater() throws Exception {
        var disks = beginWithTwoDisks();
        var lost = disks.getFirst();
        Object[] paths = {"/var/lib/weirlog", dataDir(2), "/disk2/weirlog", lost};
        assertEquals(1, operator.attempt("disk give-up", paths).code(), "it is still there");
        nodes.stop(2);
        var found = moveAway(lost);
        nodes.start(2);
        awaitProblem("FAILED_DIRECTORIES");

        operator.run("disk give-up", paths);
        nodes.restart(2);
        topics.assertContinues(ORDERS, 100, 100);
        awaitHealthy();

        var unwanted = holderFirst(disks).getFirst().resolve("partitions/orders-0");
        nodes.with(2, NodeKeys.DATA_DIRS, lost + "," + disks.getLast() + "," + found)
                .restart(2);
        awaitProblem("FAILED_DIRECTORIES");
        nodes.stop(2);
        operator.run("disk set-aside", "LOG", unwanted);
        nodes.start(2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    @Test
    @Drill(of = OLDER)
    @Drill(
            of = "guides/disks.md#repairing-files",
            runs = {"disk set-aside", "disk copy", "disk delete-stray"})
    void anOlderCopyStartsBeforeTheCompleteReplica() throws Exception {
        begin(cluster(3, 1));
        topics.create(ORDERS, Map.of("min.insync.replicas", "2"), 2, 3);
        topics.create("single", Map.of(), 2);
        List.of(ORDERS, "single").forEach(topic -> topics.write(topic, 0, 5));
        var copy = copyOf(2);
        List.of(ORDERS, "single").forEach(topic -> topics.write(topic, 5, 10));
        nodes.stop(3);
        nodes.stop(2);

        operator.run("disk set-aside", "PATH", dataDir(2));
        operator.run("disk copy", "FROM", copy, "TO", dataDir(2));
        operator.run("disk delete-stray", "PATH", dataDir(2).resolve(operator.named("all.removed1")));
        nodes.start(2);
        topics.assertContinues("single", 0, 5);
        awaitProblem("LEADERLESS_PARTITIONS");
        nodes.start(3);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    @Test
    @Drill(of = OLDER)
    void allReplicasReturnFromCopiesOfDifferentTimes() throws Exception {
        beginIdle(cluster(3, 1));
        topics.create(ORDERS, Map.of(), 2, 3);
        topics.write(ORDERS, 0, 3);
        var second = copyOf(2);
        topics.write(ORDERS, 3, 6);
        var third = copyOf(3);
        topics.write(ORDERS, 6, 9);
        nodes.stop(2);
        nodes.stop(3);

        replace(dataDir(2), second);
        replace(dataDir(3), third);
        nodes.start(2, 3);

        topics.assertContinues(ORDERS, 0, 6);
        awaitHealthy();
    }

    @Test
    @Drill(of = "guides/disks.md#syncs", runs = "disk accept-loss")
    void aJournalIsMissing() throws Exception {
        var partitions = beginWithTwoDisks().getFirst().resolve("partitions");
        nodes.stop(2);
        Files.createFile(partitions.resolve("needs-journal.16777216"));
        nodes.start(2);
        awaitProblem("FAILED_DIRECTORIES");

        nodes.stop(2);
        operator.run("disk accept-loss", "DIR", partitions.resolve(".."));
        nodes.start(2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    /// Returns the directories of broker 2. The first holds the only replica of ten orders.
    private List<Path> beginWithTwoDisks() {
        var disks = List.of(folder.resolve("disk1"), folder.resolve("disk2"));
        begin(cluster(3, 1).with(2, NodeKeys.DATA_DIRS, disks.getFirst() + "," + disks.getLast()));
        topics.create(ORDERS, Map.of(), 2);
        topics.write(ORDERS, 0, 10);
        return holderFirst(disks);
    }

    private static List<Path> holderFirst(List<Path> disks) {
        return Files.exists(disks.getFirst().resolve("partitions/orders-0")) ? disks : disks.reversed();
    }
}
