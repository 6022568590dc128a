package io.weirlog.replication.partition;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.replication.core.CutEvidence;
import io.weirlog.replication.core.LogOutline;
import io.weirlog.replication.directory.KeptTails.Risk;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// A follower's truncation that may remove acknowledged records (R13).
///
/// The watermark alone cannot tell, because a follower's watermark lags, and a saved one is seconds old. But a leader
/// that took over cleanly in the epoch right after the records has all that were acknowledged. If an epoch lies
/// between, the partition may have had no leader, and this one may have returned from a crash with less than it had.
/// It may also never have got the records: any outage under load leaves some in flight. So they count as lost only with
/// evidence of an acknowledgement, and the cluster otherwise heals without an operator. Records that the leader has
/// overwritten count too: only that kept an eligible replica from bringing them back (ADR 63).
///
/// | The records | Risk |
/// |---|---|
/// | precede an unclean election, or lie below the watermark of a log that is not compacted | lost |
/// | are at least two epochs old and committed, answered or overwritten, and the replica returned eligible | lost |
/// | are at least two epochs old otherwise | unsure |
/// | may precede an unclean election from before the metadata recorded them | unsure |
/// | lie below the watermark of a complete replica, whose log is compacted | unsure |
/// | lie before the leader's start | none, or unsure after an unclean election and during a recovery |
/// | are in the leader's compacted log too | none, unless the replica is complete or a recovery is open |
///
/// @param from the first offset to copy aside
record RiskyCut(Offset from, Risk risk) {
    /// @param cut the offset to which the log is truncated
    static Optional<RiskyCut> of(
            PartitionAssignment assignment,
            BrokerId self,
            LogOutline log,
            Offset highWatermark,
            Offset cut,
            CutEvidence evidence) {
        if (!log.start().isBefore(log.end())) {
            return Optional.empty();
        }
        var elections = assignment.elections();
        var isOverruled = elections
                .cleanSince()
                .filter(epoch -> endsBefore(log, epoch.value()))
                .isPresent();
        // A complete replica can be elected before it has copied the common part again, and in a recovery two histories
        // may share an epoch.
        var commonEnd =
                assignment.isComplete(self) || assignment.logConfig().held() ? Offset.ZERO : evidence.commonEnd();
        var from = Collections.max(List.of(cut, log.start(), commonEnd));
        if (!from.isBefore(log.end())) {
            // A replica that has led since, even without an append, had these records in the surviving history.
            var hasLedSince = elections
                    .cleanSince()
                    .flatMap(since -> log.latestEpoch().filter(latest -> !since.isAfter(latest)))
                    .isPresent();
            return ((isOverruled && !hasLedSince) || assignment.logConfig().held()) && from.isAfter(log.end())
                    ? Optional.of(new RiskyCut(log.start(), Risk.UNSURE))
                    : Optional.empty();
        }
        var isCommitted = from.isBefore(highWatermark);
        var isOld = endsBefore(log, assignment.metadata().previousEpoch());
        var wasEligible = evidence.wasEligible() || elections.eligible().contains(self);
        if (isOverruled
                || (isCommitted && !assignment.logConfig().wasCompacted())
                || (isOld && wasEligible && (isCommitted || evidence.overwritten() || log.hasAnsweredBatch(from)))) {
            return Optional.of(new RiskyCut(from, Risk.LOST));
        }
        var mayBeOverruled = elections.unclean() && elections.cleanSince().isEmpty() && !assignment.isComplete(self);
        return isOld || mayBeOverruled || (isCommitted && assignment.isComplete(self))
                ? Optional.of(new RiskyCut(from, Risk.UNSURE))
                : Optional.empty();
    }

    /// Whether a replica that is removed may still hold records that an unclean election gave up.
    ///
    /// @param last the last assignment that listed the replica
    /// @param log empty if it is not open
    /// @param cleanSince as the metadata have it after the removal
    static boolean isRemovalRisky(
            PartitionAssignment last, BrokerId self, Optional<LogOutline> log, Optional<LeaderEpoch> cleanSince) {
        if (log.filter(open -> !open.start().isBefore(open.end())).isPresent()) {
            return false;
        }
        // The metadata record the completed move of a partition's only replica like an unclean election.
        var isSingle = last.metadata().replicas().size() - last.adding().size() == 1;
        var seen = isSingle && last.leader().isPresent() ? last.leaderEpoch().next() : last.leaderEpoch();
        if (cleanSince.filter(epoch -> epoch.value() > seen.value()).isPresent()) {
            return true;
        }
        if (last.isComplete(self) || last.isOnlyAdded(self)) {
            return false;
        }
        return last.elections()
                .cleanSince()
                .map(epoch -> log.map(open -> endsBefore(open, epoch.value())).orElse(epoch.value() > 0))
                .orElse(last.elections().unclean());
    }

    /// Whether all records are of earlier epochs.
    private static boolean endsBefore(LogOutline log, int epoch) {
        return epoch > 0
                && !log.endOfEpoch(new LeaderEpoch(epoch - 1)).endOffset().isBefore(log.end());
    }
}
