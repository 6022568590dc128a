package io.weirlog.log;

import io.weirlog.common.Bisection;
import io.weirlog.common.Invariant;
import java.io.IOException;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// A sparse index from a segment's largest timestamp so far to its offset, in the public layout of `.timeindex`
/// (KIP-33):
///
/// ```
/// byte 0                               8                               12
///      ┌───────────────────────────────┬───────────────────────────────┬─── the next entry
///      │ largest timestamp so far, i64 │ last offset of its batch      │
///      │                               │ minus the segment's base, i32 │
///      └───────────────────────────────┴───────────────────────────────┴───
/// ```
final class TimeIndex extends SparseIndex {
    static final int ENTRY_BYTES = 12;
    private static final ValueLayout.OfLong LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    /// A copy of the last entry as it was appended or loaded, because the mapped memory may have changed since.
    private long lastTimestampMillis = -1;
    private long lastOffset;

    TimeIndex(IndexMemory memory, long baseOffset, int entries) {
        super(memory, ENTRY_BYTES, baseOffset, entries);
        this.lastOffset = baseOffset;
        if (entries > 0) {
            lastTimestampMillis = timestamp(entries - 1);
            lastOffset = offset(entries - 1);
        }
    }

    /// The last place is kept free for the entry that closes the segment.
    boolean isFull() {
        return (entries + 2L) * ENTRY_BYTES > memory.bytesMax();
    }

    /// Adds an entry if it is later than all before; an earlier time adds nothing to the index.
    void appendIfLater(long timestampMillis, long offset) throws IOException {
        var count = entries;
        if (timestampMillis <= lastTimestampMillis) {
            return;
        }
        var relative = offset - baseOffset;
        Invariant.check(
                relative >= 0 && relative <= Integer.MAX_VALUE, "X1: offset %s in segment %s", offset, baseOffset);
        var target = memory.upTo((count + 1L) * ENTRY_BYTES);
        target.set(LONG, (long) count * ENTRY_BYTES, timestampMillis);
        target.set(INT, (long) count * ENTRY_BYTES + Long.BYTES, (int) relative);
        lastTimestampMillis = timestampMillis;
        lastOffset = offset;
        entries = count + 1;
    }

    /// Counts the entries at or before the timestamp. No batch up to an entry's offset is later than that entry.
    int countUpTo(long timestampMillis) {
        return Bisection.first(0, entries, i -> timestamp(i) > timestampMillis);
    }

    /// Returns the largest indexed timestamp, or −1. Owner thread only, unless the index is finished.
    long lastTimestampMillis() {
        return lastTimestampMillis;
    }

    /// The offset that goes with [#lastTimestampMillis]; the base offset if there is none.
    long lastOffset() {
        return lastOffset;
    }

    /// Whether the entries ascend and fit a segment that ends before offset `end`.
    boolean isSane(long end) {
        var previousTime = -1L;
        var previousOffset = baseOffset - 1;
        for (var i = 0; i < entries; i++) {
            if (timestamp(i) <= previousTime || offset(i) <= previousOffset || offset(i) >= end) {
                return false;
            }
            previousTime = timestamp(i);
            previousOffset = offset(i);
        }
        return true;
    }

    long timestamp(int entry) {
        return memory.get().get(LONG, (long) entry * ENTRY_BYTES);
    }

    long offset(int entry) {
        return baseOffset + memory.get().get(INT, (long) entry * ENTRY_BYTES + Long.BYTES);
    }
}
