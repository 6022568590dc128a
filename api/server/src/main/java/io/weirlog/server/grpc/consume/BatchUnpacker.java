package io.weirlog.server.grpc.consume;

import io.weirlog.memory.FixedPool;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.WorkMemory;
import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import java.util.Optional;

/// Bounds the memory for decoding batches.
///
/// A few kilobytes may decompress to a hundred megabytes, while a response holds one megabyte. So only a few large
/// batches are decoded at once, and [PartlyReadBatches] keeps them for the following responses.
final class BatchUnpacker {
    private static final int SMALL_BYTES = 1 << 20;
    /// Compression ratios up to this value are common. Such batches need no lease unless they are very large.
    private static final int COMMON_RATIO = 16;

    /// A batch needs twice its memory while its buffer grows, and once more for the copy that is kept.
    private static final int COPIES = 3;

    private static final int GROWTH = 8;
    /// Many reads run at once, so each gets only this part of a tight room without a lease.
    private static final int UNCOUNTED_READS = 64;

    private final int bytesMax;
    private final WorkMemory work;
    private final PartlyReadBatches partlyRead;

    /// @param bytesMax the maximum decompressed size of one batch
    BatchUnpacker(HeapAccount account, int bytesMax) {
        this.bytesMax = bytesMax;
        this.work = account.work();
        this.partlyRead = new PartlyReadBatches(account, FixedPool.PARTLY_READ.bytesMax());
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
        if (work.isTight()) {
            common = Math.clamp(work.roomBytes() / UNCOUNTED_READS, 1, common);
        }
        try {
            return Optional.of(BatchDecoder.decode(source, room, sink, new BatchDecoder.Unpacking(common, partlyRead)));
        } catch (DecompressedTooLargeException e) {
            if (common == bytesMax) {
                throw e;
            }
        }
        // A buffer needs twice its size while it grows.
        int fitting = (int) Math.min(bytesMax, work.requestBytesMax() / 2);
        // The size is not known in advance, and a lease for the largest batch would keep most other work waiting.
        for (long bytes = (long) GROWTH * common; bytes < fitting; bytes *= GROWTH) {
            try {
                return decodeLarge(source, room, sink, (int) bytes);
            } catch (DecompressedTooLargeException e) {
                // The next attempt allows more.
            }
        }
        try {
            return decodeLarge(source, room, sink, fitting);
        } catch (DecompressedTooLargeException e) {
            if (fitting == bytesMax) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Optional<BatchDecoder.Progress> decodeLarge(
            BatchDecoder.Source source, BatchDecoder.Room room, RecordSink sink, int bytes)
            throws MalformedBatchException {
        sink.clear();
        var unpacking = new BatchDecoder.Unpacking(bytes, partlyRead);
        return work.run(
                (long) COPIES * bytes, WorkMemory.WAIT_MAX, () -> BatchDecoder.decode(source, room, sink, unpacking));
    }
}
