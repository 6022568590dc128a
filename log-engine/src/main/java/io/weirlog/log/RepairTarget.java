package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;

/// The steps of a repair that differ between an open log and one that cannot be opened ([DamagedLog]).
interface RepairTarget {
    /// Whether a segment of the view may have unsynced batches beyond the view's end offset.
    boolean hasTail(LogView view, int index);

    /// Whether the indexes and the open transactions of the view are known.
    boolean isRecovered();

    /// See [DamagedLog].
    default boolean isRemnant() {
        return false;
    }

    DroppedDeletes deletes();

    /// Returns the offset from which compaction has not changed the log.
    ///
    /// @param highWatermark as far as the caller knows it
    long uncleanedFrom(Offset highWatermark);

    /// Rolls the log if necessary, so that all offsets before `end` are in closed segments. Owner thread only.
    void closeSegmentsBefore(long end) throws IOException;

    /// Excludes compaction, which writes files of the same names; false if it is running.
    boolean tryLock();

    void unlock();

    /// Makes the log durable: a replaced segment counts as synced, and so do all before it.
    void sync() throws IOException;

    /// Makes compaction clean the log again from this offset. Owner thread only.
    void markDirtyFrom(long offset) throws IOException;

    /// Removes the snapshots of producers before an offset. Owner thread only.
    void removeSnapshotsBefore(long offset) throws IOException;

    /// Swaps a segment, crash-safely; false if the log no longer has it. Owner thread only.
    boolean replace(Segment old, long endOffset, CleanedSegment repaired) throws IOException;
}
