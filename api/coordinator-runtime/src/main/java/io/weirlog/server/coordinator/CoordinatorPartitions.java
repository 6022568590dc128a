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

/// Gives coordinators access to this broker's partitions of internal topics. [ReplicaManager] documents the methods.
public interface CoordinatorPartitions {
    Optional<PartitionView> view(TopicPartition partition);

    /// Whether this broker leads the partition with fewer than `min.insync.replicas` in sync, so nothing commits.
    boolean isUnderMinInSync(TopicPartition partition);

    void append(TopicPartition partition, AppendCommand command);

    /// Calls `wake` once the high watermark has passed `at`, or the partition has another role.
    void watch(TopicPartition partition, Offset at, Runnable wake);

    /// Whether this broker still led the partition in `epoch` when this was called.
    CompletableFuture<Boolean> confirmLeader(TopicPartition partition, LeaderEpoch epoch, Duration timeout);

    long wallMillis();

    static CoordinatorPartitions of(ReplicaManager partitions) {
        return new CoordinatorPartitions() {
            @Override
            public long wallMillis() {
                return partitions.clock().wallMillis();
            }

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
