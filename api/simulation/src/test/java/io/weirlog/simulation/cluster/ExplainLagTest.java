package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.Finding;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.PartitionSubject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A follower is in service and answers, but the records of its leader do not reach it.
@Tag("slow")
@VirtualTime
class ExplainLagTest {
    /// The only controller, so that the cut link carries no metadata and no heartbeats.
    private static final int FOLLOWER = 1;

    private static final int LEADER = 2;

    @Test
    void aReplicaIsNotInSyncSinceItLags() {
        var cluster = new VirtualCluster(2, 1)
                .with(StorageKeys.REPLICA_LAG_TIME_MAX_MS, "1000")
                // Otherwise the leader would be demoted for the broken link.
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "120000");
        cluster.start(FOLLOWER, LEADER);
        var leader = cluster.node(LEADER);
        var _ = leader.admin()
                .createTopic(topicRequestOn("orders", Map.of("min.insync.replicas", "1"), LEADER, FOLLOWER));
        assertTrue(leader.append("orders", 0, "a").getFirst().hasAppended());
        await("the follower has the first record", () -> findings(leader).isEmpty());

        cluster.cut(FOLLOWER, LEADER);
        // The answer comes when the follower has left the in-sync set.
        assertTrue(leader.append("orders", 0, "b", "c", "d").getFirst().hasAppended());
        assertEquals(1, leader.describe("orders").getPartitions(0).getInSyncReplicasCount());
        var found = findings(leader);
        assertEquals(
                List.of(FindingKind.FINDING_KIND_REPLICA_OUT_OF_SYNC),
                found.stream().map(Finding::getKind).toList());
        var finding = found.getFirst();
        assertEquals("The replica of orders-0 on broker 1 is out of sync.", finding.getWhat());
        assertTrue(finding.getCause().startsWith("It is 3 records behind, and has not been"), finding::toString);
        assertTrue(finding.hasSince(), finding::toString);

        cluster.heal(FOLLOWER, LEADER);
        await("the follower has caught up", () -> findings(leader).isEmpty());
    }

    private static List<Finding> findings(VirtualNode node) {
        var partition = PartitionSubject.newBuilder().setTopic("orders");
        return node.explain(ExplainRequest.newBuilder().setPartition(partition)).getFindingsList();
    }
}
