package io.weirlog.server.queue;

import com.google.common.util.concurrent.Uninterruptibles;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.OffsetGaps;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.internal.v1.OfferRecordsRequest;
import io.weirlog.internal.v1.OfferedRun;
import io.weirlog.log.LeasedUnpacking;
import io.weirlog.log.LogSlice;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordHeader;
import io.weirlog.record.RecordReader;
import io.weirlog.record.UnpackedBatch;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.server.partition.PartitionReadResult;
import io.weirlog.server.request.ProblemException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/// Finds the jobs in a slice of a log, as runs of consecutive offsets.
///
/// The header is enough for an ordinary batch, because the broker that delivers it validates it. A corrupt header must
/// never cause a job to be skipped, so a batch that has offsets without a job is read and validated here.
final class RunScan {
    private static final int WINDOW_BYTES = 16 << 10;
    private static final int UNPACKED_BYTES_MAX = 64 << 20;
    private static final long PERMIT_SECONDS_MAX = 5;
    private static final String QUEUE_HEADER = "weirlog.dead.queue";

    private final LogSlice slice;
    private final AbortedBatches aborted;
    private final OfferRecordsRequest request;
    private final LongFunction<Optional<LeaderEpoch>> epochs;
    private final Permits permits;
    private final List<OfferedRun> runs = new ArrayList<>();
    private ByteBuffer window = ByteBuffer.allocate(0);
    private int windowStart;
    private long next;
    private long records;
    private boolean endsWithinBatch;
    private boolean lacksHeap;
    private long compacted;

    /// Bounds the batches that all scans have in memory.
    record Permits(Semaphore scans, WorkMemory work) {}

    /// @param epochs returns the leader epoch of an offset; the one in a header has no checksum. It is empty if the
    ///     log was closed or trimmed during the scan.
    RunScan(
            PartitionReadResult.Data data,
            long from,
            OfferRecordsRequest request,
            LongFunction<Optional<LeaderEpoch>> epochs,
            Permits permits) {
        this.slice = data.slice();
        this.aborted = AbortedBatches.ofLog(data.aborted());
        this.next = from;
        this.request = request;
        this.epochs = epochs;
        this.permits = permits;
    }

    List<OfferedRun> runs() {
        return runs;
    }

    /// Returns the offset after the range that [#runs] covers.
    long next() {
        return next;
    }

    /// Returns the offsets between the last run and [#next] that the log lacks.
    long compacted() {
        return compacted;
    }

    /// @throws MalformedBatchException at a damaged batch; the runs before it are valid
    void run() throws IOException, MalformedBatchException {
        int at = 0;
        while (at < slice.length() && records < request.getRecordsMax() && !endsWithinBatch && !lacksHeap) {
            at += scanBatch(at);
        }
        if (slice.isEmpty()) {
            // Compaction may have left no batch up to the end of the log.
            compacted += lacking(next, slice.nextOffset().value());
            next = Math.max(next, slice.nextOffset().value());
        }
    }

    /// Returns the size of the batch.
    private int scanBatch(int at) throws IOException, MalformedBatchException {
        var header = header(at);
        int size = header.sizeBytes();
        long base = header.baseOffset();
        if (size < BatchFormat.HEADER_BYTES
                || size > slice.length() - at
                || base < (at == 0 ? 0 : next)
                || header.nextOffset() <= next
                || header.nextOffset() > slice.nextOffset().value()) {
            throw new MalformedBatchException(header + " does not fit at offset " + next);
        }
        // The base offset has no checksum. If damage has raised it, the batch overlaps its successor.
        if (base > next && at + size < slice.length() && header(at + size).baseOffset() < header.nextOffset()) {
            throw new MalformedBatchException(header + " overlaps the next batch");
        }
        if (hasJobs(header)
                && header.recordCount() == header.nextOffset() - base
                && !request.getWithKeys()
                && !request.hasLettersOf()) {
            long start = Math.max(next, base);
            int count = (int) (header.nextOffset() - start);
            runs.add(newRun(header, start)
                    .setCompactedBefore(compacted + lacking(next, start))
                    .setCount(count)
                    .setSizeBytes((int) ((long) size * count / header.recordCount()))
                    .build());
            records += count;
            compacted = 0;
            next = header.nextOffset();
        } else {
            unpackInTurn(header, at, size);
        }
        return size;
    }

    /// Counts offsets without a record as compacted jobs, unless they are so many that a failover has skipped them.
    private static long lacking(long from, long to) {
        return OffsetGaps.mayInclude(to - from) ? 0 : Math.max(0, to - from);
    }

