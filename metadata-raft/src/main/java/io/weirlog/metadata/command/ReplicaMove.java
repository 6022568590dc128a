package io.weirlog.metadata.command;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.PartitionImage;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The reassignment of one partition.
///
/// @param target the target replicas, preferred leader first; empty to cancel the reassignment in progress
/// @param plannedAt the partition epoch that the target was derived from. From feature level 4 on it must still hold
public record ReplicaMove(TopicPartition partition, Optional<List<BrokerId>> target, OptionalLong plannedAt) {
    public ReplicaMove {
        target = target.map(List::copyOf);
    }

    public ReplicaMove(TopicPartition partition, Optional<List<BrokerId>> target) {
        this(partition, target, OptionalLong.empty());
    }

    /// A move that the cluster has planned by itself, and that yields to any other change of the partition.
    public static ReplicaMove planned(TopicPartition id, PartitionImage from, List<BrokerId> target) {
        return new ReplicaMove(id, Optional.of(target), OptionalLong.of(from.partitionEpoch()));
    }
}
