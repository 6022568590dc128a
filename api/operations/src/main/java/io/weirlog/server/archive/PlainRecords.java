package io.weirlog.server.archive;

import io.weirlog.common.Offset;
import io.weirlog.log.LeasedUnpacking;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.record.UnpackedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Finds the records that cannot name a schema, and so need no copy of the registry (S6).
///
/// Serializers begin a key, a value or a header's value with the byte 0 and an id, or with the byte 1 and a GUID. Any
/// number counts as an id here, because this broker may not know the newest ones.
final class PlainRecords {
    private static final int READ_BYTES = 1 << 20;
    private static final int ID_END = 1 + Integer.BYTES;
    private static final int GUID_END = 1 + 2 * Long.BYTES;

    private PlainRecords() {}

    /// Reads the batches from `from` on, up to `limit` or about `bytesMax`.
    ///
    /// @return the end of these batches; empty if one of their records may name a schema, or cannot be read
    static Optional<Offset> end(PartitionLog log, Offset from, Offset limit, int bytesMax) throws IOException {
        var end = from;
        for (long left = bytesMax; left > 0 && end.isBefore(limit); ) {
            if (!(log.read(end, (int) Math.min(left, READ_BYTES), limit) instanceof ReadResult.Slice(var slice))) {
                return Optional.empty();
            }
            try (slice) {
                var batches = ByteBuffer.allocate(slice.length());
                slice.copyTo(batches);
                if (!slice.nextOffset().isAfter(end)
                        || !arePlain(batches.flip(), log.footprint().unpacking())) {
                    return Optional.empty();
                }
                left -= slice.length();
                end = slice.nextOffset();
            }
        }
        return Optional.of(end);
    }

    private static boolean arePlain(ByteBuffer batches, LeasedUnpacking unpacking) throws IOException {
        try {
            while (batches.hasRemaining()) {
                var batch = RecordBatch.parse(batches);
                if (!batch.crcIsValid()
                        || (!batch.isControl() && unpacking.read(batch, bytesMax -> hasFrame(batch, bytesMax)))) {
                    return false;
                }
                batches.position(batches.position() + batch.sizeBytes());
            }
            return true;
        } catch (MalformedBatchException _) {
            return false;
        }
    }

    private static boolean hasFrame(RecordBatch batch, int decompressedBytesMax) throws MalformedBatchException {
        try (var unpacked = UnpackedBatch.open(batch, decompressedBytesMax)) {
            return hasFrame(unpacked.records());
        }
    }

    private static boolean hasFrame(RecordReader records) throws MalformedBatchException {
        while (records.next()) {
            if (isFrame(records.key()) || isFrame(records.value())) {
                return true;
            }
            for (var header : records.headers()) {
                var value = header.value();
                if (value != null && isFrame(ByteBuffer.wrap(value))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isFrame(@Nullable ByteBuffer bytes) {
        return bytes != null
                && bytes.remaining() >= ID_END
                && (bytes.get(0) == 0 || (bytes.get(0) == 1 && bytes.remaining() >= GUID_END));
    }
}
