package io.weirlog.server.restore;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.OffsetRange;
import java.util.Optional;

/// A defect that the verification of a backup has found.
///
/// @param isWarning whether the backup counts as sound despite it
/// @param key the object's key, or empty if it is unknown
/// @param records the records that cannot be read as the checkpoint lists them
public record BackupFinding(boolean isWarning, String key, String problem, Optional<Records> records) {
    public record Records(String topic, boolean isDeleted, TopicPartition partition, OffsetRange offsets) {
        public long startOffset() {
            return offsets.from().value();
        }

        /// Returns the offset after the last record.
        public long endOffset() {
            return offsets.to().value();
        }

        public boolean overlaps(Records other) {
            return partition.equals(other.partition) && offsets.overlaps(other.offsets);
        }
    }

    static BackupFinding problem(String key, String problem) {
        return new BackupFinding(false, key, problem, Optional.empty());
    }

    static BackupFinding warning(String key, String problem) {
        return new BackupFinding(true, key, problem, Optional.empty());
    }

    /// Returns one line for an operator.
    public String text() {
        var place = records.map(lost -> (lost.isDeleted() ? "deleted topic " : "") + lost.topic() + "-"
                + lost.partition().partition() + ", offsets "
                + lost.startOffset() + "-" + (lost.endOffset() - 1) + ": ");
        return (isWarning ? "warning: " : "") + place.orElse("") + problem;
    }
}
