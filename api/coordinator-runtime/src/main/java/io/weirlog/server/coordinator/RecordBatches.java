package io.weirlog.server.coordinator;

import com.google.protobuf.ByteString;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.KeyedRecord;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.metadata.codec.MalformedRecordException;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Converts the records of state machines to and from log batches.
final class RecordBatches {
    private static final int READ_BYTES = 1 << 20;
    private static final int BATCH_BYTES = 1024;
    /// Well below the size limit of a message between brokers.
    static final int BATCH_BYTES_MAX = 512 << 10;

    private RecordBatches() {}

    /// Encoded records, in one batch.
    record Encoded(ByteBuffer batch, int records) {}

    /// Receives records in the order of the log.
    @FunctionalInterface
    interface Replay {
        void accept(KeyedRecord record) throws MalformedRecordException;
    }

    /// Encodes each part within one batch, so that it is written atomically. Parts share a batch up to a size that
    /// other brokers always accept. A single part above that size is compressed.
    static List<Encoded> encode(List<List<KeyedRecord>> parts, long nowMillis) {
        List<Encoded> batches = new ArrayList<>();
        var builder = new RecordBatchBuilder(Compression.NONE, BATCH_BYTES);
        for (var part : parts) {
            var bytes = bytes(part);
            if (!builder.isEmpty() && builder.estimatedBytes() + bytes > BATCH_BYTES_MAX) {
                batches.add(new Encoded(builder.build(), builder.recordCount()));
                builder = new RecordBatchBuilder(Compression.NONE, BATCH_BYTES);
            }
            if (bytes > BATCH_BYTES_MAX) {
                builder = new RecordBatchBuilder(Compression.ZSTD, BATCH_BYTES);
            }
            for (var record : part) {
                builder.append(
                        nowMillis,
                        record.key().asReadOnlyByteBuffer(),
                        record.value().map(ByteString::asReadOnlyByteBuffer).orElse(null),
                        List.of());
            }
        }
        if (!builder.isEmpty()) {
            batches.add(new Encoded(builder.build(), builder.recordCount()));
        }
        return batches;
    }

    /// Returns an upper bound of the records' size in a batch.
    static long bytes(List<KeyedRecord> records) {
        long bytes = 0;
        for (var record : records) {
            var valueBytes = record.value().isPresent() ? record.value().get().size() : 0;
            bytes += RecordBatchBuilder.recordBytesMax(record.key().size(), valueBytes, 0);
        }
        return bytes;
    }

    /// Reads all records before `end`, in order.
    ///
    /// @param decompressedBytesMax the limit on one batch's decompressed size
    /// @return false if compaction has meanwhile dropped tombstones that were still to be read: the replayed state
    ///     may contain deleted keys, and must be discarded
    /// @throws MalformedBatchException if a batch is damaged
    /// @throws MalformedRecordException if `replay` cannot parse a record
    static boolean read(PartitionLog log, Offset end, int decompressedBytesMax, Replay replay)
            throws IOException, MalformedBatchException {
        var deletes = log.compaction().deletes();
        var droppedBefore = deletes.end();
        var from = log.logStartOffset();
        while (from.isBefore(end)) {
            switch (log.read(from, READ_BYTES, end)) {
                case ReadResult.OutOfRange outside -> from = outside.start(); // Records were deleted meanwhile.
                case ReadResult.Slice(var slice) -> {
                    try (slice) {
                        // The log notes tombstones before it drops them, so this check follows the read.
                        var dropped = deletes.end();
                        if (dropped.isAfter(droppedBefore) && dropped.isAfter(from)) {
                            return false;
                        }
                        var bytes = ByteBuffer.allocate(slice.length());
                        slice.copyTo(bytes);
                        var batches = new CheckedBatches(
                                bytes.flip(), from.value(), slice.nextOffset().value());
                        readBatches(batches, decompressedBytesMax, replay);
                        from = slice.nextOffset();
                    } catch (MalformedBatchException e) {
                        log.repair().report(OffsetRange.at(from));
                        throw e;
                    }
                }
            }
        }
        return true;
    }

    private static void readBatches(CheckedBatches batches, int decompressedBytesMax, Replay replay)
            throws MalformedBatchException, MalformedRecordException {
        while (batches.hasNext()) {
            var batch = batches.next();
            if (batch.isControl()) {
                continue;
            }
            var reader = RecordReader.open(batch, decompressedBytesMax);
            while (reader.next()) {
                var key = copyOf(reader.key());
                if (key.isEmpty()) {
                    throw new MalformedRecordException("a record without a key at offset " + reader.offset());
                }
                replay.accept(new KeyedRecord(key.get(), copyOf(reader.value())));
            }
        }
    }

    private static Optional<ByteString> copyOf(@Nullable ByteBuffer buffer) {
        return Optional.ofNullable(buffer).map(bytes -> ByteString.copyFrom(bytes.duplicate()));
    }
}
