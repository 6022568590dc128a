package io.weirlog.record;

/// Validates the offsets of consecutive stored batches. The CRC leaves out the base offset, so only a batch's
/// neighbours can reveal that it is wrong.
///
/// Compaction leaves gaps, and a reader cannot know where. So a batch may begin after its predecessor's end, but must
/// then end before its successor begins. In a log without gaps this finds every wrong base offset, at the batch that
/// has it. A batch that has moved within a gap goes unnoticed.
public final class OffsetOrder {
    private final long endOffset;
    private long nextOffset;

    /// @param firstOffset no batch begins before it
    /// @param endOffset no batch ends after it
    public OffsetOrder(long firstOffset, long endOffset) {
        this.nextOffset = firstOffset;
        this.endOffset = endOffset;
    }

    /// Returns the end offset of the batches seen so far.
    public long nextOffset() {
        return nextOffset;
    }

    /// Whether the next batch has to be compared with its successor.
    public boolean followsGap(RecordBatch header) {
        return header.baseOffset() > nextOffset;
    }

    /// Validates the next batch and moves past it.
    ///
    /// @param successorOffset the base offset of the batch after it, if it [follows a gap][#followsGap] and has a
    ///     successor; otherwise [Long#MAX_VALUE]
    public void take(RecordBatch header, long successorOffset) throws MalformedBatchException {
        long base = header.baseOffset();
        long limit = Math.min(endOffset, successorOffset);
        int delta = header.lastOffsetDelta();
        if (base < nextOffset || base >= limit || delta < 0 || delta >= limit - base) {
            throw new MalformedBatchException("a batch claims the offsets " + base + " to " + header.lastOffset()
                    + ", but lies between " + nextOffset + " and " + limit);
        }
        nextOffset = header.nextOffset();
    }
}
