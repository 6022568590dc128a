package io.weirlog.deploy.drill;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.cli.drill.Drill;
import io.weirlog.common.BrokerId;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One of the two disks of broker 2 hangs, fails or is missing.
@Tag("long")
@Needs(Tool.SYSTEMD)
class DiskDrillsTest extends InstalledDrill {
    private static final String FAILED = "runbooks/disk-failed.md#";
    private static final String HANGS = "runbooks/disk-hangs.md#";
    private static final String DISK_1 = "/disk1/weirlog";
    private static final String DISK_2 = "/disk2/weirlog";
    private static final String DISK_3 = "/disk3/weirlog";
    private static final String VARIABLES = "/etc/weirlog/weirlog.env";
    private static final String CREATE = "sudo install -d -o weirlog -g weirlog ";
    /// The load's replicas may lie in either directory.
    private static final String REPLICA_COUNTS = "(?<=in service) +\\d+";

    DiskDrillsTest() {
        super("");
    }

    /// Takes the steps of "Changing the configuration" in the runbooks' index.
    @BeforeAll
    void addDisks() throws InterruptedException {
        on(2, CREATE + DISK_1 + " " + DISK_2);
        on(
                2,
                "sudo printf '[Service]\\nReadWritePaths=-%s -%s -%s\\n'".formatted(DISK_1, DISK_2, DISK_3)
                        + " >/etc/systemd/system/weirlog.service.d/override.conf && systemctl daemon-reload");
        on(2, "sudo echo WEIRLOG_DISK_TIMEOUT_MS=3000 >>" + VARIABLES);
        restartWith(DISK_1, DISK_2);
    }

    /// A named pipe in place of the disk's probe file blocks the probe, as a frozen file system does. `FrozenDiskTest`
    /// freezes a real one.
    @Test
    @Order(1)
    @Drill(of = "guides/disks.md#data-directories", withOutput = true)
    @Drill(of = HANGS + "symptoms", runs = "explain broker ID", withOutput = true)
    @Drill(of = HANGS + "one-disk-is-late", withOutput = true)
    @Drill(of = HANGS + "verify", withOutput = true)
    void aDiskHangsAndAnswersAgain() throws Exception {
        topics.create(ORDERS, Map.of(), 2, 1);
        topics.write(ORDERS, 0, 10);
        operator.awaitStep("disk list", DISK_2);

        on(
                2,
                "sudo mkfifo -m 666 /disk1/pipe && ln /disk1/pipe /disk1/link && mv /disk1/link " + DISK_1
                        + "/disk-probe");
        try {
            awaitProblem("LATE_DIRECTORIES");
            await("broker 2 is out of sync", () -> inSyncReplicas().equals(List.of(new BrokerId(1))));
            operator.awaitStep("explain broker", "hangs or is too slow");
            operator.awaitOutput("explain broker ID", "hangs or is too slow", "ID", 2);
            operator.awaitStep("broker describe", "2");
            topics.assertContinues(ORDERS, 0, 10);
        } finally {
            on(2, "sudo install -o weirlog /dev/null /disk1/file && mv /disk1/file " + DISK_1 + "/disk-probe");
            on(2, "sudo true <>/disk1/pipe && sed -i /DISK_TIMEOUT/d " + VARIABLES);
        }

        operator.awaitStep("cluster health", "healthy");
        operator.assertAllRan();
    }

