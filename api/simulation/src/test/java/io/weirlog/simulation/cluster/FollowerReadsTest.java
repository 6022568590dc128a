package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.fetchOf;
import static io.weirlog.server.fixture.SomeRequests.replicas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import io.weirlog.v1.FetchedPartition;
import io.weirlog.v1.PartitionMove;
import io.weirlog.v1.Routing;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Broker 1 in rack a leads, 2 in rack b follows, 3 in rack c is being added for ever.
@Tag("slow")
@VirtualTime
class FollowerReadsTest {
    private static final String TOPIC = "orders";

    private VirtualCluster cluster;

    @BeforeEach
    void start() {
        cluster = new VirtualCluster(3, 1).with(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "1KiB");
        cluster.with(ControllerKeys.BROKER_RACK, "a").start(1);
        cluster.with(ControllerKeys.BROKER_RACK, "b").start(2);
        cluster.with(ControllerKeys.BROKER_RACK, "c").start(3);
        cluster.node(1).createOn(TOPIC, 1, 2);
        for (int i = 0; i < 3; i++) {
            append("value " + i);
        }
        await(() -> fetch(2, 3, "b").getHighWatermark() == 3);
    }

    @Test
    void aFollowerServesItsRackUpToTheWatermarkItKnows() throws Exception {
        var atLeader = fetch(1, 0, "b");
        assertEquals(3, atLeader.getRecords().getRecordsCount(), "whoever does not go there is served all the same");
        assertEquals(2, atLeader.getPreferredReplica().getBrokerId());
        assertEquals(
                cluster.node(2).clientAddress(), atLeader.getPreferredReplica().getAddress());
        for (var rack : List.of("", "a", "c", "d")) {
            assertFalse(fetch(1, 0, rack).hasPreferredReplica(), rack);
        }
        assertEquals(3, fetch(2, 0, "b").getRecords().getRecordsCount());
        var atFollower = fetch(2, 1, "b");
        assertEquals("value 1", atFollower.getRecords().getRecords(0).getValue().toStringUtf8());
        assertEquals(3, atFollower.getHighWatermark());
        assertFalse(atFollower.hasPreferredReplica(), "only leaders tell");
        assertNotLeader(fetch(2, 0, ""));
        assertNotLeader(fetch(2, 4, "b"));
        assertNotLeader(fetch(3, 0, "c"));
    }

    @Test
    void whoWaitsAtAFollowerIsWokenByItsWatermark() throws Exception {
        var waiting = CompletableFuture.supplyAsync(
                () -> fetch(2, request(3, "b").setMinBytes(1).setMaxWait(ProtoTimes.duration(20_000))),
                Executors.newVirtualThreadPerTaskExecutor());
        cluster.runFor(Duration.ofSeconds(1));
        assertFalse(waiting.isDone());
        append("value 3");
        var read = waiting.get(15, TimeUnit.SECONDS);
        assertEquals("value 3", read.getRecords().getRecords(0).getValue().toStringUtf8());
    }

    @Test
    void aFollowerThatIsNotInSyncServesNobody() throws Exception {
        for (int i = 0; i < 10; i++) {
            append("x".repeat(60_000));
        }
        cluster.node(1)
                .admin()
                .alterReassignments(AlterReassignmentsRequest.newBuilder()
                        .addMoves(PartitionMove.newBuilder().setTopic(TOPIC).setTarget(replicas(1, 2, 3)))
                        .build());
        assertNotLeader(fetch(3, 0, "c"));
        assertFalse(fetch(1, 0, "c").hasPreferredReplica());
    }

    /// A follower that lacks the end of an epoch cannot tell a truncation from its own lag.
    @Test
    void aReaderWithAnotherPastIsSentToTheLeader() throws Exception {
        int epoch = fetch(1, 0, "").getLeader().getLeaderEpoch();
        assertFalse(fetch(2, partition(3, epoch), "b").hasProblem());
        assertNotLeader(fetch(2, partition(3, epoch + 7), "b"));
    }

    /// What the follower cannot tell is asked of the leader, for a reader who takes an answer from any broker.
    @Test
    void whatAFollowerCannotServeIsPassedOn() throws Exception {
        int epoch = fetch(1, 0, "").getLeader().getLeaderEpoch();
        for (var unknown :
                List.of(FetchPartition.newBuilder().setTopic(TOPIC).setOffset(4).build(), partition(3, epoch + 7))) {
            var told = cluster.node(2)
                    .consumer()
                    .fetch(FetchRequest.newBuilder()
                            .setRack("b")
                            .addPartitions(unknown)
                            .build())
                    .getPartitions(0);
            assertTrue(told.hasProblem());
            assertNotEquals(
                    ErrorReason.ERROR_REASON_NOT_LEADER, told.getProblem().getReason(), told::toString);
        }
    }

    private static void assertNotLeader(FetchedPartition fetched) {
        assertEquals(ErrorReason.ERROR_REASON_NOT_LEADER, fetched.getProblem().getReason(), fetched::toString);
        assertFalse(
                fetched.getProblem().getMetadataOrDefault("leader_address", "").isEmpty());
    }

    private void append(String value) {
        assertTrue(cluster.node(1).append(TOPIC, 0, value).getFirst().hasAppended());
    }

    private FetchPartition partition(long offset, int lastEpoch) {
        return FetchPartition.newBuilder()
                .setTopic(TOPIC)
                .setOffset(offset)
                .setLastLeaderEpoch(lastEpoch)
                .build();
    }

    private FetchRequest.Builder request(long offset, String rack) {
        return fetchOf(TOPIC, 0, offset).setRack(rack);
    }

    private FetchedPartition fetch(int node, long offset, String rack) {
        return fetch(node, request(offset, rack));
    }

    private FetchedPartition fetch(int node, FetchPartition partition, String rack) {
        return fetch(node, FetchRequest.newBuilder().setRack(rack).addPartitions(partition));
    }

    private FetchedPartition fetch(int node, FetchRequest.Builder request) {
        request.setRouting(Routing.ROUTING_LEADER_ONLY);
        return cluster.node(node).consumer().fetch(request.build()).getPartitions(0);
    }
}
