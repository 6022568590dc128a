package io.weirlog.server.grpc.consume;

import com.google.protobuf.ByteString;
import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.server.grpc.RecordCodec;
import io.weirlog.server.partition.AbortedBatches;
import io.weirlog.v1.ConsumedRecord;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Decodes batches into plain records for clients.
///
/// A few kilobytes may decompress to a hundred megabytes, while an answer holds one. So large batches take turns, and
/// only the returned records are kept.
final class BatchUnpacker {
    private static final int SMALL_BYTES = 1 << 20;
    /// What takes no more than so many times its size is common, and waits for nobody.
    private static final int COMMON_RATIO = 16;

    /// The reader's stream stands still meanwhile, and has to give signs of life.
    private static final long WAIT_SECONDS_MAX = 5;

    private final int bytesMax;
    private final Semaphore large;

    /// @param bytesMax what the records of one batch may take
    BatchUnpacker(int bytesMax) {
        this.bytesMax = bytesMax;
        // While it grows, the memory of a batch is there twice.
        var parts = Runtime.getRuntime().maxMemory() / 4 / (2L * bytesMax);
        this.large = new Semaphore(Math.clamp(parts, 1, 64), true);
    }

    /// As [RecordCodec#decode]; empty if others have taken the memory for too long.
    Optional<RecordCodec.Decoded> decode(
            ByteBuffer batches, AbortedBatches aborted, long firstOffset, long endOffset, RecordCodec.Room room)
            throws MalformedBatchException {
        var common = Math.min(
                bytesMax,
                Math.clamp(
                        (long) COMMON_RATIO * batches.remaining(), SMALL_BYTES, Math.max(SMALL_BYTES, bytesMax / 4)));
        try {
            return Optional.of(RecordCodec.decode(batches, aborted, firstOffset, endOffset, room, common));
        } catch (DecompressedTooLargeException e) {
            if (common == bytesMax) {
                throw e;
            }
        }
        return decodeLarge(batches, aborted, firstOffset, endOffset, room);
    }

    private Optional<RecordCodec.Decoded> decodeLarge(
            ByteBuffer batches, AbortedBatches aborted, long firstOffset, long endOffset, RecordCodec.Room room)
            throws MalformedBatchException {
        try {
            if (!large.tryAcquire(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                return Optional.empty();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
        try {
            var decoded = RecordCodec.decode(batches, aborted, firstOffset, endOffset, room, bytesMax);
            return Optional.of(new RecordCodec.Decoded(
                    decoded.records().stream().map(BatchUnpacker::copy).toList(), decoded.whole()));
        } catch (OutOfMemoryError e) {
            return Optional.empty(); // A small heap may have no place for it at the moment.
        } finally {
            large.release();
        }
    }

    /// One that does not hold on to the memory of its batch.
    private static ConsumedRecord copy(ConsumedRecord record) {
        var copy = record.toBuilder();
        if (record.hasKey()) {
            copy.setKey(copy(record.getKey()));
        }
        if (record.hasValue()) {
            copy.setValue(copy(record.getValue()));
        }
        return copy.build();
    }

    private static ByteString copy(ByteString bytes) {
        return ByteString.copyFrom(bytes.asReadOnlyByteBuffer());
    }
}
