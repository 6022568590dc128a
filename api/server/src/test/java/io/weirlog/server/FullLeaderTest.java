package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.Acks;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.Replicas;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The reserve of broker 2 exceeds the free space, so it refuses appends, but has enough room to follow.
@Tag("slow")
@Timeout(120)
class FullLeaderTest {
    @TempDir
    private Path folder;

    @Test
    void itHandsOverUnlessTheMinimumNeedsItsDisk() {
        long reserveBytes = folder.toFile().getUsableSpace() / 2 * 3;
        assumeTrue(reserveBytes <= 1L << 40, "disk.reserve cannot exceed the free space of this disk");
        try (var cluster = new TestCluster(folder, 2, 1)
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "6000")
                .with(ControllerKeys.DISK_TIMEOUT_MS, "30000")
                .with(1, StorageKeys.DISK_RESERVE, "1MiB")
                .with(2, StorageKeys.DISK_RESERVE, Long.toString(reserveBytes))
                .startAll()) {
            var node = cluster.node(1);
            create(node, "needed", 2);
            create(node, "spare", 1);

            await(() -> append(node, "spare") == Status.Code.OK);

            var spare = node.describe("spare").getPartitions(0);
            assertEquals(1, spare.getLeader().getBrokerId());
            assertEquals(2, spare.getInSyncReplicasCount());
            await(() -> append(node, "needed") == Status.Code.RESOURCE_EXHAUSTED);
            assertEquals(2, node.describe("needed").getPartitions(0).getLeader().getBrokerId());
        }
    }

    private static void create(TestNode node, String topic, int minInSync) {
        var _ = node.admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .putConfigs("min.insync.replicas", Integer.toString(minInSync))
                        .addReplicas(Replicas.newBuilder().addAllBrokerIds(List.of(2, 1)))
                        .build());
    }

    /// Returns the status of the call.
    private static Status.Code append(TestNode node, String topic) {
        try {
            var _ = node.producer()
                    .append(AppendRequest.newBuilder()
                            .setTopic(topic)
                            .setPartition(0)
                            .setAcks(Acks.ACKS_ALL)
                            .setRecords(TestNode.records("v"))
                            .build());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }
}
