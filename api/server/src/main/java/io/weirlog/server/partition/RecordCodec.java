package io.weirlog.server.partition;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnsafeByteOperations;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordHeader;
import io.weirlog.record.RecordReader;
import io.weirlog.server.ProtoTimes;
import io.weirlog.v1.ConsumedRecord;
import io.weirlog.v1.Header;
import io.weirlog.v1.Record;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Translates between plain records of the contract and record batches of the log.
public final class RecordCodec {
    private static final long SECONDS_MAX = Long.MAX_VALUE / 1000 - 10;
    /// The minimum size of an encoded record, with one byte for each length, attribute and delta field.
    private static final int RECORD_BYTES_MIN = 7;

    private RecordCodec() {}

    /// Adds a record to a batch under construction.
    ///
    /// @param nowMillis its timestamp if it brings none
    public static void append(RecordBatchBuilder batch, Record record, long nowMillis) {
        batch.append(
                record.hasTimestamp() ? millis(record.getTimestamp()) : nowMillis,
                record.hasKey() ? record.getKey().toByteArray() : null,
                record.hasValue() ? record.getValue().toByteArray() : null,
                headers(record.getHeadersList()));
    }

    /// An upper bound on the record's encoded size in bytes, before compression.
    public static long encodedBytesMax(Record record) {
        return RecordBatchBuilder.recordBytesMax(
                record.getKey().size(),
                record.getValue().size(),
                RecordBatchBuilder.headerBytesMax(headers(record.getHeadersList())));
    }

    private static List<RecordHeader> headers(List<Header> headers) {
        if (headers.isEmpty()) {
            return List.of();
        }
        List<RecordHeader> converted = new ArrayList<>(headers.size());
        for (var header : headers) {
            converted.add(new RecordHeader(
                    header.getKey(), header.hasValue() ? header.getValue().toByteArray() : null));
        }
        return converted;
    }

    /// Records that were decoded.
    ///
    /// @param whole whether these are all the remaining records of the batches
    public record Decoded(List<ConsumedRecord> records, boolean whole) {}

    /// Limits how many records and bytes one response takes from the batches.
    ///
    /// @param bytes the uncompressed size of the records; the first record may exceed it
    public record Room(int records, long bytes) {}

    /// Decodes the records from `firstOffset` on, within the limits of `room`. Skips control batches and aborted
    /// batches. Stops before a damaged batch.
    ///
    /// @param batches whole batches between position and limit, in memory that does not change any more
    /// @param endOffset where the next read begins
    /// @throws MalformedBatchException if no record comes before the damage
    public static Decoded decode(
            ByteBuffer batches,
            AbortedBatches aborted,
            long firstOffset,
            long endOffset,
            Room room,
            int decompressedBytesMax)
            throws MalformedBatchException {
        List<ConsumedRecord> records = new ArrayList<>();
        var bytes = 0L;
        var checked = new CheckedBatches(batches, firstOffset, endOffset);
        while (checked.hasNext()) {
            RecordBatch batch;
            try {
                batch = checked.next();
            } catch (MalformedBatchException e) {
                if (records.isEmpty()) {
                    throw e;
                }
                return new Decoded(records, false); // The next read begins with the damage, and reports it.
            }
            if (batch.isControl() || aborted.has(batch)) {
                continue;
            }
            var reader = RecordReader.open(batch, decompressedBytesMax);
            while (reader.next()) {
                if (reader.offset() >= firstOffset) {
                    if (records.size() == room.records()) {
                        return new Decoded(records, false);
                    }
                    var record = decode(reader);
                    bytes += encodedBytesMin(record);
                    if (!records.isEmpty() && bytes > room.bytes()) {
                        return new Decoded(records, false);
                    }
                    records.add(record);
                }
            }
        }
        return new Decoded(records, true);
    }

    /// Returns a lower bound of the record's uncompressed size, so that the byte limit never splits an uncompressed
    /// batch.
    private static long encodedBytesMin(ConsumedRecord record) {
        var bytes = (long) RECORD_BYTES_MIN
                + record.getKey().size()
                + record.getValue().size();
        for (var header : record.getHeadersList()) {
            bytes += header.getKey().length() + header.getValue().size();
        }
        return bytes;
    }

    private static ConsumedRecord decode(RecordReader reader) {
        var record = ConsumedRecord.newBuilder()
                .setOffset(reader.offset())
                .setTimestamp(ProtoTimes.timestamp(reader.timestampMillis()));
        var key = reader.key();
        if (key != null) {
            record.setKey(bytes(key));
        }
        var value = reader.value();
        if (value != null) {
            record.setValue(bytes(value));
        }
        for (var header : reader.headers()) {
            record.addHeaders(header(header.key(), header.value()));
        }
        return record.build();
    }

    private static Header header(String key, byte @Nullable [] value) {
        var header = Header.newBuilder().setKey(key);
        if (value != null) {
            header.setValue(UnsafeByteOperations.unsafeWrap(value));
        }
        return header.build();
    }

    /// Wraps the buffer without copying, because the reader owns it and never changes it.
    private static ByteString bytes(ByteBuffer memory) {
        return UnsafeByteOperations.unsafeWrap(memory);
    }

    /// Whether a `long` of milliseconds can hold the time.
    public static boolean isPossible(Timestamp timestamp) {
        return Math.clamp(timestamp.getSeconds(), -SECONDS_MAX, SECONDS_MAX) == timestamp.getSeconds();
    }

    /// Returns milliseconds since the epoch. Truncates finer precision and clamps out-of-range times.
    public static long millis(Timestamp timestamp) {
        return Math.clamp(timestamp.getSeconds(), -SECONDS_MAX, SECONDS_MAX) * 1000 + timestamp.getNanos() / 1_000_000;
    }

    /// The codec that a request asks for; empty if it leaves the choice to the topic.
    public static Optional<Compression> compression(io.weirlog.v1.Compression requested) {
        return switch (requested) {
            case COMPRESSION_UNSPECIFIED, UNRECOGNIZED -> Optional.empty();
            case COMPRESSION_NONE -> Optional.of(Compression.NONE);
            case COMPRESSION_GZIP -> Optional.of(Compression.GZIP);
            case COMPRESSION_SNAPPY -> Optional.of(Compression.SNAPPY);
            case COMPRESSION_LZ4 -> Optional.of(Compression.LZ4);
            case COMPRESSION_ZSTD -> Optional.of(Compression.ZSTD);
        };
    }

    /// Returns a copy that does not retain the batch's buffer.
    public static ConsumedRecord copy(ConsumedRecord record) {
        var copy = record.toBuilder();
        if (record.hasKey()) {
            copy.setKey(UnsafeByteOperations.unsafeWrap(record.getKey().toByteArray()));
        }
        if (record.hasValue()) {
            copy.setValue(UnsafeByteOperations.unsafeWrap(record.getValue().toByteArray()));
        }
        return copy.build();
    }
}
