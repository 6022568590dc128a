package io.weirlog.log;

import io.weirlog.common.Bisection;
import io.weirlog.common.Invariant;
import java.io.IOException;

/// A sparse index from offsets to batch positions in a segment, in the public layout of `.index`:
///
/// ```
/// byte 0                               4             8
///      ┌───────────────────────────────┬─────────────┬─── the next entry
///      │ last offset of the batch      │ position of │
///      │ minus the segment's base, i32 │ the batch,  │
///      │                               │ i32         │
///      └───────────────────────────────┴─────────────┴───
/// ```
final class OffsetIndex extends SparseIndex {
    static final int ENTRY_BYTES = 8;

    /// A copy of the last entry as it was appended or loaded, because the mapped memory may have changed since.
    private long lastRelativeOffset = -1;
    private int lastPosition = -1;

    OffsetIndex(IndexMemory memory, long baseOffset, int entries) {
        super(memory, ENTRY_BYTES, baseOffset, entries);
        if (entries > 0) {
            lastRelativeOffset = relativeOffset(entries - 1);
            lastPosition = position(entries - 1);
        }
    }

    boolean isFull() {
        return (entries + 1L) * ENTRY_BYTES > memory.bytesMax();
    }

    /// Whether all entries are of batches that end before this offset.
    boolean endsBefore(long offset) {
        return lastRelativeOffset < offset - baseOffset;
    }

    /// Returns the position in the last entry, or −1. Owner thread only.
    int lastPosition() {
        return lastPosition;
    }

    /// @param lastOffset the last offset of the batch at `position`
    void append(long lastOffset, int position) throws IOException {
        var count = entries;
        var relative = lastOffset - baseOffset;
        Invariant.check(
                relative >= 0 && relative <= Integer.MAX_VALUE, "X1: offset %s in segment %s", lastOffset, baseOffset);
        Invariant.check(
                lastRelativeOffset < relative && lastPosition < position,
                "X1: index entry for offset %s at %s does not increase",
                lastOffset,
                position);
        var target = memory.upTo((count + 1L) * ENTRY_BYTES);
        target.set(INT, (long) count * ENTRY_BYTES, (int) relative);
        target.set(INT, (long) count * ENTRY_BYTES + Integer.BYTES, position);
        lastRelativeOffset = relative;
        lastPosition = position;
        entries = count + 1;
    }

    /// Counts the entries whose batches end at or before `offset`. A scan for the offset starts at the last of them, or
    /// at the start of the segment if there is none.
    int countUpTo(long offset) {
        var relative = offset - baseOffset;
        return Bisection.first(0, entries, i -> relativeOffset(i) > relative);
    }

    /// How many entries are of batches that begin at or before `position`.
    int countUpToPosition(long position) {
        return Bisection.first(0, entries, i -> position(i) > position);
    }

    long lastOffset(int entry) {
        return baseOffset + relativeOffset(entry);
    }

    /// Whether the entries ascend and fit a segment of this size. This detects a lost or torn page.
    boolean isSane(long logBytes) {
        var previousOffset = -1;
        var previousPosition = -1;
        for (var i = 0; i < entries; i++) {
            if (relativeOffset(i) <= previousOffset || position(i) <= previousPosition) {
                return false;
            }
            previousOffset = relativeOffset(i);
            previousPosition = position(i);
        }
        return previousPosition < logBytes;
    }

    private int relativeOffset(int entry) {
        return memory.get().get(INT, (long) entry * ENTRY_BYTES);
    }

    /// Returns the file position where the batch of an entry begins.
    int position(int entry) {
        return memory.get().get(INT, (long) entry * ENTRY_BYTES + Integer.BYTES);
    }
}
