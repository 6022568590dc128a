package io.weirlog.kafka.migrate;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Converts Kafka's batches to Weirlog's. The records stay compressed as they are, unless some have to be left out or
/// the batch is of a format that Weirlog does not keep.
final class BatchConversion {
    private BatchConversion() {}

    /// The records from an offset on; empty if the batch has none.
    ///
    /// @throws org.apache.kafka.common.errors.CorruptRecordException if the batch is damaged
    static Optional<ByteBuffer> convert(MutableRecordBatch source, long from) {
        source.ensureValid();
        var isWhole = source.baseOffset() >= from
                && source.magic() == BatchFormat.MAGIC
                && source.deleteHorizonMs().isEmpty();
        return isWhole ? copy(source) : encodeAnew(source, from);
    }

    private static Optional<ByteBuffer> copy(MutableRecordBatch source) {
        var batch = ByteBuffer.allocate(source.sizeInBytes());
        source.writeTo(batch);
        batch.flip();
        if (RecordBatch.of(batch).recordCount() == 0) {
            return Optional.empty();
        }
        // Clear the transactional flag and the producer: the transaction is decided, and the sequence does not continue
        // in Weirlog.
        var attributes = RecordBatch.of(batch).attributes() & ~BatchFormat.TRANSACTIONAL_BIT;
        batch.putShort(BatchFormat.ATTRIBUTES_AT, (short) attributes);
        RecordBatch.stampLeaderEpoch(batch, 0, BatchFormat.NO_LEADER_EPOCH);
        RecordBatch.stampProducer(
                batch, 0, BatchFormat.NO_PRODUCER_ID, BatchFormat.NO_PRODUCER_EPOCH, BatchFormat.NO_SEQUENCE);
        return Optional.of(batch);
    }

    private static Optional<ByteBuffer> encodeAnew(MutableRecordBatch source, long from) {
        var base = Math.max(from, source.baseOffset());
        var isByAppend = source.timestampType() == TimestampType.LOG_APPEND_TIME;
        try (var builder = MemoryRecords.builder(
                ByteBuffer.allocate(source.sizeInBytes()),
                BatchFormat.MAGIC,
                Compression.of(source.compressionType()).build(),
                isByAppend ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                base,
                isByAppend ? source.maxTimestamp() : BatchFormat.NO_TIMESTAMP)) {
            // Kafka's builder refuses times before 1970. So it gets the times relative to the first record's, which is
            // how the format stores them, and the header gets the true ones afterwards.
            long firstMillis = 0;
            long maxMillis = BatchFormat.NO_TIMESTAMP;
            for (var record : source) {
                if (record.offset() >= base) {
                    firstMillis = builder.numRecords() == 0 ? record.timestamp() : firstMillis;
                    maxMillis = Math.max(maxMillis, record.timestamp());
                    builder.appendUncheckedWithOffset(
                            record.offset(),
                            new SimpleRecord(
                                    record.timestamp() - firstMillis, record.key(), record.value(), record.headers()));
                }
            }
            if (builder.numRecords() == 0) {
                return Optional.empty();
            }
            var batch = builder.build().buffer().slice();
            batch.putLong(BatchFormat.BASE_TIMESTAMP_AT, firstMillis).putLong(BatchFormat.MAX_TIMESTAMP_AT, maxMillis);
            RecordBatch.stampCrc(batch, 0);
            return Optional.of(batch);
        } catch (IOException e) {
            throw new UncheckedIOException("a batch in memory cannot be written", e);
        }
    }
}
