package io.weirlog.server.partition;

import io.weirlog.common.Offset;
import io.weirlog.log.CommittedRead;
import io.weirlog.log.LogSlice;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.ReadResult;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/// The records between an offset and the high watermark, counted by the headers of their batches.
///
/// Markers, aborted records and offsets without a record do not count. Records of open transactions do.
/// The work is bounded: beyond the batches that were read, each offset outside a failover's gap counts as a record.
/// So does each one that only the archive has, because monitoring must not download records.
public final class Backlog {
    private static final int READ_BYTES = 16 * 1024;
    /// The maximum reads to find the first record. The limit is high, because that record decides whether there is lag.
    private static final int SEARCH_READS_MAX = 256;
    private static final int COUNT_READS_MAX = 16;
    /// A longer backlog is estimated from its offsets after the first record, because a few markers hardly change it.
    private static final int COUNTED_OFFSETS_MAX = 1_000;
    private static final int UNPACKED_BYTES_MAX = 2 << 20;

    private final PartitionLog log;
    private long position;
    private long records;
    private OptionalLong firstMillis = OptionalLong.empty();

    private Backlog(PartitionLog log, long from) {
        this.log = log;
        this.position = Math.max(from, log.logStartOffset().value());
    }

    /// @param counted false if only [#firstMillis] is needed: then the reads end at the first record
    static Backlog of(TieredLog log, long from, Offset watermark, boolean counted) throws IOException {
        var first = Math.max(from, log.local().tier().start().value());
        var backlog = new Backlog(log.local(), first);
        var gaps = log.local().gaps();
        if (first < backlog.position) {
            // Only a read proves that no record is left, so the estimate is never 0.
            backlog.records = Math.max(1, gaps.between(first, backlog.position));
            backlog.firstMillis = log.archivedTimeNear(new Offset(first));
        }
        var more = true;
        for (int reads = 0; more && backlog.records == 0 && reads < SEARCH_READS_MAX; reads++) {
            more = backlog.readOn(watermark);
        }
        more &= counted && gaps.between(backlog.position, watermark.value()) <= COUNTED_OFFSETS_MAX;
        for (int reads = 0; more && reads < COUNT_READS_MAX; reads++) {
            more = backlog.readOn(watermark);
        }
        backlog.records += gaps.between(backlog.position, watermark.value());
        return backlog;
    }

    public long records() {
        return records;
    }

    /// Returns the first timestamp of the batch with the first record; empty if no record was found, or it has no time.
    public OptionalLong firstMillis() {
        return firstMillis;
    }

    /// Returns false if there is nothing more to read.
    private boolean readOn(Offset watermark) throws IOException {
        if (position >= watermark.value()) {
            return false;
        }
        var from = new Offset(position);
        var stable = log.lastStableOffset(watermark);
        var read = from.isBefore(stable)
                ? log.readCommitted(from, READ_BYTES, watermark)
                : new CommittedRead(log.read(from, READ_BYTES, watermark), stable, List.of());
        if (!(read.result() instanceof ReadResult.Slice(var slice))) {
            return false;
        }
        try (slice) {
            if (!slice.isEmpty()) {
                count(slice, AbortedBatches.ofLog(read.aborted()));
            }
            position = Math.max(position, slice.nextOffset().value());
            return position > from.value();
        }
    }

    private void count(LogSlice slice, AbortedBatches aborted) throws IOException {
        // A slice above READ_BYTES holds a single batch, so only its header is needed.
        var bytes = ByteBuffer.allocate(slice.length() > READ_BYTES ? BatchFormat.HEADER_BYTES : slice.length());
        slice.copyTo(0, bytes);
        for (long at = 0; at + BatchFormat.HEADER_BYTES <= bytes.capacity(); ) {
            var batch = RecordBatch.at(bytes, (int) at);
            if (!batch.isControl() && !aborted.has(batch)) {
                var unread = batch.baseOffset() >= position ? batch.recordCount() : rest(batch, slice);
                if (records == 0 && unread > 0) {
                    firstMillis = batch.firstTimestamp();
                }
                records += Math.max(0, unread);
            }
            at += Math.max(BatchFormat.HEADER_BYTES, batch.sizeBytes());
        }
    }

    /// Counts the records from the position on in the first batch of a slice. If the batch has gaps, only its records
    /// show where these are.
    private long rest(RecordBatch header, LogSlice slice) throws IOException {
        var most = Math.min(header.recordCount(), header.nextOffset() - position);
        var size = header.sizeBytes();
        if (most == 0
                || header.recordCount() > header.lastOffsetDelta()
                || size < BatchFormat.HEADER_BYTES
                || size > Math.min(slice.length(), UNPACKED_BYTES_MAX)) {
            return most;
        }
        var bytes = ByteBuffer.allocate(size);
        slice.copyTo(0, bytes);
        try {
            var reader = RecordReader.open(RecordBatch.at(bytes, 0), UNPACKED_BYTES_MAX);
            long rest = 0;
            while (reader.next()) {
                rest += reader.offset() >= position ? 1 : 0;
            }
            return rest;
        } catch (MalformedBatchException tooLargeOrDamaged) {
            return most;
        }
    }
}
