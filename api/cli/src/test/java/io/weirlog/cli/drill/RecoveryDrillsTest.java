package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.Isolation;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The metadata go back, because nodes start from copies. Node 1 is the only controller.
@Tag("slow")
class RecoveryDrillsTest extends LocalDrill {
    private static final String STATUS = "recovery status";
    private static final String CONTINUE = "recovery continue";
    private static final String CHOOSE = "recovery choose";
    private static final String CHOOSE_ALL = "recovery choose-history";
    private static final String END = "recovery end";
    private static final String RESUME = "archive resume --newer-heads";
    private static final String ARCHIVED = "runbooks/controllers-lost.md#make-the-archived-records-readable";
    private static final String FORCE = "metadata force-single";
    private static final String DATA = "/var/lib/weirlog";
    private static final String ONLY_CONTROLLER = "runbooks/controllers-lost.md#the-only-controller-is-lost";
    private static final Map<String, String> SHORT_RETENTION = Map.of("retention.ms", "1", "segment.bytes", "4096");

    /// The copy has a shorter retention, and does not know broker 4.
    @Test
    @Timeout(300)
    @Drill(of = ONLY_CONTROLLER, runs = FORCE)
    @Drill(of = "runbooks/controllers-lost.md#start-all-brokers", runs = STATUS)
    @Drill(of = ARCHIVED, runs = RESUME)
    @Drill(of = "runbooks/controllers-lost.md#end-the-recovery", runs = END)
    void theOnlyControllerIsRestored() throws Exception {
        beginIdle(cluster(4, 1));
        nodes.stop(4);
        await(
                "broker 4 is unregistered",
                () -> operator.improvise("broker unregister 4").code() == 0);
        moveAway(dataDir(4));
        load.start();
        topics.create(ORDERS, SHORT_RETENTION, 2);
        var copy = copyOf(1);
        keepOrders();
        nodes.start(4);
        topics.create("newer", Map.of(), 4);
        topics.write("newer", 0, 3);
        topics.write(ORDERS, 0, 6, 2_000);
        checkpoint("newer");

        restoreController(copy, 2, 3, 4);
        nodes.start(2, 3, 4);

        operator.awaitOutput(STATUS, "unlimited retention: newer");
        resumeArchive("newer");
        var status = operator.awaitOutput(STATUS, "weirlog " + END);
        assertContains(status, "records of orders, by retention.ms=1\n");
        assertContains(status, "revoked tokens");
        assertRefused(END, "nothing was changed");
        assertRefused("cluster health", "a recovery is open");
        awaitRoundOfRetention();
        keepOrders();
        assertContains(operator.run(END), "the recovery has ended");
        assertContains(operator.run(END), "no recovery is open");
        topics.assertContinues(ORDERS, 0, 6);
        topics.assertContinues("newer", 0, 3);
        assertRecovered();
    }

    /// The operator neither stops the brokers nor runs `force-single`.
    @Test
    @Drill(of = "runbooks/controllers-lost.md#start-all-brokers", runs = STATUS)
    @Drill(of = ARCHIVED, runs = RESUME)
    @Drill(of = "runbooks/controllers-lost.md#end-the-recovery", runs = END)
    void aCopyOfTheControllerMeetsRunningBrokers() throws Exception {
        begin(cluster(3, 1));
        var copy = copyOf(1);
        topics.create(ORDERS, Map.of(), 2, 3);
        topics.write(ORDERS, 0, 3);
        checkpoint(ORDERS);
        nodes.stop(1);
        replace(dataDir(1), copy);

        nodes.start(1);
        for (int broker : List.of(2, 3)) {
            assertContains(nodes.node(broker).node.failure().get().toString(), "metadata went back");
            nodes.stop(broker);
        }
        topics.create("other", Map.of(), 1);
        nodes.start(2, 3);

        resumeArchive(ORDERS);
        endRecovery();
        nodes.awaitServing();
        for (int broker : List.of(1, 2, 3)) {
            var admin = nodes.node(broker).client().admin();
            for (var topic : List.of(ORDERS, "other")) {
                assertContains(admin.listTopics().toString(), "name=" + topic);
            }
        }
        topics.assertContinues(ORDERS, 0, 3);
        assertRecovered();
    }

