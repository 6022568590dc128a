package io.weirlog.deploy.drill;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.drill.Drill;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Tool;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A log of broker 2 is missing or lacks its beginning, and no other replica is complete.
@Tag("long")
@Needs(Tool.SYSTEMD)
class LostLogDrillsTest extends InstalledDrill {
    private static final String PAGE = "runbooks/damaged-log.md#";
    private static final String LOGS = HOME + "/partitions/";
    private static final String LOG = LOGS + "orders-0";

    LostLogDrillsTest() {
        super(ONE_CONTROLLER);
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
        var wanted = FetchPartition.newBuilder().setTopic(ORDERS);
        var fetched = ConsumerServiceGrpc.newBlockingStub(topics.channels().apply(1))
                .withDeadlineAfter(Duration.ofSeconds(30))
                .fetch(FetchRequest.newBuilder().addPartitions(wanted).build());
        assertTrue(fetched.getPartitions(0).hasProblem(), fetched::toString);
        await(
                () -> operator.improvise("cluster health").toString(),
                () -> operator.improvise("cluster health").out().contains("orders-0"));
    }
}
