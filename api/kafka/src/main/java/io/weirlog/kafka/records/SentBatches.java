package io.weirlog.kafka.records;

import io.weirlog.common.Offset;
import io.weirlog.log.LeasedUnpacking;
import io.weirlog.log.LogSlice;
import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.UnpackedBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The batches of one read that a Kafka client gets (ADR 109). Some clients move only with a record, and fail at two
/// empty batches in a row.
///
/// ```
/// stored   E E R E R E E E R E E        E E E          R has records, and E has none
/// sent         R E R       R                E
/// ```
///
/// @param parts ranges of the log in their order, which the receiver closes
/// @param hasRecords false if the read has no record for the reader. The only part is then its last batch.
record SentBatches(List<LogSlice> parts, boolean hasRecords) {
    static final SentBatches NONE = new SentBatches(List.of(), false);

    /// Each part may cost a system call. The reader gets the rest with its next fetch.
    private static final int PARTS_MAX = 128;

    private static final int WINDOW_BYTES = 4096;
    /// A network thread reads the headers of at most this many bytes.
    private static final int IN_PLACE_BYTES_MAX = 64 * 1024;

    private static final int DECOMPRESSED_BYTES_MAX = 64 << 20;

    /// Adjacent batches of the slice.
    private record Run(int position, int end, long baseOffset, long nextOffset) {
        Run through(Run later) {
            return new Run(position, later.end, baseOffset, later.nextOffset);
        }

        LogSlice in(LogSlice slice) {
            return slice.part(position, end - position, new Offset(baseOffset), new Offset(nextOffset));
        }
    }

    /// Takes over a slice that is not empty, and closes it on failure.
    ///
    /// @param from the reader's offset
    static SentBatches of(LogSlice slice, long from, WorkMemory work) throws IOException {
        try {
            // Many of Kafka's clients check no CRC, and none covers a batch's offset.
            slice.validateLoaded();
            if (!slice.mayLackRecords()) {
                return new SentBatches(List.of(slice), true);
            }
            var selected = select(slice, from, work);
            slice.close();
            return selected;
        } catch (IOException | RuntimeException | Error e) {
            slice.closeUnread();
            throw e;
        }
    }

    private static SentBatches select(LogSlice slice, long from, WorkMemory work) throws IOException {
        if (slice.length() > IN_PLACE_BYTES_MAX) {
            CachedReads.beforeWait();
        }
        var headers = new Headers(slice);
        var runs = new ArrayList<Run>();
        var last = new Run(0, 0, from, from);
        int emptyInRow = 0;
        int withRecords = 0;
        while (last.end() < slice.length() && (runs.size() < PARTS_MAX || emptyInRow <= 1)) {
            var header = headers.at(last.end());
            last = new Run(last.end(), last.end() + header.sizeBytes(), header.baseOffset(), header.nextOffset());
            if (header.recordCount() == 0) {
                emptyInRow++;
            } else {
                var beginsRun = runs.isEmpty() || emptyInRow > 1;
                runs.add(beginsRun ? last : runs.removeLast().through(last));
                emptyInRow = 0;
                withRecords++;
            }
        }
        if (emptyInRow == 1 && !runs.isEmpty()) {
            runs.add(runs.removeLast().through(last));
        }
        var hasRecords = withRecords > 1
                || (withRecords == 1 && !isPassed(headers, runs.getFirst().position(), from, work));
        var sent = hasRecords ? runs : List.of(last);
        return new SentBatches(sent.stream().map(run -> run.in(slice)).toList(), hasRecords);
    }

    /// Whether all records of a batch lie before the offset. Compaction and imports leave a batch's last offsets free.
    private static boolean isPassed(Headers headers, int position, long from, WorkMemory work) throws IOException {
        var header = headers.at(position);
        if (from < header.baseOffset() + header.recordCount()) {
            return false;
        }
        CachedReads.beforeWait();
        int size = header.sizeBytes();
        try {
            return new LeasedUnpacking(work, DECOMPRESSED_BYTES_MAX).read(header, bytesMax -> {
                var bytes = ByteBuffer.allocate(size);
                headers.slice.copyTo(position, bytes);
                try (var unpacked = UnpackedBatch.open(RecordBatch.of(bytes.flip()), bytesMax)) {
                    var records = unpacked.records();
                    while (records.next()) {
                        if (records.offset() >= from) {
                            return false;
                        }
                    }
                    return true;
                }
            });
        } catch (MalformedBatchException | NoRoomException e) {
            return false; // A batch that cannot be decoded here may still have records for the client.
        }
    }

    /// Reads a slice's headers through a window, so that small batches share a system call.
    private static final class Headers {
        private final LogSlice slice;
        private final ByteBuffer window;
        private int windowAt;

        Headers(LogSlice slice) {
            this.slice = slice;
            this.window =
                    ByteBuffer.allocate(Math.min(WINDOW_BYTES, slice.length())).limit(0);
        }

        /// The header is valid until the next call.
        RecordBatch at(int position) throws IOException {
            int rest = slice.length() - position;
            if (position < windowAt || position - windowAt > window.limit() - BatchFormat.HEADER_BYTES) {
                windowAt = position;
                slice.copyTo(position, window.clear().limit(Math.min(window.capacity(), rest)));
                window.flip();
            }
            if (rest >= BatchFormat.HEADER_BYTES) {
                var header = RecordBatch.at(window, position - windowAt);
                if (header.sizeBytes() >= BatchFormat.HEADER_BYTES && header.sizeBytes() <= rest) {
                    return header;
                }
            }
            throw new IOException("a batch after offset " + slice.baseOffset() + " has a wrong length");
        }
    }

    int sizeBytes() {
        int bytes = 0;
        for (var part : parts) {
            bytes += part.length();
        }
        return bytes;
    }

    /// There must be a part.
    Offset nextOffset() {
        return parts.getLast().nextOffset();
    }

    /// Returns the bytes, and closes the parts.
    ByteBuffer copy() throws IOException {
        try {
            var bytes = ByteBuffer.allocate(sizeBytes());
            for (var part : parts) {
                part.copyTo(bytes);
            }
            return bytes.flip();
        } finally {
            close();
        }
    }

    void close() {
        parts.forEach(LogSlice::close);
    }
}
