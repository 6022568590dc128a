package io.weirlog.replication.core;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.EpochEnd;
import java.util.Optional;

/// The leader's answer when a follower opens a session: whether the follower's log is a prefix of the leader's, and if
/// not, where to truncate or start over (R5).
///
/// | follower's log | answer |
/// |---|---|
/// | ends before the leader's begins | start over: what lies between is gone |
/// | has no epoch, thus no record, and ends between two of the leader's batches | follow |
/// | has no epoch and ends within one of the leader's batches | start over with that batch |
/// | has no epoch and ends beyond the leader's | start over |
/// | has led in an earlier epoch than any that the leader knows, and has had no record | follow |
/// | is of epochs that the leader no longer knows | start over: the leader cannot vouch for any of it |
/// | ends before deletes that the leader has dropped, and was not begun without them | start over: it may have the
/// deleted |
/// | lacks deletes from beyond the leader's end | start over: the leader may have the deleted |
/// | its last epoch is the leader's too, and ends there no later | follow |
/// | anything else | diverged: the leader's last epoch that is not after the follower's, and where it ends |
///
/// A follower of a tiered log begins at [LogOutline#tailStart] if it starts over or has no record.
sealed interface DivergenceCheck {
    record Prefix() implements DivergenceCheck {}

    record Diverged(LeaderEpoch epoch, Offset end) implements DivergenceCheck {}

    /// @param common the leader's last epoch that is not after the follower's, if only compaction requires the restart
    record StartOver(Offset start, Optional<EpochEnd> common) implements DivergenceCheck {
        StartOver(Offset start) {
            this(start, Optional.empty());
        }
    }

    /// @param droppedDeletesEnd the offset before which compaction has removed tombstones and markers from the
    ///     follower's log
    static DivergenceCheck of(
            LogOutline leader, Optional<LeaderEpoch> lastEpoch, Offset logEnd, Offset droppedDeletesEnd) {
        var check = compare(leader, lastEpoch, logEnd, droppedDeletesEnd);
        var tail = leader.tailStart().orElse(Offset.ZERO);
        boolean copiesArchived = check instanceof StartOver(var start, var _)
                ? start.isBefore(tail)
                : (lastEpoch.isEmpty() || logEnd.equals(Offset.ZERO)) && logEnd.isBefore(tail);
        return copiesArchived ? new StartOver(tail) : check;
    }

    private static DivergenceCheck compare(
            LogOutline leader, Optional<LeaderEpoch> lastEpoch, Offset logEnd, Offset droppedDeletesEnd) {
        if (logEnd.isBefore(leader.start()) && logEnd.isBefore(firstBatch(leader))) {
            return new StartOver(firstBatch(leader));
        }
        if (lastEpoch.isEmpty()) {
            return ofEmpty(leader, logEnd);
        }
        if (leader.earliestEpoch()
                .map(earliest -> earliest.isAfter(lastEpoch.get()))
                .orElse(true)) {
            // A log that ends at 0 has no records that could diverge. Starting over would recreate every partition that
            // its last leader never wrote to, and all of a broker's at once.
            return logEnd.equals(Offset.ZERO) ? new Prefix() : new StartOver(firstBatch(leader));
        }
        if (droppedDeletesEnd.isAfter(leader.end())) {
            return new StartOver(firstBatch(leader));
        }
        var end = leader.endOfEpoch(lastEpoch.get());
        var dropped = leader.droppedDeletesEnd();
        if (logEnd.isBefore(dropped) && droppedDeletesEnd.isBefore(dropped)) {
            return new StartOver(firstBatch(leader), Optional.of(end));
        }
        return end.epoch().equals(lastEpoch.get()) && !logEnd.isAfter(end.endOffset())
                ? new Prefix()
                : new Diverged(end.epoch(), end.endOffset());
    }

    /// Reads the log's oldest batch, which is rarely cached. The usual answers must do without it, because thousands of
    /// sessions open after a restart or an election, and the shard would wait for the disk for each.
    private static Offset firstBatch(LogOutline leader) {
        return leader.batchAt(leader.start());
    }

    /// Checks a follower without records. A deletion in the middle of a batch, on either replica, may have left the
    /// follower's log end inside one of the leader's batches.
    private static DivergenceCheck ofEmpty(LogOutline leader, Offset logEnd) {
        if (logEnd.isAfter(leader.end())) {
            return new StartOver(firstBatch(leader));
        }
        var batch = logEnd.isBefore(leader.start()) ? firstBatch(leader) : leader.batchAt(logEnd);
        return batch.equals(logEnd) ? new Prefix() : new StartOver(batch);
    }
}
