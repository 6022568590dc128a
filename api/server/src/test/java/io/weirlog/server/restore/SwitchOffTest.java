package io.weirlog.server.restore;

import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.server.restore.RestoreScene.write;
import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.RestoreOptions;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AlterReassignmentsRequest;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.BrokerArchiveStatus;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ListReassignmentsRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The disks have all that local retention keeps before the archive goes.
@Tag("slow")
@Timeout(120)
class SwitchOffTest {
    private static final Map<String, String> OFF =
            Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true");

    @TempDir
    Path folder;

    private static void alter(TestNode node, Map<String, String> configs) {
        node.admin()
                .withDeadlineAfter(9, TimeUnit.SECONDS)
                .alterTopic(AlterTopicRequest.newBuilder()
                        .setName("orders")
                        .putAllSetConfigs(configs)
                        .build());
    }

    private static long missing(TestNode node) {
        return node.client().admin().describeArchive(Optional.empty()).getBrokersList().stream()
                .mapToLong(BrokerArchiveStatus::getDownloadRecords)
                .sum();
    }

    /// A replica that has not taken its topic's configs yet misses no records, and reports a problem instead.
    private static boolean isDownloaded(TestNode node) {
        return node.client().admin().describeArchive(Optional.empty()).getBrokersList().stream()
                .allMatch(broker -> broker.getDownloadRecords() == 0
                        && broker.getDownloadProblem().isEmpty());
    }

    private static boolean isArchived(TestNode node) {
        return node.client().admin().describeArchive(Optional.empty()).getTopicsCount() > 0;
    }

    /// Broker 2 is absent and the store is down at the switch-off, and no disk has a record.
    @Test
    void aRestoredTopicIsDownloadedByAllReplicasFirst() throws Exception {
        var scene = new RestoreScene(folder.resolve("store"));
        try (var cluster = new TestCluster(folder, 2, 1)
                .with(ArchiveKeys.ARCHIVE_URL, scene.root().toString())
                .startAll()) {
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

            var away = Files.move(scene.root(), folder.resolve("unmounted"));
            alter(node, Map.of("local.retention.bytes", "-1"));
            await(() -> missing(node) == 40);
            var compacted = new HashMap<>(OFF);
            compacted.put("cleanup.policy", "compact");
            var refusal = assertThrows(StatusRuntimeException.class, () -> alter(node, compacted))
                    .toString();
            assertTrue(refusal.contains("download up to 20 archived records"), refusal);
            cluster.stop(2);

            alter(node, OFF);

            Files.move(away, scene.root());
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
    void aDownloadLeavesAQuotaToTheWriters() throws Exception {
        try (var node = NodeSetup.in(folder.resolve("node"))
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("store").toString())
                .start()) {
            var client = node.client();
            node.create("orders", 1, TIERED);
            write(client, "orders", 0, 100);
            client.admin().deleteTopic("orders");
            limit(node, 500);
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
            limit(node, 1_000_000);
            await(() -> isDownloaded(node));
            assertTrue(isArchived(node), "a restore cancels a pending switch-off");
            long begunNanos = System.nanoTime();
            alter(node, OFF);
            // The answer waits two seconds at most for the switch-off.
            boolean wasSlow = System.nanoTime() - begunNanos >= TimeUnit.SECONDS.toNanos(2);
            assertTrue(wasSlow || !isArchived(node));
            await(() -> !isArchived(node));
        }
    }

    private static void limit(TestNode node, long bytes) {
        node.client()
                .admin()
                .access()
                .alterCapacityQuota(
                        new CapacitySubject.Topics("orders"),
                        Map.of(CapacityKey.STORED_BYTES, bytes),
                        Set.of(),
                        Optional.empty());
    }
}
