package io.weirlog.server;

import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.testing.Await;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DescribeTopicRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster with the lowest `max.request.bytes`.
@Timeout(120)
@Tag("slow")
class SmallRequestsTest {
    private static final String TOPIC = "orders";

    /// It gets several batches in one message, which is larger than any request.
    @Test
    void aFollowerThatWasAwayCatchesUp(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1).with(RequestKeys.MAX_REQUEST_BYTES, "64KiB")) {
            cluster.start(1, 2);
            var admin = cluster.node(1).admin();
            var _ = admin.createTopic(CreateTopicRequest.newBuilder()
                    .setName(TOPIC)
                    .setPartitions(1)
                    .setReplicationFactor(2)
                    .build());
            cluster.stop(2);
            for (var i = 0; i < 10; i++) {
                cluster.node(1).append(TOPIC, 0, "x".repeat(50_000));
            }
            cluster.start(2);
            var topic = DescribeTopicRequest.newBuilder().setName(TOPIC).build();
            Await.await(
                    "both replicas are in sync",
                    () -> admin.describeTopic(topic).getTopic().getPartitions(0).getInSyncReplicasCount() == 2);
        }
    }

    @Test
    void aFollowerTakesAStoredBatchAboveItsOwnLimit(@TempDir Path folder) throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1).with(2, RequestKeys.MAX_REQUEST_BYTES, "64KiB")) {
            cluster.start(1, 2);
            var admin = cluster.node(1).admin();
            var _ = admin.createTopic(CreateTopicRequest.newBuilder()
                    .setName(TOPIC)
                    .setPartitions(1)
                    .setReplicationFactor(2)
                    .build());
            cluster.stop(2);
            cluster.node(1).append(TOPIC, 0, "x".repeat(900_000));
            cluster.start(2);
            var topic = DescribeTopicRequest.newBuilder().setName(TOPIC).build();
            Await.await(
                    "both replicas are in sync",
                    () -> admin.describeTopic(topic).getTopic().getPartitions(0).getInSyncReplicasCount() == 2);
        }
    }
}
