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
/// @param plannedAt the partition epoch at planning time. From feature level 4 on, a stale epoch fails the move
public record ReplicaMove(TopicPartition partition, Optional<List<BrokerId>> target, OptionalLong plannedAt) {
    public ReplicaMove {
        target = target.map(List::copyOf);
    }

    public ReplicaMove(TopicPartition partition, Optional<List<BrokerId>> target) {
        this(partition, target, OptionalLong.empty());
    }

    /// Creates an automatic move, which is refused if the partition has changed since `from`.
    public static ReplicaMove planned(TopicPartition id, PartitionImage from, List<BrokerId> target) {
        return new ReplicaMove(id, Optional.of(target), OptionalLong.of(from.partitionEpoch()));
    }
}
