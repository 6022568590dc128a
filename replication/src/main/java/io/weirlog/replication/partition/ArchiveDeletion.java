package io.weirlog.replication.partition;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import java.util.concurrent.CompletableFuture;

/// A request to delete records of a tiered partition. The archive's start offset moves first, and replicas follow (A2).
/// The answer waits until this broker has the new archive head, so that the client cannot read the records again.
///
/// @param epoch the leader epoch in which this broker proposed it
record ArchiveDeletion(LeaderEpoch epoch, Offset start, CompletableFuture<DeletionResult> result) {
    void propose(IsrController controller, TopicPartition partition, PartitionLog log) {
        var _ = controller
                .advanceStart(partition, epoch, start, log.epochAt(start.plus(-1)))
                .thenAccept(committed -> {
                    if (!committed) {
                        result.complete(new DeletionResult.Unconfirmed());
                    }
                });
    }

    /// Answers the request if the metadata show its outcome.
    void assigned(PartitionAssignment assignment) {
        var moved = assignment.archive().map(ArchiveHead::start).filter(now -> !now.isBefore(start));
        if (moved.isPresent()) {
            result.complete(new DeletionResult.Begins(moved.get()));
        } else if (!assignment.leaderEpoch().equals(epoch)) {
            result.complete(new DeletionResult.NotLeader());
        } else if (assignment.logConfig().localRetention().isEmpty()) {
            result.complete(new DeletionResult.Unconfirmed());
        }
    }
}
