package io.weirlog.client;

import io.weirlog.common.BrokerId;
import io.weirlog.v1.Partition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// A partition of a topic as one broker knows it. The offsets and the size are those of that broker's own replica,
/// or of the leader's if it has none; they are empty while the leader does not answer.
public final class PartitionDescription {
    private final Partition proto;

    PartitionDescription(Partition proto) {
        this.proto = proto;
    }

    public int partition() {
        return proto.getPartition();
    }

    /// Returns the leader, or empty while the partition has none.
    public Optional<LeaderDescription> leader() {
        return proto.hasLeader() ? Optional.of(FromProto.leader(proto.getLeader())) : Optional.empty();
    }

    /// Returns the replicas, with the preferred leader first.
    public List<BrokerId> replicas() {
        return proto.getReplicasList().stream().map(BrokerId::new).toList();
    }

    public List<BrokerId> inSyncReplicas() {
        return proto.getInSyncReplicasList().stream().map(BrokerId::new).toList();
    }

    /// Replicas that a reassignment is adding.
    public List<BrokerId> addingReplicas() {
        return proto.getAddingReplicasList().stream().map(BrokerId::new).toList();
    }

    /// Returns the replicas that a reassignment removes once the others are in sync.
    public List<BrokerId> removingReplicas() {
        return proto.getRemovingReplicasList().stream().map(BrokerId::new).toList();
    }

    /// Returns the leader epoch, which increases with each leader change.
    public int leaderEpoch() {
        return proto.getLeaderEpoch();
    }

    /// Returns the partition epoch, which increases with each change of the partition's state.
    public long partitionEpoch() {
        return proto.getPartitionEpoch();
    }

    public OptionalLong logStartOffset() {
        return proto.hasLogStartOffset() ? OptionalLong.of(proto.getLogStartOffset()) : OptionalLong.empty();
    }

    public OptionalLong highWatermark() {
        return proto.hasHighWatermark() ? OptionalLong.of(proto.getHighWatermark()) : OptionalLong.empty();
    }

    public OptionalLong logEndOffset() {
        return proto.hasLogEndOffset() ? OptionalLong.of(proto.getLogEndOffset()) : OptionalLong.empty();
    }

    public OptionalLong sizeBytes() {
        return proto.hasSizeBytes() ? OptionalLong.of(proto.getSizeBytes()) : OptionalLong.empty();
    }

    @Override
    public String toString() {
        return "PartitionDescription[" + proto.getPartition() + ", leader "
                + leader().map(l -> l.broker().toString()).orElse("none") + "]";
    }
}
