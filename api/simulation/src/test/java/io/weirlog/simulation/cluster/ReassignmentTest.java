package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.Calls;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.AlterRebalanceRequest;
import io.weirlog.v1.BalanceServiceGrpc;
import io.weirlog.v1.CheckHealthRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ListReassignmentsRequest;
import io.weirlog.v1.MoveResult;
import io.weirlog.v1.Partition;
import io.weirlog.v1.PartitionMove;
import io.weirlog.v1.RebalanceAction;
import io.weirlog.v1.Replicas;
import io.weirlog.v1.StartRebalanceRequest;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@VirtualTime
class ReassignmentTest {
    private static final int VALUE_BYTES = 60_000;
    private static final int VALUES = 20;
    private static final long BYTES_PER_SECOND = 256 * 1024;

    @Test
    void whatIsAddedIsThrottled() throws Exception {
        try (var cluster = new VirtualCluster(3, 1)
                .with(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, Long.toString(BYTES_PER_SECOND))) {
            cluster.start(1, 2, 3);
            cluster.node(3).createOn("large", 1);
            for (int i = 0; i < VALUES; i++) {
                append(cluster, "large", "x".repeat(VALUE_BYTES));
            }
            long begunNanos = System.nanoTime();
            assertFalse(move(cluster, "large", true, 2).hasProblem());
            await(() -> cluster.node(1)
                    .admin()
                    .listReassignments(ListReassignmentsRequest.getDefaultInstance())
                    .getReassignmentsList()
                    .isEmpty());
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos);
            long leastMillis = (VALUES * VALUE_BYTES - 2 * BYTES_PER_SECOND) * 1_000L / BYTES_PER_SECOND;
            assertTrue(millis >= leastMillis, millis + " ms, at least " + leastMillis);
            await(() -> cluster.node(2).replicas("large").getFirst().getLeading());
            assertEquals(VALUES, cluster.node(2).replicas("large").getFirst().getLogEndOffset());
        }
    }

    @Test
    void aMoveUnderWayIsKeptSeenAndCalledOffAndSlowsNoReplicaInSync() throws Exception {
        try (var cluster = new VirtualCluster(3, 1).with(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "1KiB")) {
            cluster.start(1, 2, 3);
            cluster.node(3).createOn("large", 1);
            for (int i = 0; i < VALUES; i++) {
                append(cluster, "large", "x".repeat(VALUE_BYTES));
            }
            assertFalse(move(cluster, "large", true, 2).hasProblem());
            await(() -> cluster.node(2).replicas("large").stream().anyMatch(replica -> replica.getLogEndOffset() > 0));
            // One stream carries both topics. Each of these records would take a minute at the rate of the move.
            cluster.node(3).createOn("busy", 1, 2);
            await(() -> describe(cluster, "busy").getInSyncReplicasCount() == 2);
            for (int i = 0; i < VALUES; i++) {
                append(cluster, "busy", "y".repeat(VALUE_BYTES));
                assertEquals(2, describe(cluster, "busy").getInSyncReplicasCount());
            }
            var ongoing = cluster.node(3)
                    .admin()
                    .listReassignments(ListReassignmentsRequest.getDefaultInstance())
                    .getReassignments(0);
            assertEquals(List.of(2), ongoing.getAddingReplicasList());
            assertEquals(List.of(1), ongoing.getRemovingReplicasList());
            assertEquals(
                    ErrorReason.ERROR_REASON_REASSIGNMENT_IN_PROGRESS,
                    move(cluster, "large", true, 3).getProblem().getReason());
            // A broker that comes back goes on.
            cluster.stop(2);
            cluster.start(2);
            await(() -> !cluster.node(2).replicas("large").isEmpty());
            assertEquals(List.of(1, 2), describe(cluster, "large").getReplicasList());
            assertTrue(cluster.node(1).replicas("large").getFirst().getLeading());
            assertFalse(move(cluster, "large", true).hasProblem(), "called off");
            assertEquals(List.of(1), describe(cluster, "large").getReplicasList());
            await(() -> cluster.node(2).replicas("large").isEmpty());
            assertEquals(
                    ErrorReason.ERROR_REASON_NO_REASSIGNMENT,
                    move(cluster, "large", true).getProblem().getReason());
            assertEquals(
                    ErrorReason.ERROR_REASON_UNKNOWN_BROKER,
                    move(cluster, "large", false, 9).getProblem().getReason());
            assertEquals(
                    ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                    move(cluster, "none", false, 1).getProblem().getReason());
        }
    }

    /// The test damages either the staying replica alone, or both.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aReplicaStaysWhileItMayHaveTheLastGoodCopy(int damaged) throws Exception {
        try (var cluster = new VirtualCluster(3, 1)) {
            cluster.start(1, 2, 3);
            cluster.node(1).createOn("orders", 1, 2);
            append(cluster, "orders", "first");
            await(() -> cluster.node(2).replicas("orders").stream().anyMatch(replica -> replica.getLogEndOffset() > 0));
            cluster.stop(2);
            for (var id = 1; id <= damaged; id++) {
                var segment = segment(cluster, id);
                cluster.disk(id).flipBit(segment, 8 * (cluster.disk(id).sizeBytes(segment) - 2));
            }
            awaitDamageOfFirstRecord(cluster);

            var request =
                    AlterReassignmentsRequest.newBuilder().setRequestId(ByteString.copyFromUtf8("one id, repeated"));
            request.addMovesBuilder().setTopic("orders").getTargetBuilder().addBrokerIds(1);
            Supplier<MoveResult> shrink = () ->
                    cluster.node(3).admin().alterReassignments(request.build()).getResults(0);
            assertEquals(
                    ErrorReason.ERROR_REASON_WOULD_LOSE_RECORDS,
                    shrink.get().getProblem().getReason());

            cluster.start(2);
            await(() -> !shrink.get().hasProblem());
            assertEquals(List.of(1), describe(cluster, "orders").getReplicasList());
            assertEquals(damaged == 2, cluster.node(1).fetch("orders", 0, 0).hasProblem());
        }
    }

    @Test
    void aRebalanceStaysWhileItsPartialCopyMayBeTheLastGoodOne() throws Exception {
        try (var cluster = new VirtualCluster(2, 1).with(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "65536")) {
            cluster.start(1, 2);
            cluster.node(1).createOn("orders", 1);
            for (int i = 0; i < 2 * VALUES; i++) {
                append(cluster, "orders", "x".repeat(VALUE_BYTES));
            }
            var calls = cluster.node(1).client().calls();
            calls.call(
                    BalanceServiceGrpc.getStartRebalanceMethod(),
                    StartRebalanceRequest.newBuilder().addRemovedBrokerIds(1).build());
            await(() -> cluster.node(2).replicas("orders").stream().anyMatch(replica -> replica.getLogEndOffset() > 0));
            alter(calls, RebalanceAction.REBALANCE_ACTION_PAUSE);
            cluster.stop(2);
            cluster.disk(1).flipBit(segment(cluster, 1), 8L * VALUE_BYTES / 2);
            awaitDamageOfFirstRecord(cluster);

            var refusal =
                    assertThrows(WeirlogException.class, () -> alter(calls, RebalanceAction.REBALANCE_ACTION_CANCEL));
            assertTrue(refusal.toString().contains("last good copy"), refusal::toString);

            cluster.start(2);
            await(() -> !cluster.node(1).fetch("orders", 0, 0).hasProblem());
            alter(calls, RebalanceAction.REBALANCE_ACTION_CANCEL);
        }
    }

    private static void alter(Calls calls, RebalanceAction action) {
        calls.call(
                BalanceServiceGrpc.getAlterRebalanceMethod(),
                AlterRebalanceRequest.newBuilder().setAction(action).build());
    }

    private static Path segment(VirtualCluster cluster, int id) {
        return cluster.dataDirectory(id).resolve("orders-0/00000000000000000000.log");
    }

    private static void awaitDamageOfFirstRecord(VirtualCluster cluster) {
        assertTrue(cluster.node(1).fetch("orders", 0, 0).hasProblem());
        await(() -> cluster.node(1)
                .cluster()
                .checkHealth(CheckHealthRequest.getDefaultInstance())
                .toString()
                .contains("offsets 0 to 0"));
    }

    private static void append(VirtualCluster cluster, String topic, String value) {
        var result = cluster.node(1).append(topic, 0, value).getFirst();
        assertTrue(result.hasAppended(), result::toString);
    }

    /// To nowhere: called off.
    private static MoveResult move(VirtualCluster cluster, String topic, boolean onlySettled, Integer... target) {
        var move = PartitionMove.newBuilder().setTopic(topic);
        if (target.length > 0) {
            move.setTarget(Replicas.newBuilder().addAllBrokerIds(Arrays.asList(target)));
        }
        return cluster.node(3)
                .admin()
                .alterReassignments(AlterReassignmentsRequest.newBuilder()
                        .addMoves(move)
                        .setOnlySettled(onlySettled)
                        .build())
                .getResults(0);
    }

    private static Partition describe(VirtualCluster cluster, String topic) {
        return cluster.node(3).describe(topic).getPartitions(0);
    }
}
