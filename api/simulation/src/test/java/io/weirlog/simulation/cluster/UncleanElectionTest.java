package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectionKind;
import io.weirlog.v1.ElectionOutcome;
import io.weirlog.v1.HealthProblem;
import io.weirlog.v1.HealthProblemKind;
import io.weirlog.v1.Partition;
import io.weirlog.v1.PartitionRef;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The only broker with all records stays away, and the others lack some: one more than the other.
@Tag("slow")
@VirtualTime
class UncleanElectionTest {
    private static final String TOPIC = "t";

    @Test
    void theMostCompleteLogIsFoundAndTheLossTold() {
        try (var cluster = new VirtualCluster(4, 1)) {
            cluster.start(1, 2, 3, 4);
            cluster.node(1)
                    .admin()
                    .createTopic(SomeRequests.topicRequestOn(TOPIC, Map.of("min.insync.replicas", "1"), 2, 3, 4));
            append(cluster, "a");
            cluster.stop(3);
            append(cluster, "b");
            append(cluster, "c");
            cluster.stop(4);
            append(cluster, "d");
            cluster.stop(2);
            cluster.start(3, 4);
            assertEquals(Set.of(2), Set.copyOf(describe(cluster).getInSyncReplicasList()));

            var told = leaderless(cluster).getMessage();
            var lines = told.lines().map(String::strip).toList();
            assertEquals(
                    List.of(
                            "1 partition has no leader: t-0",
                            "t-0: Only broker 2 has all records, and it is down.",
                            "broker 4 ends at offset 3; an unclean election would choose it",
                            "broker 3 ends at offset 1, without 2 records that broker 4 has"),
                    lines.subList(0, 4),
                    told);
            assertTrue(lines.getLast().contains("weirlog topic elect-leaders"), told);

            var elected = cluster.node(1)
                    .admin()
                    .electLeaders(ElectLeadersRequest.newBuilder()
                            .setKind(ElectionKind.ELECTION_KIND_UNCLEAN)
                            .addPartitions(PartitionRef.newBuilder().setTopic(TOPIC))
                            .build());
            assertEquals(List.of(ElectionOutcome.ELECTION_OUTCOME_ELECTED), elected.getOutcomesList());
            assertEquals(4, describe(cluster).getLeader().getBrokerId());
            await(() -> cluster.node(4).values(TOPIC, 0).equals(List.of("a", "b", "c")));
        }
    }

    private static void append(VirtualCluster cluster, String value) {
        var result = cluster.node(1).append(TOPIC, 0, value).getFirst();
        assertTrue(result.hasAppended(), result::toString);
    }

    private static Partition describe(VirtualCluster cluster) {
        return cluster.node(1).describe(TOPIC).getPartitions(0);
    }

    private static HealthProblem leaderless(VirtualCluster cluster) {
        return cluster.node(1).cluster().checkHealth(CheckHealthRequest.getDefaultInstance()).getProblemsList().stream()
                .filter(problem -> problem.getKind() == HealthProblemKind.HEALTH_PROBLEM_KIND_LEADERLESS_PARTITIONS)
                .findFirst()
                .orElseThrow();
    }
}
