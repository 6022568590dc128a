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
import org.apache.kafka.common.utils.internals.BufferSupplier;

/// Copies Kafka's batches out of a fetch. A batch is encoded anew if it begins too early, has a delete horizon, or has
/// a format before Kafka 0.11.
///
/// That happens record by record. [io.weirlog.log.ContiguousBatches] would unpack the whole batch, and the default heap
/// lacks room for that at the largest size that a broker accepts.
final class BatchConversion {
    private BatchConversion() {}

    /// Returns empty if a batch that is encoded anew has no record from this offset on.
    ///
    /// @throws org.apache.kafka.common.errors.CorruptRecordException if the batch is damaged
    static Optional<ByteBuffer> convert(MutableRecordBatch source, long from) {
        source.ensureValid();
        if (source.baseOffset() < from || source.deleteHorizonMs().isPresent() || source.magic() != BatchFormat.MAGIC) {
            return encodeAnew(source, from);
        }
        var batch = ByteBuffer.allocate(source.sizeInBytes());
        source.writeTo(batch);
        return Optional.of(batch.flip());
    }

    private static Optional<ByteBuffer> encodeAnew(MutableRecordBatch source, long from) {
        var base = Math.max(from, source.baseOffset());
        var isByAppend = source.timestampType() == TimestampType.LOG_APPEND_TIME;
        try (var records = source.streamingIterator(BufferSupplier.NO_CACHING);
                var builder = MemoryRecords.builder(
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
            while (records.hasNext()) {
                var record = records.next();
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
