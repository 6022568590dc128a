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
}
