package io.weirlog.replication.trash;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.DeletedLog;
import io.weirlog.log.TrashedSegment;
import java.nio.file.Path;
import java.util.OptionalLong;

/// A file or directory in the trash. Its name holds all that is known of it ([TrashNames]).
sealed interface TrashItem {
    TopicPartition id();

    /// The data directory.
    Path folder();

    /// When it entered the trash.
    long sinceMillis();

    /// Why the records of a range were deleted.
    ///
    /// @param isRoutine whether they are finished jobs
    /// @param purges how many of the range's deletions since the broker's start may be those of a steady program
    record Cause(boolean isRoutine, long purges) {}

    /// Offsets that have left a live log, and are to be kept. Their records lie in segments of the trash, or still in
    /// the log's first segment.
    ///
    /// @param isOpen whether the file's name has no end, so that further deletions extend the range without a write
    /// @param end [TrashedSegment#OPEN_END] if the range was open when the broker started
    /// @param lastMillis the time of its latest deletion, unless that preceded the broker's start
    record Range(
            TopicPartition id,
            Path folder,
            long sinceMillis,
            long start,
            long end,
            boolean isOpen,
            OptionalLong lastMillis,
            Cause cause)
            implements TrashItem {
        /// An open range takes the deletions of this part of `trash.keep.ms`.
        private static final int WINDOWS = 24;

        boolean takesMoreAt(long nowMillis, long keepMillis) {
            return isOpen && nowMillis >= sinceMillis && nowMillis - sinceMillis <= keepMillis / WINDOWS;
        }

        long expiresMillis(long keepMillis) {
            return later(lastMillis.orElse(later(sinceMillis, keepMillis / WINDOWS)), keepMillis);
        }

        Range extendedTo(long newEnd, long nowMillis, int purges) {
            var more = new Cause(cause.isRoutine(), cause.purges() + purges);
            return new Range(id, folder, sinceMillis, start, newEnd, true, OptionalLong.of(nowMillis), more);
        }

        Range closedAt(long offset) {
            return new Range(id, folder, sinceMillis, start, Math.min(end, offset), false, lastMillis, cause);
        }

        Range startingAt(long offset) {
            return new Range(id, folder, sinceMillis, offset, end, isOpen, lastMillis, cause);
        }

        boolean overlaps(long from, long to) {
            return Math.max(start, from) < Math.min(end, to);
        }
    }

    /// A file of batches.
    ///
    /// @param isInLog whether it lies in the directory of a [Log]. Otherwise it is kept while a [Range] needs it
    record Segment(TopicPartition id, Path folder, long sinceMillis, TrashedSegment batches, boolean isInLog)
            implements TrashItem {
        /// Whether the log has kept a rewritten file with the same offsets.
        boolean hasSuccessor() {
            return !isInLog && batches.endOffset() != batches.fileEndOffset();
        }

        /// Whether it only notes that the records of its offsets are gone.
        boolean isMark() {
            return hasSuccessor() && batches.sizeBytes() == 0;
        }
    }

    /// The directory of a deleted topic's replica.
    ///
    /// @param isFinal whether no replica can have had a higher watermark
    record Log(TopicPartition id, Path folder, long sinceMillis, DeletedLog log, long highWatermark, boolean isFinal)
            implements TrashItem {
        boolean has(Segment segment) {
            return segment.batches().file().startsWith(log.directory());
        }
    }

    /// Adds without an overflow, because `trash.keep.ms` may be huge.
    static long later(long millis, long delayMillis) {
        return millis + Math.min(delayMillis, Long.MAX_VALUE - Math.max(0, millis));
    }
}
