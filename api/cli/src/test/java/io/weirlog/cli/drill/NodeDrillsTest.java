package io.weirlog.cli.drill;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Isolation;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.testing.FreePorts;
import io.weirlog.v1.DescribeClusterRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Nodes are lost, for a time or for good.
@Tag("slow")
class NodeDrillsTest extends DrillBase {
    private static final String REPLACING = "guides/operations.md#replacing-a-node";
    private static final String LEADERLESS = "guides/operations.md#partitions-without-a-leader";

    @Test
    @Drill(of = REPLACING)
    void oneBrokerLosesItsMachineAndAnotherItsDisk() throws Exception {
        begin(cluster(3, 1));
        topics.create(ORDERS, Map.of("min.insync.replicas", "2"), 2, 3);
        topics.write(ORDERS, 0, 10);
        nodes.stop(3);
        nodes.stop(2);
        moveAway(dataDir(2));

        nodes.start(2);
        awaitProblem("LEADERLESS_PARTITIONS");
        nodes.with(3, NodeKeys.DATA_DIR, moveAway(dataDir(3)).toString())
                .with(3, NodeKeys.CLIENT_PORT, Integer.toString(FreePorts.next()))
                .with(3, NodeKeys.INTERNAL_PORT, Integer.toString(FreePorts.next()))
                .start(3);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    @Test
    @Drill(of = "guides/disks.md#cordons", runs = "broker cordon")
    @Drill(
            of = REPLACING,
            runs = {"broker evacuate", "topic reassign", "controller remove", "broker unregister"})
    @Drill(of = "guides/controllers.md#which-quorum-a-node-belongs-to", runs = "disk set-aside")
    void theTargetOfAMoveIsGoneForGoodAndReturnsAsANewBroker() throws Exception {
        begin(cluster(4, 3));
        topics.create(ORDERS, Map.of(), 3, 2);
        topics.write(ORDERS, 0, 10);
        nodes.stop(3);
        load.liftThrottle();

        operator.run("broker cordon", "4", 3);
        assertContains(operator.attempt("broker evacuate", "ID", 3).err(), Load.MOVING);
        operator.run("topic reassign", "NAME", Load.MOVING);
        operator.run("broker evacuate", "ID", 3);
        operator.awaitSuccess("controller remove", "ID", 3);
        operator.run("broker unregister", "ID", 3);
        awaitHealthy();

        // The broker may follow either controller, and one of them learns of each commit a heartbeat later.
        for (int id : List.of(1, 2)) {
            var cluster = nodes.node(id).cluster();
            await(() -> cluster.describeCluster(DescribeClusterRequest.getDefaultInstance())
                            .getBrokersCount()
                    == 3);
        }
        nodes.withControllers(2);
        moveAway(dataDir(3).resolve("metadata"));
        assertRefusesToStart(3, "partitions");
        operator.run("disk set-aside", "DIR/partitions", dataDir(3).resolve("partitions"));
        nodes.start(3);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    @Test
    @Drill(
            of = LEADERLESS,
            runs = {"cluster health", "topic elect-leaders"})
    @Drill(
            of = "guides/transactions.md#after-an-unclean-election",
            runs = {"explain partition orders", "transaction abort", "explain topic"})
    @Drill(
            of = "guides/operations.md#records-that-were-cut",
            runs = {"cluster health", "log export", "log dump", "produce", "disk delete-stray"})
    void anUncleanElectionLosesAMarkerAndRecordsThatReturnLater() throws Exception {
        begin(cluster(4, 1));
        topics.create(ORDERS, Map.of(), 4, 3);
        topics.write(ORDERS, 0, 5);
        try (var producer = topics.client().transactions("billing")) {
            producer.run(transaction -> {
                transaction.send(ORDERS, "5");
                topics.assertHolds(ORDERS, Isolation.READ_UNCOMMITTED, Topics.numbers(0, 6));
                nodes.stop(3);
            });
        }
        await(
                "the marker",
                () -> topics.client()
                        .transactions()
                        .describe("billing")
                        .partitions()
                        .isEmpty());
        topics.write(ORDERS, 6, 10);
        nodes.stop(4);
        nodes.start(3);

        operator.awaitOutput("cluster health", "broker 3 ends at offset 6; an unclean election would choose it");
        operator.run("topic elect-leaders");
        topics.write(ORDERS, 5, 6);
        topics.assertHolds(ORDERS, Isolation.READ_COMMITTED, Topics.numbers(0, 5));

        var producerId = awaitWordAfter("explain partition orders", "--producer-id ");
        operator.run("transaction abort", "1000", producerId);
        topics.assertHolds(ORDERS, Isolation.READ_COMMITTED, Topics.numbers(0, 6));
        assertEquals(
                1, operator.attempt("transaction abort", "1000", producerId).code(), "nothing is open");
        operator.awaitOutput("explain topic", "broker 4");

        nodes.start(4);
        var copy = awaitWordAfter("cluster health", "broker 4 keeps offsets 6 to 10 in ");
        assertContains(operator.run("log dump", "DIR", copy), "base_offset=6");
        operator.run("log export", "DIR", copy);
        operator.run("produce");
        operator.run("disk delete-stray", "DIR", copy);

        topics.assertContinues(ORDERS, 0, 10);
        assertRecovered();
    }

    private String awaitWordAfter(String command, String text) throws IOException {
        var output = operator.awaitOutput(command, text);
        return output.substring(output.indexOf(text) + text.length()).split("\\s", 2)[0];
    }
}
