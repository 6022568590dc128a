package io.weirlog.log;

import io.weirlog.common.LeaderEpoch;

/// Asks another replica for the batches that a damaged one has lost.
///
/// @param range offsets within one leader epoch
/// @param epoch the leader epoch of these offsets in the damaged log. Two logs with the same epoch at an offset have
///     the same batch there (R4), so a replica that has diverged supplies nothing
/// @param mayBeCleaned compaction may have removed aborted records from the range, with their entries in the
///     transaction index. The answer then has no aborted records, and ends before the first open transaction
public record RepairRequest(OffsetRange range, LeaderEpoch epoch, boolean mayBeCleaned) {}