    @Test
    @Drill(of = ONLY_CONTROLLER, runs = FORCE)
    @Drill(of = "runbooks/controllers-lost.md#symptoms", runs = "explain cluster")
    @Drill(of = "runbooks/controllers-lost.md#start-all-brokers", runs = STATUS, withOutput = true)
    @Drill(
            of = "runbooks/controllers-lost.md#continue-without-lost-brokers",
            runs = {CONTINUE, "explain partition"},
            withOutput = true)
    @Drill(
            of = "runbooks/controllers-lost.md#choose-a-log",
            runs = {CHOOSE, CHOOSE_ALL},
            withOutput = true)
    @Drill(of = ARCHIVED, runs = RESUME)
    @Drill(of = "runbooks/controllers-lost.md#end-the-recovery", withOutput = true)
    @Drill(of = "runbooks/controllers-lost.md#saving-the-records-of-a-stray", withOutput = true)
    void aSkippedBrokerReturnsWithOtherRecords() throws Exception {
        beginIdle(cluster(3, 1));
        assertContains(operator.run(STATUS), "no recovery is open");
        assertContains(operator.run(CONTINUE), "no recovery waits");
        topics.create(ORDERS, Map.of(), 1, 2);
        topics.create("lone", Map.of(), 2);
        topics.write("lone", 0, 3);
        topics.write(ORDERS, 0, 3);
        // A broker that pauses leaves the in-sync replicas, and the page shows the ends of both complete logs.
        awaitHealthy();
        var copy = copyOf(1);
        checkpoint(ORDERS);
        topics.write(ORDERS, 3, 6);
        awaitHealthy();
        restoreController(copy, 2, 3);
        nodes.start(3);
        continueWithoutBroker2();
        topics.write(ORDERS, 10, 11);

        nodes.start(2);

        chooseBroker1();
        var stray = log(2, ORDERS).resolveSibling(operator.named("orders-0.stray"));
        await("the other log is set aside", () -> Files.exists(stray));
        resumeArchive();
        awaitLastStep();
        operator.step(END);
        operator.awaitOutput(STATUS, "no recovery is open; the last one began at");
        operator.step("log export", DATA + "/partitions/orders-0.stray", stray);
        var exported = folder.resolve("stray.jsonl");
        Files.write(exported, Files.readAllLines(exported).stream().skip(3).toList());
        operator.varying(TIME_AND_RATE).step("produce", "/etc/weirlog/admin.env", bundles.installed(2, "admin.env"));
        topics.assertHolds(ORDERS, Isolation.READ_COMMITTED, List.of("0", "1", "2", "10", "3", "4", "5"));
        topics.assertContinues("lone", 0, 3);
        load.start();
        assertRecovered();
    }

    private void continueWithoutBroker2() throws IOException {
        operator.awaitOutput(STATUS, "Start broker 2.");
        // The status promises no order of the two topics.
        operator.varying("lone-0, orders-0|orders-0, lone-0").varying("(?<=records of )(lone|orders)");
        operator.awaitOutput("explain cluster", "A recovery is open");
        operator.awaitStep(STATUS, "Start broker 2.");
        assertAdvice("once all brokers have reported");
        assertRefused(END + " --yes", CONTINUE);
        assertRefused(CHOOSE + " orders-0 --broker 1", "no conflict");
        assertContains(operator.step(CONTINUE), "continues without broker 2");
        operator.awaitOutput(STATUS, "partitions without a log: lone-0\n");
        assertContains(operator.attempt("explain partition", ORDERS, "lone").out(), "found no log");
    }

    private void chooseBroker1() throws IOException {
        operator.awaitStep(STATUS, "2   lost          0     6");
        // Each status asks the brokers anew, and leaves out the offsets of one that answers late.
        var lostLog = "\"lost_history\":true,\"log_start_offset\":0,\"log_end_offset\":6";
        await(lostLog, () -> operator.improvise(STATUS + " -o json").out().contains(lostLog));
        assertAdvice("may contradict each other");
        assertRefused(END + " --yes", CHOOSE + " orders-0");
        assertRefused(CHOOSE + " orders --broker 1", "is not a partition");
        assertRefused(CHOOSE + " orders-0 --broker 3", "has no replica");
        assertContains(operator.step(CHOOSE), "resumes with the log of broker 1");
        operator.awaitOutput(CHOOSE, "already leads");
        operator.awaitOutput(CHOOSE_ALL, "no partition has resumed");
    }

