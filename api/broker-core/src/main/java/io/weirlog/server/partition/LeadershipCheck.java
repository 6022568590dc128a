package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.ReplicaManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Confirms that this broker still leads a partition, before an answer that a client treats as final or latest. A
/// paused or isolated broker may have stale state. Committed records and acknowledged appends need no check.
public final class LeadershipCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ReplicaManager partitions;

    public LeadershipCheck(ReplicaManager partitions) {
        this.partitions = partitions;
    }

    /// Confirms the leadership. Call it after computing the answer, not before.
    ///
    /// @param epoch the leader epoch in which the answer was computed
    /// @return completes on any thread, possibly before this returns; false if the leadership is not confirmed, so
    ///     that the client must retry here or at another broker
    public CompletableFuture<Boolean> in(TopicPartition id, LeaderEpoch epoch) {
        return partitions.confirmLeader(id, epoch, TIMEOUT).exceptionally(_ -> false);
    }
}
