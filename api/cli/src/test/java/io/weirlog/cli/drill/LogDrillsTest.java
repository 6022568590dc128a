package io.weirlog.cli.drill;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.cli.Fencing;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchedPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A log is damaged or missing, and no other replica is complete.
@Tag("slow")
class LogDrillsTest extends DrillBase {
    private static final String PAGE = "runbooks/damaged-log.md#";
    private static final String HOME = "/var/lib/weirlog";
    private static final String LOG = HOME + "/partitions/orders-0";
    private static final String FIRST_SEGMENT = "00000000000000000000.log";

    @Test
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
        begin(cluster(3, 1));
        topics.create(ORDERS, Map.of(), 2, 3);
        topics.write(ORDERS, 10_000, 10_003);
        var all = Topics.numbers(10_000, 10_003);

        damage(log(2, ORDERS).resolve(FIRST_SEGMENT), "10000");
        assertEquals(
                ErrorReason.ERROR_REASON_STORAGE_FAILED, fetch().getProblem().getReason());
        await(() -> fetchedValues().equals(all));
        // The Java consumer gets encoded batches, and finds the damage itself.
        damage(log(2, ORDERS).resolve(FIRST_SEGMENT), "10001");
        assertEquals(
                all,
                operator.improvise("consume orders --max-records 3 --print value --timeout 60s")
                        .lines());

        damage(log(2, ORDERS).resolve(FIRST_SEGMENT), "10000");
        damage(log(3, ORDERS).resolve(FIRST_SEGMENT), "10000");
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
        damage(log(3, "customers").resolve(FIRST_SEGMENT), "10001");
        operator.awaitStep("topic scrub", "broker 3: customers-0");
        awaitHealthy();
        operator.attempt("explain broker ID", "ID", 2);
        operator.step("config set");
        operator.awaitStep("topic scrub", "no damage");
        assertRecovered();
    }

    @Test
    @Drill(of = PAGE + "a-missing-or-shortened-log")
    @Drill(of = PAGE + "restore-a-log-from-a-copy", withOutput = true)
    @Drill(of = PAGE + "elect-another-replica", withOutput = true)
    void oneMissingLogIsRestoredAndAnotherYieldsToALaggingReplica() throws Exception {
        stopTheLastCompleteReplica(List.of(ORDERS, "restored"));
        moveAway(log(2, ORDERS));
        var copy = moveAway(log(2, "restored"));
        startOffline();

        nodes.stop(2);
        operator.showing(log(2, "restored"), LOG).step("disk copy", "/backup/orders-0", copy, LOG, log(2, "restored"));
        Fencing.await(nodes.node(1), 2);
        operator.step("topic elect-leaders");
        nodes.start(2);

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
        moveAway(log(2, ORDERS));
        moveAway(log(2, "emptied"));
        startOffline();

        // If broker 3 ran, the controller would compare the logs and elect it.
        nodes.stop(3);
        nodes.stop(2);
        operator.showing(dataDir(2), HOME).step("disk accept-loss ends", HOME, dataDir(2));
        nodes.start(2);
        topics.assertContinues("emptied", 100, 100);
        nodes.start(3);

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
        moveAway(dataDir(3).resolve("partitions/cut.stray"));
        nodes.stop(2);
        Fencing.await(nodes.node(1), 2);
        operator.run("topic elect-leaders");
        nodes.start(2);

        topics.assertContinues(ORDERS, 0, 5);
        topics.assertContinues("emptied", 100, 101);
        assertRecovered();
    }

    @Test
    @Drill(of = PAGE + "give-up-a-lost-first-segment", withOutput = true)
    void theFirstSegmentIsGivenUp() throws Exception {
        stopTheLastCompleteReplica(List.of(ORDERS));
        var log = log(2, ORDERS);
        Files.delete(log.resolve(FIRST_SEGMENT));
        startOffline();

        nodes.stop(2);
        int start = Integer.parseInt(
                log.relativize(find(log, "*.log").getFirst()).toString().replace(".log", ""));
        assertContains(operator.showing(log, LOG).step("disk accept-loss start", LOG, log), "offset " + start);
        nodes.start(2);

        topics.assertContinues(ORDERS, start, 10);
        assertRecovered();
    }

    /// Leaves ten records of each topic on broker 2, in several segments, and five on broker 3. Both are stopped.
    private void stopTheLastCompleteReplica(List<String> names) throws IOException {
        begin(cluster(3, 1));
        for (var topic : names) {
            topics.create(topic, Map.of("segment.bytes", "4096"), 2, 3);
            topics.write(topic, 0, 5, 1500);
        }
        nodes.stop(3);
        names.forEach(topic -> topics.write(topic, 5, 10));
        nodes.stop(2);
    }

    private void startOffline() {
        nodes.start(2, 3);
        assertTrue(fetch().hasProblem(), () -> fetch().toString());
        awaitImprovised("cluster health", "orders-0");
    }

    /// A report lacks what a busy broker has not told yet.
    private void awaitImprovised(String line, String text) {
        await(
                () -> text + " in " + operator.improvise(line),
                () -> operator.improvise(line).out().contains(text));
    }

    /// Broker 1 has no replica: it decodes what the leader relays.
    private FetchedPartition fetch() {
        return nodes.node(1).fetch(ORDERS, 0, 0);
    }

    private List<String> fetchedValues() {
        return fetch().getRecords().getRecordsList().stream()
                .map(record -> record.getValue().toStringUtf8())
                .toList();
    }
}
