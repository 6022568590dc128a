package io.weirlog.log;

import io.weirlog.log.storage.CachedReads;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.Compression;
import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/// Works on the records of a stored batch within a lease of [WorkMemory]. The unpacked size is unknown, so each attempt
/// allows more. Thread-safe.
///
/// @param bytesMax the maximum size of a batch's records after decompression
/// @param waitMax how long each attempt waits for its lease
public record LeasedUnpacking(WorkMemory work, int bytesMax, Duration waitMax) {
    /// Most batches need less, and [WorkMemory] lets those pass without its lock.
    private static final int FIRST_LEASE_BYTES = 640 << 10;

    private static final int USUAL_BYTES_MAX = 2 << 20;
    private static final int GROWTH = 8;
    /// A buffer needs twice its size while it grows.
    private static final int READ_COPIES = 2;
    /// A rewrite also holds the kept records, and their compressed form.
    private static final int REWRITE_COPIES = 4;

    /// Unpacks the batch and uses its records. It must have no effect before it has unpacked them.
    @FunctionalInterface
    public interface Attempt<T> {
        T run(int unpackedBytesMax) throws IOException, MalformedBatchException;
    }

    public LeasedUnpacking(WorkMemory work, int bytesMax) {
        this(work, bytesMax, WorkMemory.WAIT_MAX);
    }

    /// Runs an attempt that loads the batch and reads its records.
    ///
    /// @throws NoRoomException if the heap has no room for that now
    public <T> T read(RecordBatch header, Attempt<T> attempt) throws IOException, MalformedBatchException {
        return run(header, header.sizeBytes(), READ_COPIES, attempt).orElseThrow(this::noRoom);
    }

    /// As [#read], for an attempt that also builds a new batch.
    public <T> T rewrite(RecordBatch header, Attempt<T> attempt) throws IOException, MalformedBatchException {
        return run(header, header.sizeBytes(), REWRITE_COPIES, attempt).orElseThrow(this::noRoom);
    }

    /// As [#rewrite], for a batch outside the heap. Returns empty if other work has left no room in time.
    <T> Optional<T> tryRewrite(RecordBatch batch, Attempt<T> attempt) throws IOException, MalformedBatchException {
        return run(batch, 0, REWRITE_COPIES, attempt);
    }

    private <T> Optional<T> run(RecordBatch header, int loadedBytes, int copies, Attempt<T> attempt)
            throws IOException, MalformedBatchException {
        // An append has the same limit.
        long fitting = work.requestBytesMax() / READ_COPIES;
        int size = header.sizeBytes();
        if (loadedBytes > fitting) {
            throw noRoom();
        }
        if (header.compressionId() == Compression.NONE.id()) {
            return within(loadedBytes + (long) READ_COPIES * size, bytesMax, attempt);
        }
        long usual = Math.clamp((long) GROWTH * size, FIRST_LEASE_BYTES / copies, Math.max(size, USUAL_BYTES_MAX));
        for (long bytes = usual; ; bytes *= GROWTH) {
            int allowed = (int) Math.min(bytes, Math.min(fitting, bytesMax));
            try {
                return within(loadedBytes + (long) copies * allowed, allowed, attempt);
            } catch (DecompressedTooLargeException e) {
                if (allowed == bytesMax) {
                    throw e;
                }
                if (allowed == fitting) {
                    throw noRoom();
                }
            }
        }
    }

    private <T> Optional<T> within(long heapBytes, int allowed, Attempt<T> attempt)
            throws IOException, MalformedBatchException {
        var lease = work.take(heapBytes, Duration.ZERO);
        if (lease.isEmpty()) {
            CachedReads.beforeWait();
            lease = work.take(heapBytes, waitMax);
        }
        if (lease.isEmpty()) {
            return Optional.empty();
        }
        try (var _ = lease.get()) {
            return Optional.of(attempt.run(allowed));
        } catch (OutOfMemoryError e) {
            // A request that is alone is tried, and a few kilobytes may unpack to more than a small heap.
            throw noRoom();
        }
    }

    NoRoomException noRoom() {
        return new NoRoomException("heap for unpacked batches (" + work.advice() + ")");
    }
}
