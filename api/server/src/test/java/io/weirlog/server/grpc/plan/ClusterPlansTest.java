package io.weirlog.server.grpc.plan;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestPlan;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AlterCordonRequest;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.AlterRebalanceRequest;
import io.weirlog.v1.AlterSchemaSettingsRequest;
import io.weirlog.v1.AlterSettingsRequest;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.Broker;
import io.weirlog.v1.CordonAction;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DrainBrokerRequest;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.PartitionMove;
import io.weirlog.v1.PartitionRef;
import io.weirlog.v1.PlanReassignmentRequest;
import io.weirlog.v1.RebalanceAction;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.Replicas;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaServiceGrpc;
import io.weirlog.v1.SpreadTopic;
import io.weirlog.v1.StartRebalanceRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Each test changes the cluster between a plan and its confirmation. Broker 3 runs only during the last.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(90)
@Tag("slow")
class ClusterPlansTest {
    private static final String RESERVE = "disk.reserve";

    @AutoClose
    private TestCluster cluster;

    private TestNode node;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 3, 1)
                .with(NodeKeys.SCHEMAS_PORT, "0")
                .with(1, StorageKeys.DISK_RESERVE, "1MiB")
                .with(2, StorageKeys.DISK_RESERVE, "2MiB");
        cluster.start(1, 2);
        node = cluster.node(1);
    }

    private TestPlan plan(Message.Builder request) {
        return TestPlan.of(node.channel, request);
    }

    private static void assertNothingToDo(String why, TestPlan plan) {
        assertFalse(plan.says(why).plan().hasTerms());
    }

    @Test
    void anEmptiedSettingFallsBackToTheValueThatThePlanNames() {
        var settings = node.client().settings();
        settings.set(Map.of(RESERVE, "512MiB"));
        plan(AlterSettingsRequest.newBuilder().putSet(RESERVE, "300MiB").setTtl(Durations.fromMinutes(10)))
                .says("changes from 512MiB to 300MiB for 10m. Then 512MiB applies.")
                .confirm();
        plan(AlterSettingsRequest.newBuilder().putSet(RESERVE, "300MiB")).says("stays 300MiB, now without an end");
        var revert = AlterSettingsRequest.newBuilder().addRevert(RESERVE);
        var first = plan(revert).says("disk.reserve changes from 300MiB to 512MiB.");
        first.confirm();
        first.confirm(); // As after a lost answer.
        assertEquals("512MiB", reserve());

        var last = plan(revert).says("of node 1 changes from 512MiB to 1MiB", "of node 2 changes from 512MiB to 2MiB");
        settings.set(Map.of(RESERVE, "64MiB"));
        var again = last.stale().says("from 64MiB to 1MiB");
        assertEquals("64MiB", reserve());
        again.confirm();
        assertEquals("1MiB", reserve());
        assertEquals(
                ErrorReason.ERROR_REASON_INVALID_CONFIG,
                refusal(() -> plan(AlterSettingsRequest.newBuilder().putSet(RESERVE, "much"))));
    }

    private String reserve() {
        var described = node.client().settings().ofNode(new BrokerId(1)).describe();
        return described.setting(RESERVE).orElseThrow().value().orElseThrow().text();
    }

    @Test
    void aShorterTrashErasesOnlyTheTopicsThatThePlanNames() {
        node.create("first", 1);
        node.deleteTopic("first");
        var plan = plan(AlterSettingsRequest.newBuilder().putSet("trash.keep.ms", "0"))
                .says("first");
        node.create("second", 1);
        node.deleteTopic("second");
        plan.stale().says("first", "second").confirm();
        node.client().settings().unset(List.of("trash.keep.ms"));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void leadersMoveAsPlannedAndAStoppedBrokerIsDown() {
        cluster.start(3);
        node.createOn("led", 3, 1);
        node.awaitInSync("led", 2);
        var drain = DrainBrokerRequest.newBuilder().setBrokerId(3);
        var plan = plan(drain).says("get another leader: 1");
        node.createOn("sole", 3);
        plan.stale().says("keeps leading 1 partition", "Do not stop").confirm();
        await(() -> leader("led") == 1);

        var elect = ElectLeadersRequest.newBuilder()
                .addPartitions(PartitionRef.newBuilder().setTopic("led"));
        assertNothingToDo("down, draining or not in sync", plan(elect));
        plan(drain.clone().setCancel(true)).confirm();
        await(() -> plan(elect).plan().hasTerms());
        var election = plan(elect).says("led-0 | 1 | 3");
        var drained = node.cluster().drainBroker(drain.build());
        await(() -> node.cluster()
                        .describeCluster(DescribeClusterRequest.getDefaultInstance())
                        .getMetadataIndex()
                >= drained.getMetadataIndex());
        assertNothingToDo("nothing to move", election.stale());
        plan(drain.clone().setCancel(true)).confirm();
        await(() -> plan(elect).plan().hasTerms());
        var made = plan(elect);
        assertEquals(
                "1 partition of 1 got the preferred leader.", made.confirm().getReport());
        made.confirm(); // As after a lost answer.

        plan(drain).confirm();
        var back = plan(drain.setCancel(true));
        node.deleteTopic("sole");
        cluster.stop(3);
        await(() -> third().getFenced());
        assertFalse(third().getDraining());
        assertNothingToDo("Broker 3 is down", back.stale());
    }

    private Broker third() {
        return node.cluster()
                .describeCluster(DescribeClusterRequest.getDefaultInstance())
                .getBrokers(2);
    }

    private int leader(String topic) {
        return node.describe(topic).getPartitions(0).getLeader().getBrokerId();
    }

    @Test
    void onlyThePartitionsThatWereShownMove() {
        node.createOn("moved", 1);
        var spread = PlanReassignmentRequest.newBuilder()
                .setTopic(SpreadTopic.newBuilder().setName("moved"));
        assertEquals(0, node.admin().planReassignment(spread.build()).getMovesCount());
        var plan = plan(move(2)).says("moved-0 | 1 | 2");
        assertEquals(ErrorReason.ERROR_REASON_INVALID_REPLICAS, refusal(() -> plan(move(2, 2))));
        node.admin()
                .deleteTopic(DeleteTopicRequest.newBuilder()
                        .setName("moved")
                        .setErase(true)
                        .build());
        node.createOn("moved", 1);

        var again = plan.stale();
        assertEquals(List.of(1), node.describe("moved").getPartitions(0).getReplicasList());
        assertEquals("The partitions are moving.", again.confirm().getReport());
        await(() -> leader("moved") == 2);
        again.confirm(); // As after a lost answer.
    }

    private static AlterReassignmentsRequest.Builder move(Integer... brokers) {
        var target = Replicas.newBuilder().addAllBrokerIds(List.of(brokers));
        return AlterReassignmentsRequest.newBuilder()
                .addMoves(PartitionMove.newBuilder().setTopic("moved").setTarget(target));
    }

    @Test
    void aLaterRebalanceIsNotCancelled() {
        // At this rate no rebalance finishes.
        node.client().settings().set(Map.of("reassignment.bytes.per.second", "1KiB"));
        node.createOn("heavy", 2);
        for (int i = 0; i < 4; i++) {
            node.append("heavy", 0, "x".repeat(900_000));
        }
        var balance = BalanceServiceGrpc.newBlockingStub(node.channel);
        var start = StartRebalanceRequest.newBuilder().addRemovedBrokerIds(2).build();
        var cancel = AlterRebalanceRequest.newBuilder().setAction(RebalanceAction.REBALANCE_ACTION_CANCEL);
        assertNothingToDo("No rebalance", plan(cancel));
        balance.startRebalance(start);
        var pause = plan(cancel.clone().setAction(RebalanceAction.REBALANCE_ACTION_PAUSE));
        assertEquals("The rebalance is paused.", pause.confirm().getReport());
        var resume = plan(cancel.clone().setAction(RebalanceAction.REBALANCE_ACTION_RESUME));
        var plan = plan(cancel);
        balance.alterRebalance(cancel.build());
        assertNothingToDo("No rebalance", resume.stale());
        balance.startRebalance(start);

        assertEquals("The rebalance is cancelled.", plan.stale().confirm().getReport());
        node.client().settings().unset(List.of("reassignment.bytes.per.second"));
        node.cluster()
                .alterCordon(AlterCordonRequest.newBuilder()
                        .setBrokerId(2)
                        .setAction(CordonAction.CORDON_ACTION_UNCORDON)
                        .build());
    }

    @Test
    void aSchemaFollowsTheVersionThatThePlanNames() {
        var schemas = SchemaServiceGrpc.newBlockingStub(node.channel);
        var plan = plan(schema("long")).says("gets its first version");
        schemas.registerSchema(schema("int").build());

        var report = plan.stale()
                .says("a version after 1", "Update readers before writers")
                .confirm()
                .getReport();
        assertEquals("The schema is version 2 of numbers", report.split(",", 2)[0]);
        assertNothingToDo("already, as version 2", plan(schema("long")));
        assertEquals(ErrorReason.ERROR_REASON_SCHEMA_REFUSED, refusal(() -> plan(schema("string"))));
        schemas.alterSchemaSettings(AlterSchemaSettingsRequest.newBuilder()
                .setSubject("numbers")
                .setMode(SchemaMode.SCHEMA_MODE_READONLY)
                .build());
        assertEquals(ErrorReason.ERROR_REASON_SCHEMA_REFUSED, refusal(() -> plan(schema("double"))));
    }

    private static RegisterSchemaRequest.Builder schema(String type) {
        return RegisterSchemaRequest.newBuilder()
                .setSubject("numbers")
                .setSchema(SchemaDefinition.newBuilder().setText('"' + type + '"'));
    }

    @Test
    void aProducersNextTransactionIsNotAborted() {
        node.createOn("paid", 1);
        open();
        var abort = AbortTransactionRequest.newBuilder().setTransactionalId("billing");
        var plan = plan(abort).says("paid | 0");
        open();

        assertNothingToDo("has ended", plan.stale());
        plan(abort).says("has been open since").confirm();
        assertNothingToDo("has ended", plan(abort));
    }

    private void open() {
        var producer = node.transactions().initTransactions(initRequest("billing"));
        var appended =
                node.producer().append(transactionalAppend("paid", TestNode.records("undecided"), "billing", producer));
        assertTrue(appended.getResults(0).hasAppended(), appended::toString);
    }
}
