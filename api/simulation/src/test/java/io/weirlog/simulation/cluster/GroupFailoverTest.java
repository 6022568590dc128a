package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.commitRequest;
import static io.weirlog.server.fixture.SomeRequests.configRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.StatusRuntimeException;
import io.weirlog.server.group.OffsetsTopic;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectionKind;
import io.weirlog.v1.FetchOffsetsRequest;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.MemberSubscription;
import io.weirlog.v1.PartitionRef;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Coordinators follow each other on brokers that learned of the same topics at different times.
@Tag("slow")
@VirtualTime
class GroupFailoverTest {
    private static final String TOPIC = "letters";
    private static final int GROUPS = 24;

    private static void commit(VirtualNode node) {
        for (int group = 0; group < GROUPS; group++) {
            var committed = node.groups().commitOffsets(commitRequest("group-" + group, TOPIC));
            assertEquals(
                    0,
                    committed.getResultsList().stream()
                            .filter(one -> one.hasProblem())
                            .count());
        }
    }

    private static int ledBy(VirtualNode node, int broker) {
        return (int) node.describe(OffsetsTopic.NAME).getPartitionsList().stream()
                .filter(partition -> partition.getLeader().getBrokerId() == broker)
                .count();
    }

    private static void electPreferred(VirtualNode node) {
        var request = ElectLeadersRequest.newBuilder().setKind(ElectionKind.ELECTION_KIND_PREFERRED);
        IntStream.range(0, 16)
                .forEach(partition -> request.addPartitions(
                        PartitionRef.newBuilder().setTopic(OffsetsTopic.NAME).setPartition(partition)));
        var _ = node.admin().electLeaders(request.build());
    }

    /// However short its member waits for each answer.
    @Test
    void theFirstGroupBeginsWhileABrokerIsDown() {
        var cluster = VirtualCluster.ofThree(TOPIC, 1);
        cluster.stop(3);
        var heartbeat = HeartbeatRequest.newBuilder()
                .setGroupId("group-0")
                .setSubscription(MemberSubscription.newBuilder().addTopics(TOPIC))
                .build();
        await(() -> {
            try {
                var joined = cluster.node(1)
                        .groups()
                        .withDeadlineAfter(1, TimeUnit.SECONDS)
                        .heartbeat(heartbeat);
                return joined.getMemberEpoch() > 0;
            } catch (StatusRuntimeException e) {
                return false;
            }
        });
    }

    /// A broker that was restarted knows the topics as of a later index than those that ran on.
    @Test
    void groupsAreThereAfterARestartAndALaterFailover() {
        var cluster = VirtualCluster.ofThree(TOPIC, 1);
        commit(cluster.node(1));
        cluster.stop(3);
        for (int change = 1; change <= 3; change++) {
            var _ = cluster.node(1)
                    .admin()
                    .alterTopic(configRequest(TOPIC, "retention.ms", Integer.toString(change * 1_000_000)));
        }
        cluster.start(3);
        await(() -> {
            electPreferred(cluster.node(1));
            return ledBy(cluster.node(1), 3) > 3;
        });
        commit(cluster.node(1));
        cluster.stop(3);
        for (int group = 0; group < GROUPS; group++) {
            var offsets = cluster.node(1)
                    .groups()
                    .fetchOffsets(FetchOffsetsRequest.newBuilder()
                            .setGroupId("group-" + group)
                            .build());
            assertEquals(1, offsets.getOffsetsCount());
        }
    }
}
