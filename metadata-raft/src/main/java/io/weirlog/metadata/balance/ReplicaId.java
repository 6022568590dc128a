package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import java.util.stream.Stream;

/// One broker's replica of a partition.
public record ReplicaId(TopicPartition partition, BrokerId broker) {
    /// Returns the replicas outside the in-sync sets, including those that reassignments add.
    public static Stream<ReplicaId> outOfSync(MetadataImage image) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.inSyncReplicas().size()
                                < partition.replicas().size())
                        .flatMap(partition -> partition.replicas().stream()
                                .filter(broker -> !partition.inSyncReplicas().contains(broker))
                                .map(broker ->
                                        new ReplicaId(new TopicPartition(topic.id(), partition.partition()), broker))));
    }
}
