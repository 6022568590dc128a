package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.server.restore.RestoreScene.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ListReassignmentsRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The disks have all that local retention keeps before the archive goes.
@Tag("slow")
@VirtualTime
class SwitchOffTest {
    private static final Map<String, String> OFF =
            Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true");

    private static void alter(VirtualNode node, Map<String, String> configs) {
        node.admin()
                .withDeadlineAfter(9, TimeUnit.SECONDS)
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName("orders")
                        .putAllSetConfigs(configs)
                        .build());
    }

    private static long missing(VirtualNode node) {
        return node.client().admin().describeArchive(Optional.empty()).getBrokersList().stream()
                .mapToLong(BrokerArchiveStatus::getDownloadRecords)
                .sum();
    }

    private static boolean isArchived(VirtualNode node) {
        return node.client().admin().describeArchive(Optional.empty()).getTopicsCount() > 0;
    }

    /// Broker 2 is absent and the store is down at the switch-off, and no disk has a record.
    @Test
    void aRestoredTopicIsDownloadedByAllReplicasFirst() {
        var store = new FaultyStore();
        try (var cluster = new VirtualCluster(2, 1).withArchive(store).startAll()) {
            var node = cluster.node(1);
            var client = node.client();
            node.admin()
                    .createTopic(CreateTopicRequest.newBuilder()
                            .setName("orders")
                            .setPartitions(2)
                            .setReplicationFactor(2)
                            .putAllConfigs(TIERED)
                            .putConfigs("local.retention.bytes", "0")
                            .putConfigs("min.insync.replicas", "1")
                            .build());
            write(client, "orders", 0, 10);
            write(client, "orders", 1, 10);
            var written = records(client, "orders");
            client.admin().deleteTopic("orders");
            assertEquals(
                    List.of(),
                    restore(client, RestoreOptions.deletedTopic("orders")).problems());

            store.inject((_, _) -> FaultyStore.Fault.UNAVAILABLE);
            alter(node, Map.of("local.retention.bytes", "-1"));
            await(() -> missing(node) == 40);
            var compacted = new HashMap<>(OFF);
            compacted.put("cleanup.policy", "compact");
            var refusal = assertThrows(StatusRuntimeException.class, () -> alter(node, compacted))
                    .toString();
            assertTrue(refusal.contains("download up to 20 archived records"), refusal);
            cluster.stop(2);

            alter(node, OFF);

            store.calm();
            await(() -> missing(node) == 0);
            assertTrue(client.admin()
                    .describeArchive(Optional.empty())
                    .getTopics(0)
                    .getSwitchingOff());
            cluster.start(2);
            await(() -> !isArchived(node));
            var moves = AlterReassignmentsRequest.newBuilder();
            moves.addMovesBuilder().setTopic("orders").getTargetBuilder().addBrokerIds(2);
            node.admin().alterReassignments(moves.build());
            await(() -> node.admin()
                            .listReassignments(ListReassignmentsRequest.getDefaultInstance())
                            .getReassignmentsCount()
                    == 0);
            assertEquals(written, records(client, "orders"));
        }
    }

    @Test
    void aDownloadLeavesAQuotaToTheWriters() {
        try (var cluster =
                new VirtualCluster(1, 1).withArchive(new FaultyStore()).startAll()) {
            var node = cluster.node(1);
            var client = node.client();
            node.create("orders", 1, TIERED);
            write(client, "orders", 0, 100);
            client.admin().deleteTopic("orders");
            node.limitStoredBytes("orders", 500);
            restore(client, RestoreOptions.deletedTopic("orders"));

            await(() -> client.admin()
                    .describeArchive(Optional.empty())
                    .getBrokers(0)
                    .getDownloadProblem()
                    .contains("quota"));
            assertEquals(100, missing(node));
            write(client, "orders", 0, 1);

            alter(node, OFF);
            client.admin().deleteTopic("orders");
            assertEquals(
                    List.of(),
                    restore(client, RestoreOptions.deletedTopic("orders")).problems());
            node.limitStoredBytes("orders", 1_000_000);
            await(() -> missing(node) == 0);
            assertTrue(isArchived(node), "a restore cancels a pending switch-off");
            alter(node, OFF);
            assertFalse(isArchived(node));
        }
    }
}
