package io.weirlog.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A copy of consecutive entries of a segment's two indexes, in the layouts of their files.
///
/// @param largestMillis the segment's largest timestamp so far, indexed or not; −1 if there is none
/// @param largestOffset the last offset of the batch with that timestamp
record IndexEntries(long largestMillis, long largestOffset, ByteBuffer offsets, ByteBuffer times) {
    /// Appends the entries. Returns false if an index is full or an entry is impossible: the entries were copied from
    /// mapped files, which the disk may have damaged.
    boolean appendTo(OffsetIndex offsetIndex, TimeIndex timeIndex, RecoveryPoint.Range range) throws IOException {
        for (var in = offsets.duplicate(); in.remaining() >= OffsetIndex.ENTRY_BYTES; ) {
            var offset = range.baseOffset() + in.getInt();
            var position = in.getInt();
            var ascends = offsetIndex.endsBefore(offset) && position > offsetIndex.lastPosition();
            if (offsetIndex.isFull() || !ascends || offset >= range.endOffset() || position >= range.endPosition()) {
                return false;
            }
            offsetIndex.append(offset, position);
        }
        for (var in = times.duplicate(); in.remaining() >= TimeIndex.ENTRY_BYTES; ) {
            var millis = in.getLong();
            var offset = range.baseOffset() + in.getInt();
            var ascends = millis > timeIndex.lastTimestampMillis() && offset >= timeIndex.lastOffset();
            if (timeIndex.isFull() || !ascends || millis > largestMillis || offset > largestOffset) {
                return false;
            }
            timeIndex.appendIfLater(millis, offset);
        }
        return true;
    }
}
