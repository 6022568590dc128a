package io.weirlog.replication.core;

import io.weirlog.common.Offset;

/// A follower's knowledge of the records that it is about to cut, beyond its log and the newest metadata (R13).
///
/// @param commonEnd the leader has the records before this offset, or has compacted them
/// @param wasEligible the replica was eligible while its broker was fenced in this leader epoch
/// @param overwritten see [LeaderMessage.Diverged]
public record CutEvidence(Offset commonEnd, boolean wasEligible, boolean overwritten) {
    public static final CutEvidence NONE = new CutEvidence(Offset.ZERO, false, false);
}
