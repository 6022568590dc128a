package io.weirlog.log;

import io.weirlog.common.Offset;

/// Measures how much a log needs compaction.
///
/// @param cleanBytes the size of the cleaned segments
/// @param dirtyBytes the size of the dirty segments that may be cleaned
/// @param firstDirtyOffset the start of those dirty segments
/// @param cleanableEnd their end
/// @param overdue whether a record in them is older than `max.compaction.lag.ms`
public record CompactionNeed(
        long cleanBytes, long dirtyBytes, Offset firstDirtyOffset, Offset cleanableEnd, boolean overdue) {
    /// Returns the dirty share of the bytes, from 0 to 1.
    public double dirtyRatio() {
        return dirtyBytes == 0 ? 0 : (double) dirtyBytes / (cleanBytes + dirtyBytes);
    }

    /// Whether the log should be cleaned now.
    public boolean isDue(CompactionConfig config) {
        return dirtyBytes > 0 && (overdue || dirtyRatio() > config.dirtyRatioMin());
    }
}
