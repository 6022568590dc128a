package io.weirlog.server.coordinator;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.partition.PartitionView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The partitions of internal topics on this broker, as coordinators need them. See [ReplicaManager] for each.
public interface CoordinatorPartitions {
    Optional<PartitionView> view(TopicPartition partition);

    /// Whether this broker leads the partition with fewer replicas in sync than `min.insync.replicas`: nothing is
    /// committed then.
    boolean isUnderMinInSync(TopicPartition partition);

    void append(TopicPartition partition, AppendCommand command);

    /// Calls `wake` once the high watermark has passed `at`, or the partition has another role.
    void watch(TopicPartition partition, Offset at, Runnable wake);

    /// Whether this broker still led the partition in `epoch` when this was called.
    CompletableFuture<Boolean> confirmLeader(TopicPartition partition, LeaderEpoch epoch, Duration timeout);

    static CoordinatorPartitions of(ReplicaManager partitions) {
        return new CoordinatorPartitions() {
            @Override
            public Optional<PartitionView> view(TopicPartition partition) {
                return partitions.view(partition);
            }

            @Override
            public boolean isUnderMinInSync(TopicPartition partition) {
                return partitions.isUnderMinInSync(partition);
            }

            @Override
            public void append(TopicPartition partition, AppendCommand command) {
                partitions.append(partition, command);
            }

            @Override
            public void watch(TopicPartition partition, Offset at, Runnable wake) {
                var _ = partitions.watch(partition, at, wake);
            }

            @Override
            public CompletableFuture<Boolean> confirmLeader(
                    TopicPartition partition, LeaderEpoch epoch, Duration timeout) {
                return partitions.confirmLeader(partition, epoch, timeout);
            }
        };
    }
}
