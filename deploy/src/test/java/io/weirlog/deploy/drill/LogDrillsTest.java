package io.weirlog.deploy.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.cli.drill.Drill;
import io.weirlog.cli.drill.Topics;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A log of broker 2 is damaged. Or it is missing, lacks its beginning or is an older copy, while no other
/// running replica is complete.
@Tag("long")
@Needs(Tool.SYSTEMD)
class LogDrillsTest extends InstalledDrill {
    private static final String PAGE = "runbooks/damaged-log.md#";
    private static final String OLDER = "runbooks/older-data-directory.md#";
    private static final String COPY = "/backup/weirlog";
    private static final String LOGS = HOME + "/partitions/";
    private static final String LOG = LOGS + "orders-0";

    LogDrillsTest() {
        super(ONE_CONTROLLER);
    }

    @Test
    @Order(1)
    @Drill(
            of = PAGE + "symptoms",
            runs = {"explain cluster", "explain broker ID"},
            withOutput = true)
    @Drill(
            of = PAGE + "no-good-copy",
            runs = {"cluster health", "explain cluster"},
            withOutput = true)
    @Drill(of = PAGE + "compaction-fails", withOutput = true)
    @Drill(of = PAGE + "the-scrubber-is-overdue", runs = "explain broker ID", withOutput = true)
    @Drill(of = PAGE + "verify", withOutput = true)
    void damageIsRepairedWhileAGoodCopyExistsAndSkippedWithConsentOtherwise() throws Exception {
        startLoad(Map.of());
        topics.create(ORDERS, Map.of(), 2, 3);
        topics.write(ORDERS, 10_000, 10_003);
        var all = Topics.numbers(10_000, 10_003);

        damage(firstSegment(2, ORDERS), "10000");
        assertEquals(
                ErrorReason.ERROR_REASON_STORAGE_FAILED, fetch().getProblem().getReason());
        await(() -> fetchedValues().equals(all));
        // The Java consumer gets encoded batches, and finds the damage itself.
        damage(firstSegment(2, ORDERS), "10001");
        assertEquals(
                all,
                operator.improvise("consume orders --max-records 3 --print value --timeout 60s")
                        .lines());

        damage(firstSegment(2, ORDERS), "10000");
        damage(firstSegment(3, ORDERS), "10000");
        await(() -> fetch().getProblem().getReason() == ErrorReason.ERROR_REASON_LOG_CORRUPT);
        operator.awaitOutput("cluster health", "a good copy of offsets 0 to 0");
        var advice = "topic skip-lost orders --partition 0 --first 0 --last 0";
        operator.awaitOutput("explain cluster", "weirlog " + advice);
        operator.awaitStep("explain cluster", advice);
        for (var subject : List.of("topic orders", "broker 2")) {
            awaitImprovised("explain " + subject, "weirlog " + advice);
        }
        assertEquals(1, operator.improvise(advice).code(), "without consent");
        assertEquals(
                Console.failure(1, "no replica has lost records within orders-0 from offset 1 to 2"),
                operator.improvise("topic skip-lost orders --partition 0 --first 1 --last 2 --yes"));
        assertContains(operator.step("topic skip-lost"), "broker 2 skips the offsets 0 to 0 of orders-0");

        await(() -> fetchedValues().equals(all.subList(1, 3)));
        topics.assertContinues(ORDERS, 10_001, 10_003);
        awaitHealthy();
        operator.awaitStep("explain partition", "orders-0");

        topics.create("customers", Map.of(), 2, 3);
        topics.write("customers", 10_000, 10_003);
        damage(firstSegment(3, "customers"), "10001");
        operator.awaitStep("topic scrub", "broker 3: customers-0");
        awaitHealthy();
        operator.attempt("explain broker ID", "ID", 2);
        operator.step("config set");
        operator.awaitStep("topic scrub", "no damage");
        assertRecovered();
    }

