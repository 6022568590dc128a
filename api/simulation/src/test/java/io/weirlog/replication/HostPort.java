package io.weirlog.replication;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.partition.PartitionHost;
import java.util.Optional;

/// The simulator's way to the host of a partition, whose watermark outlives its views.
public final class HostPort {
    private HostPort() {}

    public static Optional<PartitionHost> find(ReplicaManager partitions, TopicPartition id) {
        return partitions.hosted().find(id);
    }

    /// The first half of a release: the broker no longer lists the partition, but its shard still runs it.
    public static void forget(ReplicaManager partitions, TopicPartition id) {
        var _ = partitions.hosted().remove(id);
    }
}
