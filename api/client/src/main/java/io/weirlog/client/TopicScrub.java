package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.BrokerScrub;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.ScrubTopicRequest;
import java.time.Duration;
import java.util.Collection;

/// One scrub of a topic's replicas: the brokers read them from their disks and validate them. Thread-safe.
public final class TopicScrub {
    private final UnaryCalls calls;
    private final Duration timeout;
    private final ScrubTopicRequest request;

    TopicScrub(UnaryCalls calls, Duration timeout, String topic, Collection<Integer> partitions) {
        this.calls = calls;
        this.timeout = timeout;
        this.request = ScrubTopicRequest.newBuilder()
                .setTopic(topic)
                .addAllPartitions(partitions)
                .setRequestId(ToProto.newRequestId())
                .build();
    }

    /// Starts the scrub at the first call, and returns its progress without waiting for its end.
    ///
    /// @throws WeirlogException `UNKNOWN_TOPIC`, `UNKNOWN_PARTITION`
    public ScrubProgress poll() {
        var answer = calls.call(ClusterServiceGrpc.getScrubTopicMethod(), request, timeout);
        return new ScrubProgress(
                answer.getDone(),
                answer.getBrokersList().stream().map(this::atBroker).toList(),
                answer.getSilentBrokersList().stream().map(BrokerId::new).toList());
    }

    private ScrubProgress.AtBroker atBroker(BrokerScrub scrub) {
        return new ScrubProgress.AtBroker(
                new BrokerId(scrub.getBrokerId()),
                scrub.getReplicasLeft(),
                scrub.getReadBytes(),
                scrub.getDamageList().stream()
                        .map(damage -> new ScrubProgress.Damage(
                                partition(damage.getPartition()),
                                damage.getBaseOffset(),
                                damage.getNextOffset(),
                                damage.getIndexOnly(),
                                damage.getMessage()))
                        .toList(),
                scrub.getDamageTotal(),
                scrub.getUnreadPartitionsList().stream().map(this::partition).toList());
    }

    private PartitionRef partition(int number) {
        return new PartitionRef(request.getTopic(), number);
    }
}
