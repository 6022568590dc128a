package io.weirlog.replication.core;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.Optional;

/// Decides whether a follower may give up records below its own watermark in one leader epoch (R12).
///
/// It may not if its leader must have them. A leader that asks for less has then lost them unnoticed. The follower
/// knows that in two ways:
///
/// - It has been complete in this epoch. An unclean election leaves no complete replica besides its leader, and a
///   follower becomes complete again only after it has truncated.
/// - The metadata record no unclean election since its last committed record was written. That does not count for a
///   compacted log, whose leader may know the start of an epoch only roughly.
///
/// The topic's consent overrides both, once the follower has left the in-sync set. Otherwise a follower that stays
/// eligible would refuse for ever, and the operator could not choose the leader's log.
final class CommittedRecords {
    private final LogOutline log;
    private boolean wasComplete;
    private boolean wasCompacted;
    private boolean lossAllowed;
    private Optional<LeaderEpoch> losslessSince = Optional.empty();

    CommittedRecords(LogOutline log) {
        this.log = log;
    }

    /// @return whether a truncation that was refused may be allowed now
    boolean assigned(FollowerEvent.Assigned assigned) {
        var isRelaxed = (assigned.lossAllowed() && !lossAllowed) || (assigned.compacted() && !wasCompacted);
        wasComplete |= assigned.complete();
        wasCompacted |= assigned.compacted();
        lossAllowed = assigned.lossAllowed();
        losslessSince = assigned.losslessSince();
        return isRelaxed;
    }

    boolean mayCutTo(Offset end, Offset highWatermark) {
        if (lossAllowed || !end.isBefore(highWatermark) || !log.start().isBefore(highWatermark)) {
            return true;
        }
        return !wasComplete
                && (wasCompacted
                        || losslessSince
                                .filter(epoch -> hasRecordSince(epoch, highWatermark))
                                .isEmpty());
    }

    /// Whether a record before `end` is of this epoch or a later one.
    private boolean hasRecordSince(LeaderEpoch epoch, Offset end) {
        return log.earliestEpoch().filter(first -> !epoch.isAfter(first)).isPresent()
                || (epoch.value() > 0
                        && log.endOfEpoch(new LeaderEpoch(epoch.value() - 1))
                                .endOffset()
                                .isBefore(end));
    }

    /// A follower that has fallen behind its leader's compaction must start over, even if the leader has lost nothing.
    boolean mayStartOverAt(Offset start, Offset highWatermark) {
        return wasCompacted || mayCutTo(start, highWatermark);
    }
}
