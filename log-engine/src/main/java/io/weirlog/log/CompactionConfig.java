package io.weirlog.log;

import io.weirlog.common.TopicDefaults;

/// How a log is compacted. Names and defaults are those of Kafka's topic configs.
///
/// @param dirtyRatioMin `min.cleanable.dirty.ratio`: the share of a log that must be dirty before it is cleaned
/// @param lagMillisMin `min.compaction.lag.ms`: how long a record stays as it was written
/// @param lagMillisMax `max.compaction.lag.ms`: after how long it is cleaned, whatever the ratio is
/// @param deleteRetentionMillis `delete.retention.ms`: how long a tombstone stays after it was first cleaned (C3)
public record CompactionConfig(double dirtyRatioMin, long lagMillisMin, long lagMillisMax, long deleteRetentionMillis) {
    public static final CompactionConfig DEFAULTS = new CompactionConfig(
            TopicDefaults.MIN_CLEANABLE_DIRTY_RATIO,
            0,
            TopicDefaults.MAX_COMPACTION_LAG_MS,
            TopicDefaults.DELETE_RETENTION_MS);
}
