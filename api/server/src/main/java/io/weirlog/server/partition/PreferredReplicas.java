package io.weirlog.server.partition;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.v1.PreferredReplica;
import java.util.Optional;

/// Chooses the preferred read replica (KIP-392): a follower in the reader's rack, if the leader is not in it.
public final class PreferredReplicas {
    private final TopicLookup topics;

    public PreferredReplicas(TopicLookup topics) {
        this.topics = topics;
    }

    /// Returns an in-sync follower in this rack that is neither fenced nor draining. Partitions are spread over several
    /// such followers. Empty unless this broker is the leader.
    public Optional<PreferredReplica> in(String rack, TopicPartition id) {
        var image = topics.image();
        var partition = image.partition(id);
        if (rack.isEmpty()
                || partition.isEmpty()
                || !partition.get().leader().equals(Optional.of(topics.self()))
                || image.broker(topics.self()).flatMap(BrokerImage::rack).equals(Optional.of(rack))) {
            return Optional.empty();
        }
        var near = partition.get().inSyncReplicas().stream()
                .filter(replica -> !replica.equals(topics.self()))
                .flatMap(replica -> image.broker(replica).stream())
                .filter(broker -> broker.rack().equals(Optional.of(rack)) && !broker.fenced() && !broker.draining())
                .toList();
        return near.isEmpty()
                ? Optional.empty()
                : Optional.of(near.get(id.partition() % near.size()))
                        .map(broker -> PreferredReplica.newBuilder()
                                .setBrokerId(broker.id().value())
                                .setAddress(TopicLookup.clientAddress(broker))
                                .build());
    }
}
