package io.weirlog.server.grpc.consume;

import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.HeapCache;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/// Keeps the decompressed records of large batches between the responses that deliver them. Thread-safe.
///
/// Otherwise a batch of 60 MB would be decompressed once for each megabyte. The key is the whole stored batch, so no
/// truncation or deletion can outdate an entry.
final class PartlyReadBatches {
    private static final Duration IDLE_MAX = Duration.ofSeconds(30);

    private final HeapCache<ByteBuffer, ByteBuffer> unread;

    PartlyReadBatches(HeapAccount account, long bytesMax) {
        unread = new HeapCache<>(
                account,
                bytesMax,
                (stored, unpacked) -> stored.capacity() + unpacked.capacity(),
                Optional.of(IDLE_MAX),
                _ -> {});
    }

    /// Returns a new reader that starts before the batch's first record.
    Optional<RecordReader> find(RecordBatch batch) {
        // Hashing the batch would slow down every ordinary read.
        var unpacked = unread.size() == 0 ? null : unread.getIfPresent(batch.slice());
        return Optional.ofNullable(unpacked).map(records -> RecordReader.reopen(batch, records));
    }

    /// Keeps a copy, because `unpacked` is only lent, and its array may be twice as large as its content.
    void keep(RecordBatch batch, ByteBuffer unpacked) {
        if (unread.hasRoomFor((long) batch.sizeBytes() + unpacked.limit())) {
            unread.put(copy(batch.slice()), copy(unpacked));
        }
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.limit()).put(0, bytes, 0, bytes.limit());
    }

    void forget(RecordBatch batch) {
        unread.invalidate(batch.slice());
    }
}
