package io.weirlog.log;

import io.weirlog.common.Offset;
import java.util.Optional;
import java.util.OptionalLong;

/// Keeps the records that leave the front of one log. No method fails: the log deletes what the trash cannot keep.
public interface LogTrash {
    /// Keeps nothing.
    LogTrash NONE = new LogTrash() {
        @Override
        public Optional<Ordinary> ordinary() {
            return Optional.empty();
        }

        @Override
        public void keep(OffsetRange range) {}

        @Override
        public void skipFrom(Offset start) {}

        @Override
        public boolean wants(OffsetRange range) {
            return false;
        }

        @Override
        public boolean hasRecords() {
            return false;
        }

        @Override
        public void take(TrashedSegment segment) {}
    };

    /// The deletions that need no trash.
    ///
    /// @param retentionMillis the most generous `retention.ms` of late; empty if there was no limit
    /// @param retentionBytes the same for `retention.bytes`
    /// @param end no record before it is kept
    /// @param follows whether the log deletes what its leader has deleted, whose segments end elsewhere
    /// @param nowMillis the time by which records expire
    record Ordinary(
            OptionalLong retentionMillis, OptionalLong retentionBytes, Offset end, boolean follows, long nowMillis) {}

    /// Returns empty if no deleted record is to be kept.
    Optional<Ordinary> ordinary();

    /// Notes durably that these committed records are about to leave the log, and are to be kept.
    void keep(OffsetRange range);

    /// Notes durably that the records from the log's start on are about to leave it, and are not to be kept.
    void skipFrom(Offset start);

    /// Whether some of these offsets are to be kept, and the trash has no file with them.
    boolean wants(OffsetRange range);

    /// Whether any deleted records of the log are being kept.
    boolean hasRecords();

    /// Renames a segment's file into the trash. After a failure the file is still in its place.
    void take(TrashedSegment segment);
}
