package io.weirlog.record;

import java.nio.ByteBuffer;

/// Iterates over batches that were read from a log. It returns a batch only after validating its length, CRC, offsets
/// and leader epoch, so no field of a damaged batch decides anything, not even that the batch is skipped.
public final class CheckedBatches {
    private final ByteBuffer rest;
    private final OffsetOrder order;
    private int leaderEpoch = Integer.MIN_VALUE;

    /// @param batches whole batches between position and limit; the buffer's position stays
    /// @param firstOffset the offset that was read from; the first batch may begin before or after it
    /// @param endOffset where the next read begins
    public CheckedBatches(ByteBuffer batches, long firstOffset, long endOffset) {
        this.rest = batches.duplicate();
        boolean beginsThere = rest.remaining() >= Long.BYTES && rest.getLong(rest.position()) == firstOffset;
        this.order = new OffsetOrder(beginsThere ? firstOffset : 0, endOffset);
    }

    public boolean hasNext() {
        return rest.hasRemaining();
    }

    /// @throws MalformedBatchException if the next batch is damaged; those before it are sound
    public RecordBatch next() throws MalformedBatchException {
        var batch = peek();
        if (!batch.crcIsValid()) {
            throw new MalformedBatchException("the checksum of " + batch + " is wrong");
        }
        return pass(batch);
    }

    /// Returns the next batch without passing it. Only its length and its format are validated.
    public RecordBatch peek() throws MalformedBatchException {
        return RecordBatch.parse(rest);
    }

    /// As [#next], for a batch whose header equals that of a validated one. Reads only that header and the next one.
    public RecordBatch nextKnown() throws MalformedBatchException {
        return pass(peek());
    }

    private RecordBatch pass(RecordBatch batch) throws MalformedBatchException {
        if (batch.leaderEpoch() < leaderEpoch) {
            throw new MalformedBatchException(batch + " follows a batch of epoch " + leaderEpoch);
        }
        int end = rest.position() + batch.sizeBytes();
        // A higher epoch may itself be the damage, which only the next batch reveals.
        if (leaderEpoch != Integer.MIN_VALUE
                && batch.leaderEpoch() > leaderEpoch
                && rest.limit() - end >= BatchFormat.HEADER_BYTES
                && RecordBatch.at(rest, end).leaderEpoch() < batch.leaderEpoch()) {
            throw new MalformedBatchException(batch + " precedes a batch of an earlier epoch");
        }
        boolean compares = order.followsGap(batch) && rest.limit() - end >= Long.BYTES;
        order.take(batch, compares ? rest.getLong(end) : Long.MAX_VALUE);
        leaderEpoch = batch.leaderEpoch();
        rest.position(end);
        return batch;
    }
}