    @Test
    @Order(2)
    @Drill(of = FAILED + "continue-without-the-journal", withOutput = true)
    void aJournalIsMissing() throws Exception {
        beginWithOrdersOnDisk2();
        stop(2);
        on(2, "sudo install -o weirlog /dev/null " + DISK_2 + "/partitions/needs-journal.16777216");
        start(2);
        awaitProblem("FAILED_DIRECTORIES");
        operator.awaitStep("explain cluster", "journal");

        stop(2);
        operator.step("disk accept-loss");
        start(2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    @Test
    @Order(3)
    @Drill(of = FAILED + "symptoms", runs = "explain broker ID", withOutput = true)
    @Drill(of = FAILED + "repair-or-replace-the-disk")
    @Drill(of = FAILED + "put-a-missing-directory-back", withOutput = true)
    @Drill(of = FAILED + "verify", withOutput = true)
    @Drill(
            of = "guides/disks.md#a-directory-is-missing",
            runs = {"cluster health", "explain cluster", "disk list"})
    void aDiskFailsIsLeftOutAndReturnsUnderAnotherPath() throws Exception {
        beginWithOrdersOnDisk2();
        on(2, operator.named(STOP));
        on(2, "sudo mkdir /disk3 && mv %s %s && touch %1$s".formatted(DISK_2, DISK_3));
        on(2, operator.named(START));
        awaitReady(2);
        awaitProblem("FAILED_DIRECTORIES");
        operator.showing(DISK_3, DISK_2).varying(REPLICA_COUNTS);
        operator.awaitStep("explain broker", DISK_2);
        operator.awaitOutput("explain broker ID", DISK_2, "ID", 2);

        restartWith(DISK_1);
        operator.awaitOutput("cluster health", DISK_2);
        operator.awaitOutput("explain cluster", DISK_2);
        operator.awaitOutput("disk list", "offline");
        operator.awaitStep("cluster health", DISK_2);
        operator.awaitStep("disk list", "offline");
        restartWith(DISK_1, DISK_3);
        operator.awaitStep("disk list", DISK_2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();

        stop(2);
        on(2, "sudo rm %s && mv %s %1$s".formatted(DISK_2, DISK_3));
        restartWith(DISK_1, DISK_2);
    }

    @Test
    @Order(4)
    @Drill(
            of = FAILED + "give-up-a-lost-directory",
            runs = {"disk give-up", "cluster health"},
            withOutput = true)
    @Drill(of = FAILED + "repair-or-replace-the-disk")
    @Drill(of = FAILED + "choose-between-two-copies-of-a-log", withOutput = true)
    void aDirectoryIsGivenUpAndFoundLater() throws Exception {
        beginWithOrdersOnDisk2();
        assertEquals(1, operator.attempt("disk give-up").code(), "it is still there");
        stop(2);
        var found = moveAway(2, DISK_2);
        start(2);
        awaitProblem("FAILED_DIRECTORIES");

        operator.awaitOutput("cluster health", DISK_2);
        operator.step("disk give-up");
        on(2, operator.named(CREATE + DISK_2));
        restartWith(DISK_1, DISK_2);
        topics.assertContinues(ORDERS, 100, 100);
        awaitHealthy();

        var unwanted = on(2, "sudo ls -d /disk[12]/weirlog/partitions/orders-0");
        on(2, "sudo mkdir -p /disk3 && mv " + found + " " + DISK_3);
        restartWith(DISK_1, DISK_2, DISK_3);
        awaitProblem("FAILED_DIRECTORIES");
        stop(2);
        // The new log may lie in either directory.
        operator.varying("/disk[12]/").step("disk set-aside", DISK_1 + "/partitions/orders-0", unwanted);
        start(2);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    private List<BrokerId> inSyncReplicas() {
        return topics.client()
                .admin()
                .describeTopic(ORDERS)
                .partitions()
                .getFirst()
                .inSyncReplicas();
    }

    /// Leaves the only replica of ten orders on the second disk.
    private void beginWithOrdersOnDisk2() throws InterruptedException {
        startLoad(Map.of());
        succeed("disk cordon 2 " + DISK_1);
        topics.create(ORDERS, Map.of(), 2);
        topics.write(ORDERS, 0, 10);
        succeed("disk uncordon 2 " + DISK_1);
        on(2, "sudo test -d " + DISK_2 + "/partitions/orders-0");
    }

    private void restartWith(String... directories) throws InterruptedException {
        // The last line for a variable counts.
        on(2, "sudo echo WEIRLOG_DATA_DIRS=" + String.join(",", directories) + " >>" + VARIABLES);
        on(2, "sudo systemctl restart weirlog");
        awaitReady(2);
    }
}
