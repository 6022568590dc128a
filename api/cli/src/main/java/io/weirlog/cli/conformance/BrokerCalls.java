package io.weirlog.cli.conformance;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.weirlog.common.Polling;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.PartitionLeader;
import java.time.Duration;
import java.util.List;

/// Sends requests to each broker individually. An ordinary client would pick any broker.
final class BrokerCalls implements AutoCloseable {
    private static final Duration CALL = Duration.ofSeconds(20);
    private static final Duration KNOWN = Duration.ofSeconds(20);

    private final List<ManagedChannel> channels;

    BrokerCalls(List<String> addresses) {
        channels = addresses.stream()
                .map(address ->
                        ManagedChannelBuilder.forTarget(address).usePlaintext().build())
                .toList();
    }

    void create(CreateTopicRequest request) {
        var _ = AdminServiceGrpc.newBlockingStub(channels.getFirst())
                .withDeadlineAfter(CALL)
                .createTopic(request);
    }

    /// Waits until every broker knows the topic and its leaders. Until then, a broker may correctly report an unknown
    /// topic.
    void awaitTopic(String topic, int partitions) {
        var polling = Polling.every(Duration.ofMillis(10), KNOWN);
        for (var channel : channels) {
            while (!knows(channel, topic, partitions)) {
                if (polling.isOver()) {
                    throw new IllegalStateException("not all brokers know of topic " + topic);
                }
                polling.pause();
            }
        }
    }

    private static boolean knows(ManagedChannel channel, String topic, int partitions) {
        try {
            var found = ClusterServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(CALL)
                    .describeCluster(
                            DescribeClusterRequest.newBuilder().addTopics(topic).build());
            return found.getTopicsCount() == 1
                    && found.getTopics(0).getPartitionsList().stream()
                                    .filter(PartitionLeader::hasLeader)
                                    .count()
                            == partitions;
        } catch (StatusRuntimeException e) {
            return false;
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
