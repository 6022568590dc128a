package io.weirlog.server.grpc.consume;

import io.weirlog.memory.FixedPool;
import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Bounds the memory for decoding batches.
///
/// A few kilobytes may decompress to a hundred megabytes, while a response holds one megabyte. So only a few large
/// batches are decoded at once, and [PartlyReadBatches] keeps them for the following responses.
final class BatchUnpacker {
    private static final int SMALL_BYTES = 1 << 20;
    /// Compression ratios up to this value are common. Such batches need no permit unless they are very large.
    private static final int COMMON_RATIO = 16;

    /// The wait for a permit is limited because it blocks the reader's stream, which must send heartbeats.
    private static final long WAIT_SECONDS_MAX = 5;

    private final int bytesMax;
    private final Semaphore large;
    private final PartlyReadBatches partlyRead = new PartlyReadBatches(FixedPool.PARTLY_READ.bytesMax());

    /// @param bytesMax the maximum decompressed size of one batch
    BatchUnpacker(int bytesMax) {
        this.bytesMax = bytesMax;
        // A batch needs twice its memory while its buffer grows.
        var parts = FixedPool.DECODING.bytesMax() / (2L * bytesMax);
        this.large = new Semaphore(Math.clamp(parts, 1, 64), true);
    }

    /// Decodes like [BatchDecoder#decode]. Returns empty if no memory became available in time.
    Optional<BatchDecoder.Progress> decode(BatchDecoder.Source source, BatchDecoder.Room room, RecordSink sink)
            throws MalformedBatchException {
        var common = Math.min(
                bytesMax,
                Math.clamp(
                        (long) COMMON_RATIO * source.batches().remaining(),
                        SMALL_BYTES,
                        Math.max(SMALL_BYTES, bytesMax / 4)));
        try {
            return Optional.of(
                    BatchDecoder.decode(source, room, sink, new BatchDecoder.Unpacking(common, partlyRead, false)));
        } catch (DecompressedTooLargeException e) {
            if (common == bytesMax) {
                throw e;
            }
        }
        sink.clear();
        return decodeLarge(source, room, sink);
    }

    private Optional<BatchDecoder.Progress> decodeLarge(
            BatchDecoder.Source source, BatchDecoder.Room room, RecordSink sink) throws MalformedBatchException {
        try {
            if (!large.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                return Optional.empty();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        try {
            return Optional.of(
                    BatchDecoder.decode(source, room, sink, new BatchDecoder.Unpacking(bytesMax, partlyRead, true)));
        } catch (OutOfMemoryError e) {
            return Optional.empty(); // A small heap may lack room for the batch at the moment.
        } finally {
            large.release();
        }
    }
}
