package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.NodeCalls;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.Acks;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The reserve of broker 2 equals the free space, so it refuses appends, but has enough room to follow.
@Tag("slow")
@VirtualTime
class FullLeaderTest {
    @Test
    void itHandsOverUnlessTheMinimumNeedsItsDisk() {
        try (var cluster = new VirtualCluster(2, 1)
                .with(2, StorageKeys.DISK_RESERVE, Long.toString(1L << 40))
                .startAll()) {
            var node = cluster.node(1);
            node.admin().createTopic(topicRequestOn("needed", Map.of("min.insync.replicas", "2"), 2, 1));
            node.admin().createTopic(topicRequestOn("spare", Map.of("min.insync.replicas", "1"), 2, 1));

            await(() -> append(node, "spare") == Status.Code.OK);

            var spare = node.describe("spare").getPartitions(0);
            assertEquals(1, spare.getLeader().getBrokerId());
            assertEquals(2, spare.getInSyncReplicasCount());
            assertEquals(Status.Code.RESOURCE_EXHAUSTED, append(node, "needed"));
            assertEquals(2, node.describe("needed").getPartitions(0).getLeader().getBrokerId());
        }
    }

    /// Returns the status of the call.
    private static Status.Code append(VirtualNode node, String topic) {
        try {
            var _ = node.producer()
                    .append(appendOf(topic, 0, NodeCalls.records("v"))
                            .setAcks(Acks.ACKS_ALL)
                            .build());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }
}
