package io.weirlog.record;

import io.weirlog.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/// The marker of a transaction that a mirror has copied from another cluster (ADR 181). It is internal to Weirlog.
///
/// The batches of such a transaction keep their producer id, and have no producer epoch. So a producer of this cluster
/// that has the same id is never fenced by them. The marker is a [TransactionMarker] with two more fields:
///
/// ```
/// value  version i16 = 0 | coordinator epoch i32 = 0 | settled offset i64 | first offset i64, or -1
/// ```
///
/// @param settledOffset no later marker reaches back before this offset, so a search for aborts may stop here
/// @param firstOffset present if the marker aborts all of the producer's batches from there on, also committed ones
public record CopiedMarker(long producerId, Outcome outcome, long settledOffset, OptionalLong firstOffset) {
    private static final int FIELDS_BYTES = 2 * Long.BYTES;

    /// Whether the batch belongs to a copied transaction.
    public static boolean isCopied(RecordBatch batch) {
        return batch.producerId() >= 0
                && batch.isTransactional()
                && batch.producerEpoch() == BatchFormat.NO_PRODUCER_EPOCH;
    }

    public ByteBuffer encode(long offset, long timestampMillis) {
        var fields = ByteBuffer.allocate(FIELDS_BYTES).putLong(settledOffset).putLong(firstOffset.orElse(-1));
        var batch = new TransactionMarker(producerId, BatchFormat.NO_PRODUCER_EPOCH, outcome, 0)
                .encode(timestampMillis, fields.array());
        RecordBatch.stampBaseOffset(batch, 0, offset);
        return batch;
    }

    /// Returns empty for any other batch, and for one that is malformed.
    public static Optional<CopiedMarker> in(RecordBatch batch) {
        if (!batch.isControl() || !isCopied(batch)) {
            return Optional.empty();
        }
        try {
            var marker = TransactionMarker.decode(batch);
            var fields = marker.isPresent() ? TransactionMarker.moreFields(batch) : ByteBuffer.allocate(0);
            if (fields.remaining() < FIELDS_BYTES) {
                return Optional.empty();
            }
            long settled = Math.max(0, fields.getLong());
            long first = fields.getLong();
            return Optional.of(new CopiedMarker(
                    batch.producerId(),
                    marker.orElseThrow().outcome(),
                    settled,
                    first < 0 ? OptionalLong.empty() : OptionalLong.of(first)));
        } catch (MalformedBatchException e) {
            return Optional.empty();
        }
    }
}
