package io.weirlog.client;

import com.google.protobuf.ByteString;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.DescribeClusterResponse;
import io.weirlog.v1.Problem;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/// Periodically checks whether the subscribed topics have new partitions. Only the consumer's thread calls it;
/// responses arrive on network threads.
final class AddedPartitions {
    private final Collection<String> topics;
    private final UnaryCalls calls;
    private final long ageNanosMax;
    private final AtomicReference<Optional<DescribeClusterResponse>> answer = new AtomicReference<>(Optional.empty());
    private long askedNanos = System.nanoTime();

    /// A topic's current id and partition count.
    record Topic(String name, ByteString id, int partitions) {}

    AddedPartitions(Collection<String> topics, UnaryCalls calls) {
        this.topics = topics;
        this.calls = calls;
        this.ageNanosMax = calls.connections().config().metadataMaxAge().toNanos();
    }

    /// Requests metadata if that is due, and returns the topics received since the last call.
    Collection<Topic> look() {
        if (topics.isEmpty()) {
            return List.of();
        }
        var nowNanos = System.nanoTime();
        if (nowNanos - askedNanos >= ageNanosMax) {
            askedNanos = nowNanos;
            ask();
        }
        if (answer.get().isEmpty()) {
            return List.of();
        }
        return answer.getAndSet(Optional.empty()).stream()
                .flatMap(cluster -> cluster.getTopicsList().stream())
                .map(topic -> new Topic(topic.getTopic(), topic.getTopicId(), topic.getPartitionsCount()))
                .toList();
    }

    private void ask() {
        calls.ask(
                ClusterServiceGrpc.getDescribeClusterMethod(),
                DescribeClusterRequest.newBuilder().addAllTopics(topics).build(),
                calls.connections().config().requestTimeout(),
                new UnaryCalls.Done<>() {
                    @Override
                    public void answered(DescribeClusterResponse cluster) {
                        answer.set(Optional.of(cluster));
                    }

                    @Override
                    public void failed(Problem problem) {
                        // The next periodic check retries.
                    }
                });
    }
}
