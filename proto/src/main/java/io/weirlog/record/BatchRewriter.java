package io.weirlog.record;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;

/// Rewrites stored batches with fewer records, for compaction and restores.
///
/// A rewritten batch keeps its base offset, last offset, epoch and producer, so no offset moves and the producer's next
/// sequence can still be derived. Each kept record is copied unchanged, unless the base timestamp changes. A batch may
/// end up with no records. Not thread-safe.
public final class BatchRewriter {
    private static final int BYTES_MAX = Integer.MAX_VALUE - 8;
    private static final int RECORD_ATTRIBUTES_BYTES = 1;

    private static final int FIRST_BYTES = 2 << 10;
    /// A larger array serves only one batch, because callers count its memory only that long.
    private static final int KEPT_BYTES_MAX = 1 << 20;

    private byte[] array = new byte[FIRST_BYTES];
    private int size;
    private int recordCount;
    private long baseTimestamp;
    private boolean newHorizon;
    private long maxTimestamp;

    /// Begins the next batch.
    ///
    /// @param deleteHorizonMillis a new delete horizon, after which the batch's tombstones and markers may be
    ///     dropped (KIP-534). It replaces the base timestamp
    public void start(RecordBatch source, OptionalLong deleteHorizonMillis) {
        size = BatchFormat.HEADER_BYTES;
        recordCount = 0;
        baseTimestamp = deleteHorizonMillis.orElse(source.baseTimestamp());
        newHorizon = deleteHorizonMillis.isPresent();
        maxTimestamp = BatchFormat.NO_TIMESTAMP;
    }

    /// Copies the reader's current record from the source batch into the new one.
    public void keep(RecordReader record) {
        if (newHorizon) {
            keepMoved(record);
        } else {
            ensureRoom(record.recordBytes(), record);
            size = copy(record.unpacked(), record.recordPosition(), record.recordBytes());
        }
        recordCount++;
        maxTimestamp = Math.max(maxTimestamp, record.createTimestampMillis());
    }

    private void keepMoved(RecordReader record) {
        var timestampDelta = record.createTimestampMillis() - baseTimestamp;
        var restBytes = record.recordEndPosition() - record.offsetDeltaPosition();
        var bodyBytes = RECORD_ATTRIBUTES_BYTES + Varints.sizeOf(timestampDelta) + restBytes;
        ensureRoom((long) bodyBytes + Varints.INT_BYTES_MAX, record);
        size = Varints.write(array, size, bodyBytes);
        array[size++] = 0;
        size = Varints.write(array, size, timestampDelta);
        size = copy(record.unpacked(), record.offsetDeltaPosition(), restBytes);
    }

    private int copy(ByteBuffer source, int from, int bytes) {
        source.get(from, array, size, bytes);
        return size + bytes;
    }

    /// Returns the new batch, compressed like the source. Valid until the next call.
    public ByteBuffer finish(RecordBatch source) {
        var compression = source.compression()
                .orElseThrow(() -> new IllegalStateException("its records were read, so its compression is known"));
        ByteBuffer batch;
        if (compression == Compression.NONE) {
            batch = ByteBuffer.wrap(array, 0, size).slice();
        } else {
            var bodyBytes = size - BatchFormat.HEADER_BYTES;
            var out = new GrowingBytes(
                    BatchFormat.HEADER_BYTES + Math.max(512, Math.min(bodyBytes / 2, source.sizeBytes())), BYTES_MAX);
            out.advance(BatchFormat.HEADER_BYTES);
            compression.compress(array, BatchFormat.HEADER_BYTES, bodyBytes, out);
            batch = ByteBuffer.wrap(out.array(), 0, out.size()).slice();
        }
        if (array.length > KEPT_BYTES_MAX) {
            array = new byte[FIRST_BYTES];
        }
        var appendTime = source.timestampType() == TimestampType.LOG_APPEND_TIME;
        var horizonBit = newHorizon ? BatchFormat.DELETE_HORIZON_BIT : 0;
        writeHeader(batch, source, source.attributes() | horizonBit, appendTime ? source.maxTimestamp() : maxTimestamp);
        return batch;
    }

