package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.weirlog.internal.v1.AwaitTopicRequest;
import io.weirlog.internal.v1.BrokerServiceGrpc;
import io.weirlog.internal.v1.Caller;
import io.weirlog.internal.v1.DescribeBrokerRequest;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ConsumerServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FetchPartition;
import io.weirlog.v1.FetchRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class NodeStopTest {
    private static final int WAIT_MILLIS = 30_000;

    @TempDir
    private Path directory;

    /// As another broker does that has just created a topic.
    @Test
    @Timeout(60)
    void whoWaitsForSomethingDoesNotHoldUpTheStop() throws Exception {
        var node = TestNode.start(directory);
        try {
            var cluster = node.cluster().describeCluster(DescribeClusterRequest.getDefaultInstance());
            var broker = cluster.getBrokers(0);
            var caller = Caller.newBuilder()
                    .setClusterId(cluster.getClusterId())
                    .setFromNodeId(9)
                    .setToNodeId(broker.getBrokerId());
            var channel = NettyChannelBuilder.forTarget(broker.getInternalAddress())
                    .usePlaintext()
                    .build();
            var _ = BrokerServiceGrpc.newFutureStub(channel)
                    .awaitTopic(AwaitTopicRequest.newBuilder()
                            .setCaller(caller)
                            .setTopicId(ByteString.copyFrom(new byte[16]))
                            .setMetadataIndex(Long.MAX_VALUE)
                            .setWaitMillisMax(WAIT_MILLIS)
                            .build());
            // That one has begun once this is answered.
            BrokerServiceGrpc.newBlockingStub(channel)
                    .describeBroker(
                            DescribeBrokerRequest.newBuilder().setCaller(caller).build());
            channel.shutdownNow();
        } finally {
            assertTimeout(Duration.ofMillis(WAIT_MILLIS / 2), node::close);
        }
    }

    /// As clients do that balance over several nodes.
    @Test
    @Timeout(60)
    void whoWatchesTheHealthDoesNotHoldUpTheStop() throws Exception {
        try (var cluster = new TestCluster(directory, 1, 1).with(RequestKeys.SHUTDOWN_GRACE, "1m")) {
            cluster.start(1);
            var node = cluster.node(1);
            var watch = new StreamProbe<HealthCheckResponse>();
            HealthGrpc.newStub(node.channel).watch(HealthCheckRequest.getDefaultInstance(), watch);
            assertEquals(HealthCheckResponse.ServingStatus.SERVING, watch.next().getStatus());
            assertTimeout(Duration.ofMillis(WAIT_MILLIS), node.node::close);
            assertEquals(
                    HealthCheckResponse.ServingStatus.NOT_SERVING, watch.next().getStatus());
            assertEquals(ErrorReason.ERROR_REASON_SHUTTING_DOWN, watch.failure().getReason());
        }
    }

    /// Wherever the partitions are led: here, elsewhere, or at several brokers.
    @Test
    @Timeout(90)
    void whoWaitsForRecordsIsAnsweredBeforeTheStop() throws Exception {
        try (var cluster = TestCluster.ofThree(directory, "orders", 3)) {
            var node = cluster.node(1);
            var fetches = Stream.of(List.of(0), List.of(1), List.of(0, 1, 2))
                    .map(partitions ->
                            ConsumerServiceGrpc.newFutureStub(node.channel).fetch(waiting(partitions)))
                    .toList();
            // They have come once this is answered.
            node.fetch("orders", 0, 0);
            assertTimeout(Duration.ofMillis(WAIT_MILLIS / 2), node.node::close);
            for (var fetch : fetches) {
                var answer = fetch.get(20, TimeUnit.SECONDS);
                assertTrue(
                        answer.getPartitionsList().stream()
                                .allMatch(each -> each.getRecords().getRecordsCount() == 0),
                        answer::toString);
            }
        }
    }

    private static FetchRequest waiting(List<Integer> partitions) {
        var request = FetchRequest.newBuilder()
                .setMinBytes(1)
                .setMaxWait(com.google.protobuf.Duration.newBuilder().setSeconds(WAIT_MILLIS / 1000));
        partitions.forEach(partition -> request.addPartitions(
                FetchPartition.newBuilder().setTopic("orders").setPartition(partition)));
        return request.build();
    }
}