    @Test
    @Order(2)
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
    @Order(3)
    @Drill(of = OLDER + "what-can-be-lost")
    @Drill(
            of = "guides/scaling.md#repairing-files",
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

    @Test
    @Drill(of = PAGE + "a-missing-or-shortened-log")
    @Drill(of = PAGE + "restore-a-log-from-a-copy", withOutput = true)
    @Drill(of = PAGE + "elect-another-replica", withOutput = true)
    void oneMissingLogIsRestoredAndAnotherYieldsToALaggingReplica() throws Exception {
        stopTheLastCompleteReplica(List.of(ORDERS, "restored"));
        moveAway(2, LOG);
        var copy = moveAway(2, LOGS + "restored-0");
        startOffline();

        stop(2);
        operator.showing(LOGS + "restored-0", LOG)
                .step("disk copy", "/backup/orders-0", copy, LOG, LOGS + "restored-0");
        awaitFenced(2);
        operator.step("topic elect-leaders");
        start(2);

        topics.assertContinues(ORDERS, 0, 5);
        topics.assertContinues("restored", 0, 10);
        assertRecovered();
    }

    @Test
    @Drill(of = PAGE + "give-up-the-missing-end-of-a-log", withOutput = true)
    @Drill(of = PAGE + "the-leader-lacks-committed-records")
    @Drill(of = PAGE + "elect-another-replica", runs = "topic elect-leaders")
    void recordsAreGivenUpThatAnAbsentReplicaStillHas() throws Exception {
        stopTheLastCompleteReplica(List.of(ORDERS, "emptied"));
        moveAway(2, LOG);
        moveAway(2, LOGS + "emptied-0");
        startOffline();

        // If broker 3 ran, the controller would compare the logs and elect it.
        stop(3);
        stop(2);
        operator.step("disk accept-loss ends");
        start(2);
        topics.assertContinues("emptied", 100, 100);
        start(3);

        // Broker 3 keeps its committed records. One topic chooses the leader's log, and the other that of broker 3.
        var config = operator.named("unclean.leader.election.enable=true").split("=", 2);
        topics.client().admin().alterTopic("emptied", Map.of(config[0], config[1]), Set.of());
        awaitProblem("CUT_RECORDS");
        await(() -> topics.client()
                        .admin()
                        .describeTopic("emptied")
                        .partitions()
                        .getFirst()
                        .inSyncReplicas()
                        .size()
                == 2);
        moveAway(3, LOGS + "cut.stray");
        stop(2);
        awaitFenced(2);
        operator.run("topic elect-leaders");
        start(2);

        topics.assertContinues(ORDERS, 0, 5);
        topics.assertContinues("emptied", 100, 101);
        assertRecovered();
    }

    @Test
    @Drill(of = PAGE + "give-up-a-lost-first-segment", withOutput = true)
    void theFirstSegmentIsGivenUp() throws Exception {
        stopTheLastCompleteReplica(List.of(ORDERS));
        moveAway(2, LOG + "/00000000000000000000.log");
        startOffline();

        stop(2);
        var first = find(cluster.hosts().file(2, LOG), "*.log").getFirst();
        int start = Integer.parseInt(first.getFileName().toString().replace(".log", ""));
        assertContains(operator.step("disk accept-loss start"), "offset " + start);
        start(2);

        topics.assertContinues(ORDERS, start, 10);
        assertRecovered();
    }

    /// Leaves ten records of each topic on broker 2, in several segments, and five on broker 3. Both are stopped.
    private void stopTheLastCompleteReplica(List<String> names) throws InterruptedException {
        startLoad(Map.of());
        for (var topic : names) {
            topics.create(topic, Map.of("segment.bytes", "4096"), 2, 3);
            topics.write(topic, 0, 5, 1500);
        }
        stop(3);
        names.forEach(topic -> topics.write(topic, 5, 10));
        stop(2);
    }

    private void startOffline() throws Exception {
        start(2, 3);
        var fetched = fetch();
        assertTrue(fetched.hasProblem(), fetched::toString);
        await(
                () -> operator.improvise("cluster health").toString(),
                () -> operator.improvise("cluster health").out().contains("orders-0"));
    }

    private Path firstSegment(int node, String topic) {
        return cluster.hosts().file(node, LOGS + topic + "-0/00000000000000000000.log");
    }

    /// A report lacks what a busy broker has not told yet.
    private void awaitImprovised(String line, String text) {
        await(
                () -> text + " in " + operator.improvise(line),
                () -> operator.improvise(line).out().contains(text));
    }

    /// Broker 1 has no replica: it decodes what the leader relays.
    private FetchedPartition fetch() {
        var wanted = FetchPartition.newBuilder().setTopic(ORDERS);
        return ConsumerServiceGrpc.newBlockingStub(topics.channels().apply(1))
                .withDeadlineAfter(Duration.ofSeconds(30))
                .fetch(FetchRequest.newBuilder().addPartitions(wanted).build())
                .getPartitions(0);
    }

    private List<String> fetchedValues() {
        return fetch().getRecords().getRecordsList().stream()
                .map(record -> record.getValue().toStringUtf8())
                .toList();
    }
}