    private boolean hasJobs(RecordBatch batch) {
        return !batch.isControl() && !aborted.has(batch) && batch.recordCount() > 0;
    }

    /// Returns false if the heap has no room for the batch.
    private boolean unpack(RecordBatch header, int at, int size) throws IOException, MalformedBatchException {
        try {
            return new LeasedUnpacking(permits.work(), UNPACKED_BYTES_MAX).read(header, bytesMax -> {
                addRecords(bytes(at, size), bytesMax);
                return true;
            });
        } catch (NoRoomException e) {
            return false;
        }
    }

    private void addRecords(ByteBuffer bytes, int unpackedBytesMax) throws MalformedBatchException {
        var batch = RecordBatch.parse(bytes);
        if (!batch.crcIsValid()) {
            throw new MalformedBatchException("the checksum of " + batch + " is wrong");
        }
        var found = new BatchRuns(request, start -> newRun(batch, start));
        long end = batch.nextOffset();
        long seen = Math.max(next, batch.baseOffset());
        long lacking = compacted + lacking(next, seen);
        if (hasJobs(batch)) {
            try (var unpacked = UnpackedBatch.open(batch, unpackedBytesMax)) {
                var reader = unpacked.records();
                // Limit the offer's size, because one compressed batch may hold millions of records.
                while (reader.next()) {
                    if (found.weight() >= QueueLimits.JOBS_MAX) {
                        end = reader.offset();
                        break;
                    }
                    lacking += lacking(seen, reader.offset());
                    seen = Math.max(seen, reader.offset() + 1);
                    if (reader.offset() >= next && isJob(reader)) {
                        found.add(reader, lacking);
                        lacking = 0;
                    }
                }
            }
        }
        runs.addAll(found.finish());
        records += found.weight();
        compacted = lacking + (batch.isControl() || aborted.has(batch) ? 0 : lacking(seen, end));
        endsWithinBatch = end < batch.nextOffset();
        next = end;
    }

    /// In a dead topic only this queue's letters are jobs, because other queues and clients may write there too.
    private boolean isJob(RecordReader reader) {
        return !request.hasLettersOf()
                || reader.headers()
                        .contains(new RecordHeader(
                                QUEUE_HEADER, request.getLettersOfBytes().toByteArray()));
    }

    private OfferedRun.Builder newRun(RecordBatch batch, long start) {
        // Never fall back on the current epoch: jobs whose lease names the wrong epoch may count as gone.
        int epoch = epochs.apply(start).map(LeaderEpoch::value).orElse(Math.max(0, batch.leaderEpoch()));
        return OfferedRun.newBuilder()
                .setStartOffset(start)
                .setLeaderEpoch(epoch)
                .setTimestampMillis(batch.firstTimestamp().orElse(batch.maxTimestamp()));
    }

    private RecordBatch header(int at) throws IOException, MalformedBatchException {
        if (slice.length() - at < BatchFormat.HEADER_BYTES) {
            throw new MalformedBatchException("a batch after offset " + next + " is cut short");
        }
        return RecordBatch.at(bytes(at, BatchFormat.HEADER_BYTES), 0);
    }

    /// Reads ahead while batches are small, so that they share a system call.
    private ByteBuffer bytes(int at, int count) throws IOException {
        int windowEnd = windowStart + window.capacity();
        if (at >= windowStart && at + count <= windowEnd) {
            return window.slice(at - windowStart, count);
        }
        int ahead = at - windowEnd > WINDOW_BYTES / 4 ? 0 : Math.min(WINDOW_BYTES, slice.length() - at);
        var read = ByteBuffer.allocate(Math.max(count, ahead));
        slice.copyTo(at, read);
        if (count <= WINDOW_BYTES) {
            window = read;
            windowStart = at;
        }
        return read.slice(0, count);
    }

    /// Without room for the batch, the scan ends before it. So the earlier jobs are still offered.
    private void unpackInTurn(RecordBatch header, int at, int size) throws IOException, MalformedBatchException {
        if (!Uninterruptibles.tryAcquireUninterruptibly(permits.scans(), PERMIT_SECONDS_MAX, TimeUnit.SECONDS)) {
            throw new ProblemException(ServerProblems.overloaded("batches that are unpacked for queues"));
        }
        try {
            lacksHeap = !unpack(header, at, size);
        } finally {
            permits.scans().release();
        }
        if (lacksHeap && at == 0) {
            throw new ProblemException(ServerProblems.overloaded("heap for batches that are unpacked for queues ("
                    + permits.work().advice() + ")"));
        }
    }
}
