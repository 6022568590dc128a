package io.weirlog.server.partition;

import com.google.protobuf.Timestamp;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.RecordHeader;
import io.weirlog.v1.Header;
import io.weirlog.v1.Record;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Encodes plain records of the contract into record batches of the log.
public final class RecordCodec {
    /// The bytes that a stored record usually takes beyond its protobuf form.
    private static final int RECORD_FRAME_BYTES = 8;
    /// A request may still be refused for its size, so it gets no more memory in advance.
    private static final int EXPECTED_BYTES_MAX = 1 << 20;

    private static final long SECONDS_MAX = Long.MAX_VALUE / 1000 - 10;

    private RecordCodec() {}

    /// Adds a record to a batch under construction.
    ///
    /// @param nowMillis its timestamp if it brings none
    public static void append(RecordBatchBuilder batch, Record record, long nowMillis) {
        batch.append(
                record.hasTimestamp() ? millis(record.getTimestamp()) : nowMillis,
                record.hasKey() ? record.getKey().asReadOnlyByteBuffer() : null,
                record.hasValue() ? record.getValue().asReadOnlyByteBuffer() : null,
                headers(record.getHeadersList()));
    }

    /// Returns about the size of these records' uncompressed batch, so that its builder rarely has to grow.
    public static int expectedBatchBytes(List<Record> records) {
        var bytes = BatchFormat.HEADER_BYTES + RECORD_FRAME_BYTES;
        for (var record : records) {
            bytes += record.getSerializedSize() + RECORD_FRAME_BYTES;
            if (bytes >= EXPECTED_BYTES_MAX) {
                return EXPECTED_BYTES_MAX;
            }
        }
        return bytes;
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
}
