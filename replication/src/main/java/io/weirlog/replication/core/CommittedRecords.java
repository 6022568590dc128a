package io.weirlog.replication.core;

import io.weirlog.common.Offset;

/// Decides whether a follower may give up records below its own watermark in one leader epoch (R12).
///
/// The metadata do not record whether an election was unclean. But an unclean election leaves no complete replica
/// besides its leader, and a follower becomes complete again only after it has truncated. So a follower that has been
/// complete in this epoch knows that its leader must have all committed records. A leader that asks for less has lost
/// them unnoticed, for example with a data directory that was put back from an older copy.
final class CommittedRecords {
    private final LogOutline log;
    private boolean wasComplete;
    private boolean wasCompacted;

    CommittedRecords(LogOutline log) {
        this.log = log;
    }

    void assigned(FollowerEvent.Assigned assigned) {
        wasComplete |= assigned.complete();
        wasCompacted |= assigned.compacted();
    }

    boolean mayCutTo(Offset end, Offset highWatermark) {
        return !wasComplete || !end.isBefore(highWatermark) || !log.start().isBefore(highWatermark);
    }

    /// A follower that has fallen behind its leader's compaction must copy the log again, from a sound leader too.
    boolean mayStartOverAt(Offset start, Offset highWatermark) {
        return wasCompacted || mayCutTo(start, highWatermark);
    }
}
