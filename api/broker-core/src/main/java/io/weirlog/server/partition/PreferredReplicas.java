package io.weirlog.server.partition;

import io.weirlog.common.BrokerId;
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
        return topics.image()
                .partition(id)
                .flatMap(partition -> partition.leader())
                .filter(topics.self()::equals)
                .flatMap(leader -> follower(rack, id, leader));
    }

    /// Returns the address of such a follower, or else of the leader. Empty if that is this broker, or nobody leads.
    public Optional<String> sourceElsewhere(String rack, TopicPartition id) {
        return topics.leader(id)
                .map(leader -> follower(rack, id, new BrokerId(leader.getBrokerId()))
                        .orElseGet(() -> PreferredReplica.newBuilder()
                                .setBrokerId(leader.getBrokerId())
                                .setAddress(leader.getAddress())
                                .build()))
                .filter(source -> source.getBrokerId() != topics.self().value())
                .map(PreferredReplica::getAddress);
    }

    private Optional<PreferredReplica> follower(String rack, TopicPartition id, BrokerId leader) {
        var image = topics.image();
        var partition = image.partition(id);
        if (rack.isEmpty()
                || partition.isEmpty()
                || image.broker(leader).flatMap(BrokerImage::rack).equals(Optional.of(rack))) {
            return Optional.empty();
        }
        var near = partition.get().inSyncReplicas().stream()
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