    /// Returns a batch that takes only the source's offsets from `from` to before `end`, of which it must have one. Its
    /// sequences no longer match the producer's. Valid until the next call.
    public ByteBuffer part(RecordBatch source, long from, long end, int decompressedBytesMax)
            throws MalformedBatchException {
        long baseOffset = Math.max(from, source.baseOffset());
        start(source, OptionalLong.empty());
        var record = RecordReader.open(source, decompressedBytesMax);
        while (record.next()) {
            if (record.offset() >= baseOffset && record.offset() < end) {
                keepAt(record, Math.toIntExact(record.offset() - baseOffset));
            }
        }
        var batch = finish(source);
        batch.putInt(
                BatchFormat.LAST_OFFSET_DELTA_AT, Math.toIntExact(Math.min(end, source.nextOffset()) - baseOffset - 1));
        RecordBatch.stampBaseOffset(batch, 0, baseOffset);
        RecordBatch.stampCrc(batch, 0);
        return batch;
    }

    private void keepAt(RecordReader record, int offsetDelta) {
        var restPosition = record.offsetDeltaPosition();
        // Each byte of a varint but the last has its highest bit set.
        while (record.unpacked().get(restPosition) < 0) {
            restPosition++;
        }
        restPosition++;
        var timestampDelta = record.createTimestampMillis() - baseTimestamp;
        var restBytes = record.recordEndPosition() - restPosition;
        var bodyBytes =
                RECORD_ATTRIBUTES_BYTES + Varints.sizeOf(timestampDelta) + Varints.sizeOf(offsetDelta) + restBytes;
        ensureRoom((long) bodyBytes + Varints.INT_BYTES_MAX, record);
        size = Varints.write(array, size, bodyBytes);
        array[size++] = 0;
        size = Varints.write(array, size, timestampDelta);
        size = Varints.write(array, size, offsetDelta);
        size = copy(record.unpacked(), restPosition, restBytes);
        recordCount++;
        maxTimestamp = Math.max(maxTimestamp, record.createTimestampMillis());
    }

    /// Returns the batch's header alone, which preserves its offsets and producer. Valid until the next call.
    public ByteBuffer empty(RecordBatch source) {
        start(source, OptionalLong.of(BatchFormat.NO_TIMESTAMP));
        var batch = ByteBuffer.wrap(array, 0, BatchFormat.HEADER_BYTES).slice();
        var kept = source.attributes() & ~(BatchFormat.COMPRESSION_MASK | BatchFormat.DELETE_HORIZON_BIT);
        writeHeader(batch, source, kept, source.maxTimestamp());
        return batch;
    }

    private void writeHeader(ByteBuffer batch, RecordBatch source, int attributes, long newMaxTimestamp) {
        source.copyHeaderTo(batch);
        batch.putInt(BatchFormat.LENGTH_AT, batch.limit() - BatchFormat.PREFIX_BYTES);
        batch.putShort(BatchFormat.ATTRIBUTES_AT, (short) attributes);
        batch.putLong(BatchFormat.BASE_TIMESTAMP_AT, baseTimestamp);
        batch.putLong(BatchFormat.MAX_TIMESTAMP_AT, newMaxTimestamp);
        batch.putInt(BatchFormat.RECORD_COUNT_AT, recordCount);
        RecordBatch.stampCrc(batch, 0);
    }

    private void ensureRoom(long bytes, RecordReader record) {
        var needed = size + bytes;
        if (needed > BYTES_MAX) {
            throw new IllegalStateException("a batch cannot have more than " + BYTES_MAX + " bytes");
        }
        if (needed > array.length) {
            // A large array grows at once for all later records, because doubling would need three times their size.
            long rest = (long) record.unpacked().limit() - record.recordEndPosition();
            long capacity = needed > KEPT_BYTES_MAX
                    ? needed + rest + rest / 16
                    : Math.max(needed, Math.min(2L * array.length, KEPT_BYTES_MAX));
            array = Arrays.copyOf(array, (int) Math.min(BYTES_MAX, capacity));
        }
    }
}
