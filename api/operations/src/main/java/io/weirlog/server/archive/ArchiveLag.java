package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import java.util.Optional;

/// The committed records of a partition that are not in the archive yet. An open transaction holds back all later ones.
///
/// @param bytes an estimate
/// @param behindMillis how long the oldest of these records has waited, as far as this leader knows
/// @param failure the error of the last upload, until one succeeds
public record ArchiveLag(
        TopicPartition partition, long records, long bytes, long behindMillis, Optional<String> failure) {
    /// Returns the offset before which a head covers a log's records. A backup that the log does not continue covers
    /// none of them, although it may have the same offsets.
    public static Offset coveredEnd(PartitionLog log, ArchiveHead head) {
        return log.config().compacted() && !LogFacts.continues(log, head) ? log.logStartOffset() : head.end();
    }
}
