package io.weirlog.replication.scrub;

import java.util.OptionalLong;

/// The scrubber's statistics for one data directory. The counts begin at the broker's start.
///
/// @param completedMillis when the last whole pass ended, since 1970; empty before the first
/// @param ageMillis the time since then, or since the first pass began
public record ScrubStats(
        OptionalLong completedMillis, long ageMillis, long readBytes, long damagedSegments, long damagedIndexes) {
    static final ScrubStats NONE = new ScrubStats(OptionalLong.empty(), 0, 0, 0, 0);
}