    /// The controller's copy is the oldest, and each later one has more records.
    @Test
    @Drill(
            of = "guides/backups.md#copies-of-nodes",
            runs = {"log verify", "metadata export"})
    @Drill(of = "runbooks/controllers-lost.md#all-nodes-come-back-from-copies", runs = STATUS)
    @Drill(of = ONLY_CONTROLLER, withOutput = true)
    @Drill(of = ARCHIVED, runs = RESUME)
    @Drill(of = "runbooks/controllers-lost.md#end-the-recovery", runs = END)
    void allNodesAreRestoredFromCopiesOfDifferentTimes() throws Exception {
        beginIdle(cluster(3, 1));
        topics.create(ORDERS, Map.of(), 1, 2, 3);
        topics.write(ORDERS, 0, 3);
        var first = copyOf(1);
        topics.create("newer", Map.of(), 2, 3);
        topics.write("newer", 0, 3);
        topics.write(ORDERS, 3, 6);
        checkpoint(ORDERS);
        var second = copyOf(2);
        topics.write(ORDERS, 6, 9);
        // The last copy must have all these records, even if broker 3 has left the in-sync replicas for a while.
        awaitHealthy();
        var third = copyOf(3);
        topics.write(ORDERS, 9, 12);
        operator.run("log verify", "FOLDER/partitions", third.resolve("partitions"));
        assertContains(operator.run("metadata export", "FOLDER", first), ORDERS);

        List.of(1, 2, 3).forEach(nodes::stop);
        operator.showing(dataDir(1), DATA).showing(first, "/backup/node-1");
        operator.step("disk set-aside", DATA, dataDir(1));
        operator.step("disk copy", "/backup/node-1", first, DATA, dataDir(1));
        operator.step(FORCE, DATA, dataDir(1));
        nodes.start(1);
        replace(dataDir(2), second);
        replace(dataDir(3), third);
        nodes.start(2, 3);

        resumeArchive("newer");
        endRecovery();
        topics.assertContinues(ORDERS, 0, 9);
        topics.assertContinues("newer", 0, 3);
        load.start();
        assertRecovered();
    }

    /// Leaves the brokers stopped.
    private void restoreController(Path copy, Integer... brokers) throws IOException {
        nodes.stop(1);
        List.of(brokers).forEach(nodes::stop);
        replace(dataDir(1), copy);
        operator.run(FORCE, DATA, dataDir(1));
        nodes.start(1);
    }

    /// Otherwise the time of the regular checkpoint would decide whether the store is newer than the copy.
    private void checkpoint(String topic) {
        await(
                "a flush succeeds",
                () -> operator.improvise("archive flush " + topic).code() == 0);
    }

    /// @param found the topics that the older metadata do not know
    private void resumeArchive(String... found) throws IOException {
        operator.awaitOutput(STATUS, ": weirlog " + RESUME);
        assertRefused(END + " --yes", RESUME);
        for (var topic : found) {
            succeed("topic alter " + topic + " -c " + operator.named("remote.storage.enable") + "=true");
        }
        // The command asks for a repetition if a partition's archive changes after the plan.
        operator.awaitSuccess(RESUME);
    }

    private void endRecovery() throws IOException {
        awaitLastStep();
        // A broker that enters service after the status can bring a log that must be compared before the end.
        operator.awaitSuccess(END);
    }

    private void awaitLastStep() throws IOException {
        operator.awaitOutput(STATUS, "weirlog " + END);
        assertContains(operator.improvise("explain cluster").out(), "A recovery is open");
    }

    /// A held round leaves no trace. So this waits for the first round of a node that starts later, without a recovery.
    private void awaitRoundOfRetention() throws IOException {
        try (var other = new TestCluster(folder.resolve("other"), 1, 1).startAll()) {
            var its = new Topics(id -> other.node(id).channel, other.node(1).client());
            its.create(ORDERS, SHORT_RETENTION, 1);
            its.write(ORDERS, 0, 6, 2_000);
            var oldest = find(other.config(1).dataDir().resolve("partitions/orders-0"), "*.log")
                    .getFirst();
            await(() -> "retention deletes " + oldest, Duration.ofSeconds(90), () -> !Files.exists(oldest));
        }
    }

    private void keepOrders() {
        topics.client().admin().alterTopic(ORDERS, Map.of("retention.ms", "-1"), Set.of());
    }

    private void assertAdvice(String cause) {
        for (var line : List.of("cluster health", "explain partition orders 0", "explain append orders 0")) {
            var advice = operator.improvise(line).out();
            assertContains(advice.replaceAll("\\s+", " "), cause);
            assertFalse(advice.contains("unclean"), advice);
        }
    }

    private void assertRefused(String line, String reason) {
        var result = operator.improvise(line);
        assertEquals(1, result.code(), result::toString);
        assertContains(result.out() + result.err(), reason);
    }
}
