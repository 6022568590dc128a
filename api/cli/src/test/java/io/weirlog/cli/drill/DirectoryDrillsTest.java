package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A data directory of broker 2 fails, hangs or is missing.
@Tag("slow")
class DirectoryDrillsTest extends LocalDrill {
    private static final String DISK = "runbooks/disk.md#";
    private static final String HOME = "/var/lib/weirlog";
    private static final String DISK_1 = "/disk1/weirlog";
    private static final String DISK_2 = "/disk2/weirlog";
    /// The load's replicas may lie in either directory.
    private static final String REPLICA_COUNTS = "(?<=in service) +\\d+";

    @Test
    @Drill(of = DISK + "symptoms", runs = "explain broker ID")
    @Drill(of = DISK + "a-disk-has-failed", withOutput = true)
    @Drill(of = DISK + "repair-or-replace-the-disk")
    @Drill(of = DISK + "put-a-missing-directory-back", runs = "disk list", withOutput = true)
    @Drill(
            of = "guides/scaling.md#a-directory-is-missing",
            runs = {"cluster health", "explain cluster", "disk list"})
    void aDiskFailsIsLeftOutAndReturnsUnderAnotherPath() throws Exception {
        var disks = beginWithTwoDisks();
        var failed = disks.getFirst();
        nodes.stop(2);
        var repaired = moveAway(failed);
        Files.createFile(failed);
        nodes.start(2);
        awaitProblem("FAILED_DIRECTORIES");
        operator.showing(repaired, DISK_2).varying(REPLICA_COUNTS);
        operator.awaitStep("explain broker", DISK_2);
        operator.awaitOutput("explain broker ID", failed.toString(), "ID", 2);

        nodes.with(2, NodeKeys.DATA_DIRS, disks.getLast().toString()).restart(2);
        operator.awaitOutput("cluster health", failed.toString());
        operator.awaitOutput("explain cluster", failed.toString());
        operator.awaitOutput("disk list", "offline");
        operator.awaitStep("cluster health", DISK_2);
        nodes.with(2, NodeKeys.DATA_DIRS, disks.getLast() + "," + repaired).restart(2);
        operator.awaitStep("disk list", DISK_2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    @Test
    @Drill(
            of = DISK + "give-up-a-lost-directory",
            runs = {"disk give-up", "cluster health"},
            withOutput = true)
    @Drill(of = DISK + "choose-between-two-copies-of-a-log", withOutput = true)
    void aDirectoryIsGivenUpAndFoundLater() throws Exception {
        var disks = beginWithTwoDisks();
        var lost = disks.getFirst();
        Object[] paths = {HOME, dataDir(2), DISK_2, lost};
        assertEquals(1, operator.attempt("disk give-up", paths).code(), "it is still there");
        nodes.stop(2);
        var found = moveAway(lost);
        nodes.start(2);
        awaitProblem("FAILED_DIRECTORIES");

        operator.awaitOutput("cluster health", lost.toString());
        operator.step("disk give-up", paths);
        nodes.restart(2);
        topics.assertContinues(ORDERS, 100, 100);
        awaitHealthy();

        var unwanted = holderFirst(disks).getFirst().resolve("partitions/orders-0");
        nodes.with(2, NodeKeys.DATA_DIRS, lost + "," + disks.getLast() + "," + found)
                .restart(2);
        awaitProblem("FAILED_DIRECTORIES");
        nodes.stop(2);
        // The new log may lie in either directory.
        operator.varying("/disk[12]/").step("disk set-aside", DISK_1 + "/partitions/orders-0", unwanted);
        nodes.start(2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    @Test
    @Drill(of = DISK + "continue-without-the-journal", withOutput = true)
    void aJournalIsMissing() throws Exception {
        var partitions = beginWithTwoDisks().getFirst().resolve("partitions");
        nodes.stop(2);
        Files.createFile(partitions.resolve("needs-journal.16777216"));
        nodes.start(2);
        awaitProblem("FAILED_DIRECTORIES");
        operator.awaitStep("explain cluster", "journal");

        nodes.stop(2);
        operator.step("disk accept-loss", DISK_2, partitions.resolve(".."));
        nodes.start(2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    /// A named pipe in place of the disk's probe file blocks the probe, as a frozen file system does. `FrozenDiskTest`
    /// of `deploy` freezes a real one.
    @Test
    @Drill(of = "guides/scaling.md#data-directories", withOutput = true)
    @Drill(of = DISK + "symptoms", runs = "explain broker ID")
    @Drill(of = DISK + "a-disk-hangs", withOutput = true)
    @Drill(of = DISK + "verify", withOutput = true)
    void aDiskHangsAndAnswersAgain() throws Exception {
        var disks = List.of(folder.resolve("disk1"), folder.resolve("disk2"));
        beginIdle(cluster(2, 1)
                .with(2, NodeKeys.DATA_DIRS, disks.getFirst() + "," + disks.getLast())
                .with(2, ControllerKeys.DISK_TIMEOUT_MS, "3000"));
        topics.create(ORDERS, Map.of(), 2, 1);
        topics.write(ORDERS, 0, 10);
        operator.showing(disks.getFirst(), DISK_1)
                .showing(disks.getLast(), DISK_2)
                .showing(dataDir(1), HOME);
        operator.awaitStep("disk list", DISK_2);

        var probe = disks.getFirst().resolve("disk-probe");
        var pipe = folder.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        Files.move(Files.createLink(folder.resolve("link"), pipe), probe, StandardCopyOption.ATOMIC_MOVE);
        try {
            awaitProblem("LATE_DIRECTORIES");
            await("broker 2 is out of sync", () -> inSyncReplicas().equals(List.of(new BrokerId(1))));
            operator.awaitStep("explain broker", "hangs or is too slow");
            operator.awaitOutput("explain broker ID", "hangs or is too slow", "ID", 2);
            operator.awaitStep("broker describe", "2");
            topics.assertContinues(ORDERS, 0, 10);
        } finally {
            Files.move(Files.createFile(folder.resolve("file")), probe, StandardCopyOption.ATOMIC_MOVE);
            FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE)
                    .close();
        }

        operator.awaitStep("cluster health", "healthy");
        operator.assertAllRan();
    }

    private List<BrokerId> inSyncReplicas() {
        return topics.client()
                .admin()
                .describeTopic(ORDERS)
                .partitions()
                .getFirst()
                .inSyncReplicas();
    }

    /// Returns the directories of broker 2. The first holds the only replica of ten orders.
    private List<Path> beginWithTwoDisks() throws IOException {
        var disks = List.of(folder.resolve("disk1"), folder.resolve("disk2"));
        begin(cluster(3, 1).with(2, NodeKeys.DATA_DIRS, disks.getFirst() + "," + disks.getLast()));
        topics.create(ORDERS, Map.of(), 2);
        topics.write(ORDERS, 0, 10);
        var ordered = holderFirst(disks);
        operator.showing(ordered.getFirst(), DISK_2).showing(ordered.getLast(), DISK_1);
        List.of(1, 2, 3).forEach(node -> operator.showing(dataDir(node), HOME));
        return ordered;
    }

    private static List<Path> holderFirst(List<Path> disks) {
        return Files.exists(disks.getFirst().resolve("partitions/orders-0")) ? disks : disks.reversed();
    }
}
