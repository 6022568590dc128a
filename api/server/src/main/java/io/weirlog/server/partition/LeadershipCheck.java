package io.weirlog.server.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicPartition;
import io.weirlog.replication.ReplicaManager;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Whether a partition's leader may say what is final for a client, or the latest: a broker that was paused or cut
/// off judges by a state that others may have left behind.
///
/// Records that are committed, and appends that are acknowledged, need no such question.
public final class LeadershipCheck {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ReplicaManager partitions;

    public LeadershipCheck(ReplicaManager partitions) {
        this.partitions = partitions;
    }

    /// To be asked after the judgement.
    ///
    /// @param epoch under which it was made
    /// @return completes on any thread, possibly before this returns; false: another broker is to be asked, or this
    ///     one again
    public CompletableFuture<Boolean> in(TopicPartition id, LeaderEpoch epoch) {
        return partitions.confirmLeader(id, epoch, TIMEOUT).exceptionally(_ -> false);
    }
}
