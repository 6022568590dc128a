package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.server.InternalTopics;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import io.weirlog.v1.ListReassignmentsRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.PlanReassignmentRequest;
import io.weirlog.v1.PlannedMove;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The internal topics follow a cluster that grows from one broker to three.
@Tag("slow")
@VirtualTime
class GrowingClusterTest {
    private static boolean hasReplicas(VirtualNode node, int count) {
        return List.of(InternalTopics.OFFSETS, InternalTopics.TRANSACTIONS).stream()
                .flatMap(name -> node.describe(name).getPartitionsList().stream())
                .allMatch(partition -> partition.getInSyncReplicasCount() == count);
    }

    private static List<String> problems(VirtualNode node) {
        return node.cluster().checkHealth(CheckHealthRequest.getDefaultInstance()).getProblemsList().stream()
                .filter(problem ->
                        problem.getKind() == HealthProblemKind.HEALTH_PROBLEM_KIND_INCOMPLETE_INTERNAL_TOPICS)
                .map(HealthProblem::getMessage)
                .toList();
    }

    @Test
    void theInternalTopicsGetTheirReplicasAndHealthNamesThemUntilThen() {
        try (var cluster = new VirtualCluster(3, 1).with(ControllerKeys.INTERNAL_TOPICS_CHECK_INTERVAL, "1h")) {
            cluster.start(1);
            var first = cluster.node(1);
            first.create("orders", 1);
            var commit = CommitOffsetsRequest.newBuilder()
                    .setGroupId("readers")
                    .addOffsets(OffsetCommit.newBuilder().setTopic("orders").setNote("kept"));
            assertFalse(
                    first.groups().commitOffsets(commit.build()).getResults(0).hasProblem());
            var _ = first.transactions().initTransactions(initRequest("billing"));
            assertEquals(List.of(), problems(first));

            cluster.start(2, 3);
            await(
                    () -> problems(first)
                            .equals(
                                    List.of(
                                            "2 internal topics are less replicated than the cluster allows: __offsets has 1 of 3 replicas, __transactions has 1 of 3 replicas")));

            cluster.with(ControllerKeys.INTERNAL_TOPICS_CHECK_INTERVAL, "1s").restart(1);
            var node = cluster.node(1);
            await(() -> hasReplicas(node, 3) && problems(node).isEmpty());

            var fetch = FetchOffsetsRequest.newBuilder().setGroupId("readers").build();
            assertEquals("kept", node.groups().fetchOffsets(fetch).getOffsets(0).getNote());

            var evacuation =
                    PlanReassignmentRequest.newBuilder().setEvacuatedBrokerId(1).build();
            await(() -> node.admin()
                            .listReassignments(ListReassignmentsRequest.getDefaultInstance())
                            .getReassignmentsCount()
                    == 0);
            assertEquals(
                    List.of("orders"),
                    node.admin().planReassignment(evacuation).getMovesList().stream()
                            .map(PlannedMove::getTopic)
                            .toList());
        }
    }
}
