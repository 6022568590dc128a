package io.weirlog.deploy.drill;

import io.weirlog.cli.drill.Drill;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Brokers start from older copies of their data directories.
@Tag("long")
@Needs(Tool.SYSTEMD)
class OlderCopyDrillsTest extends InstalledDrill {
    private static final String OLDER = "runbooks/older-data-directory.md#";
    private static final String COPY = "/backup/weirlog";

    OlderCopyDrillsTest() {
        super(ONE_CONTROLLER);
    }

    @Test
    @Order(1)
    @Drill(of = OLDER + "put-a-copy-in-place", withOutput = true)
    @Drill(of = OLDER + "symptoms", withOutput = true)
    @Drill(of = OLDER + "bring-the-partitions-back")
    @Drill(of = OLDER + "verify", withOutput = true)
    void anOlderCopyStartsBeforeTheCompleteReplica() throws Exception {
        startLoad(Map.of());
        topics.create(ORDERS, Map.of("min.insync.replicas", "2"), 2, 3);
        topics.create("single", Map.of(), 2);
        List.of(ORDERS, "single").forEach(topic -> topics.write(topic, 0, 5));
        backUp(2, COPY);
        List.of(ORDERS, "single").forEach(topic -> topics.write(topic, 5, 10));
        stop(3);

        on(2, operator.named(STOP));
        operator.step("disk set-aside");
        operator.step("disk copy");
        start(2);
        operator.step("disk delete-stray");
        topics.assertContinues("single", 0, 5);
        awaitProblem("LEADERLESS_PARTITIONS");
        operator.awaitStep("explain topic", "no leader");
        start(3);

        topics.assertContinues(ORDERS, 0, 10);
        load.liftThrottle();
        awaitHealthy();
        operator.awaitStep("explain topic", ORDERS);
        assertRecovered();
    }

    @Test
    @Order(2)
    @Drill(of = OLDER + "what-can-be-lost")
    @Drill(
            of = "guides/disks.md#repairing-files",
            runs = {"disk set-aside", "disk copy", "disk delete-stray"})
    void allReplicasReturnFromCopiesOfDifferentTimes() throws Exception {
        topics.create(ORDERS, Map.of(), 2, 3);
        topics.write(ORDERS, 0, 3);
        backUp(2, "/backup/second");
        topics.write(ORDERS, 3, 6);
        backUp(3, "/backup/third");
        topics.write(ORDERS, 6, 9);
        stop(2);
        stop(3);

        operator.run("disk set-aside", "PATH", HOME);
        operator.run("disk copy", "FROM", "/backup/second", "TO", HOME);
        operator.run("disk delete-stray", "PATH", HOME + "/" + operator.named("all.removed1"));
        moveAway(3, HOME);
        on(3, "sudo mv /backup/third " + HOME);
        start(2, 3);

        topics.assertContinues(ORDERS, 0, 6);
        awaitHealthy();
        operator.assertAllRan();
    }
}
