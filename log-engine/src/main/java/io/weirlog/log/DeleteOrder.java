package io.weirlog.log;

import io.weirlog.record.RecordBatch;

/// Decides which deletes one cleaning may drop. A delete is a tombstone, or the marker of a transaction with no records
/// left. It may be dropped once its delete horizon has passed and every replica that is copying the log has it. Pure.
///
/// Deletes are dropped in offset order, so none remains before [DroppedDeletes#end]. A copy that began after that end
/// was set has missed none, and may resume after an interruption.
///
/// If an older version compacted the log, that end is an estimate and some deletes remain before it. These late deletes
/// are dropped together, while no replica is copying the log. The end then rises, so that earlier copies start over.
/// The same applies to deletes whose horizon was set under a longer `delete.retention.ms`.
final class DeleteOrder {
    private final Limits limits;
    private final long mappedEnd;
    private final boolean lateMayGo;
    private boolean anyStays;
    private long lateHorizonMillis = Long.MIN_VALUE;
    private Dropped dropped = Dropped.NONE;

    /// @param copiedEnd every replica that is copying the log has the records before this offset
    /// @param notedEnd [DroppedDeletes#end] at the beginning of the cleaning
    /// @param late the late deletes that the previous cleaning found
    /// @param newHorizonMillis the horizon for deletes that are cleaned for the first time
    record Limits(long copiedEnd, long notedEnd, Late late, long nowMillis, long newHorizonMillis) {}

    /// The deletes that remain before the noted end, which is [DroppedDeletes#end].
    ///
    /// @param notedEnd the noted end at the time they were found
    /// @param horizonMillis the latest of their delete horizons
    record Late(long notedEnd, long horizonMillis) {
        static final Late UNKNOWN = new Late(-1, Long.MAX_VALUE);
    }

    /// The deletes dropped from one segment.
    ///
    /// @param end one past the last delete that was dropped; 0 if none was
    record Dropped(long end, boolean late) {
        static final Dropped NONE = new Dropped(0, false);
    }

    /// @param mappedEnd up to where the log is cleaned
    DeleteOrder(Limits limits, long mappedEnd) {
        this.limits = limits;
        this.mappedEnd = mappedEnd;
        this.lateMayGo = limits.late().notedEnd() == limits.notedEnd()
                && limits.nowMillis() >= limits.late().horizonMillis()
                && mappedEnd > limits.notedEnd()
                && limits.copiedEnd() >= mappedEnd;
    }

    long newHorizonMillis() {
        return limits.newHorizonMillis();
    }

    void startSegment() {
        dropped = Dropped.NONE;
    }

    /// Whether the deletes in a batch may go.
    boolean mayGo(RecordBatch batch) {
        return batch.hasDeleteHorizon()
                && limits.nowMillis() >= batch.baseTimestamp()
                && batch.nextOffset() <= limits.copiedEnd()
                && (isLate(batch) ? lateMayGo : !anyStays);
    }

    private boolean isLate(RecordBatch batch) {
        return batch.baseOffset() < limits.notedEnd();
    }

    void keeps(RecordBatch batch) {
        var horizonMillis = batch.hasDeleteHorizon() ? batch.baseTimestamp() : limits.newHorizonMillis();
        // A horizon from an earlier, longer retention must not block the deletes after it.
        anyStays |= horizonMillis <= limits.newHorizonMillis();
        if (batch.baseOffset() <= limits.notedEnd()) {
            lateHorizonMillis = Math.max(lateHorizonMillis, horizonMillis);
        }
    }

    /// Records that a delete is dropped from a batch.
    ///
    /// @param end one past its offset
    void drops(RecordBatch batch, long end) {
        dropped = new Dropped(end, dropped.late() || isLate(batch));
    }

    /// Returns the deletes dropped from the current segment.
    Dropped dropped() {
        return dropped;
    }

    /// Returns the late deletes found, as input for the next cleaning.
    Late late() {
        return mappedEnd > limits.notedEnd() ? new Late(limits.notedEnd(), lateHorizonMillis) : Late.UNKNOWN;
    }
}
