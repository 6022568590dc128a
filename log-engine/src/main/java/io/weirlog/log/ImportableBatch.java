package io.weirlog.log;

import io.weirlog.memory.WorkMemory;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.BatchRewriter;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/// Removes from a batch all that belongs to its former log. Most batches change in place, and are not unpacked.
public final class ImportableBatch {
    private static final int DECOMPRESSED_BYTES_MAX = 256 << 20;

    private ImportableBatch() {}

    /// Returns the limits for batches that a log has accepted before.
    public static LeasedUnpacking unpacking(WorkMemory work) {
        return new LeasedUnpacking(work, DECOMPRESSED_BYTES_MAX);
    }

    /// Removes the producer, the transaction and the delete horizon. Tombstones get a new horizon later.
    ///
    /// @param batch has records, and ends after `base`
    /// @param base the result takes no offset before it
    /// @param start the result has no record before it
    public static ByteBuffer of(LeasedUnpacking unpacking, RecordBatch batch, long base, long start)
            throws IOException, MalformedBatchException {
        boolean overlaps = batch.baseOffset() < base;
        var rest = overlaps ? part(unpacking, batch, base, batch.nextOffset()) : batch;
        var bytes = rest.recordCount() > 0 && (overlaps || rest.hasDeleteHorizon() || rest.baseOffset() < start)
                ? unpacking.rewrite(rest, bytesMax -> recordsFrom(rest, start, bytesMax))
                : rest.slice();
        var header = RecordBatch.of(bytes);
        int attributes = header.attributes() & ~(BatchFormat.TRANSACTIONAL_BIT | BatchFormat.DELETE_HORIZON_BIT);
        bytes.putShort(BatchFormat.ATTRIBUTES_AT, (short) attributes);
        RecordBatch.stampLeaderEpoch(bytes, 0, BatchFormat.NO_LEADER_EPOCH);
        RecordBatch.stampProducer(
                bytes, 0, BatchFormat.NO_PRODUCER_ID, BatchFormat.NO_PRODUCER_EPOCH, BatchFormat.NO_SEQUENCE);
        return bytes;
    }

    /// Returns a batch that takes only the offsets from `from` to before `end`, of which `batch` must have one.
    public static RecordBatch part(LeasedUnpacking unpacking, RecordBatch batch, long from, long end)
            throws IOException, MalformedBatchException {
        return RecordBatch.of(
                unpacking.rewrite(batch, bytesMax -> new BatchRewriter().part(batch, from, end, bytesMax)));
    }

    private static ByteBuffer recordsFrom(RecordBatch batch, long start, int bytesMax) throws MalformedBatchException {
        var records = RecordReader.open(batch, bytesMax);
        var rewriter = new BatchRewriter();
        boolean more = records.next();
        // The first record's time takes the horizon's place as the base timestamp.
        rewriter.start(batch, OptionalLong.of(records.createTimestampMillis()));
        for (; more; more = records.next()) {
            if (records.offset() >= start) {
                rewriter.keep(records);
            }
        }
        return rewriter.finish(batch);
    }
}
