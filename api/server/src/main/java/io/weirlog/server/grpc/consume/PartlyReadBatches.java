package io.weirlog.server.grpc.consume;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/// Keeps the decompressed records of large batches between the responses that deliver them. Thread-safe.
///
/// Otherwise a batch of 60 MB would be decompressed once for each megabyte. The key is the whole stored batch, so no
/// truncation or deletion can outdate an entry. The values are soft, so they never fill the heap.
final class PartlyReadBatches {
    private static final Duration IDLE_MAX = Duration.ofSeconds(30);

    private final Cache<ByteBuffer, RecordReader> unread;

    PartlyReadBatches(long bytesMax) {
        unread = CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumWeight(bytesMax)
                .weigher((ByteBuffer stored, RecordReader records) ->
                        stored.capacity() + records.unpacked().capacity())
                .expireAfterAccess(IDLE_MAX)
                .softValues()
                .build();
    }

    /// Returns a shared reader, which the caller reads only through [RecordReader#copyFor].
    Optional<RecordReader> find(RecordBatch batch) {
        // Hashing the batch would slow down every ordinary read.
        return unread.size() == 0 ? Optional.empty() : Optional.ofNullable(unread.getIfPresent(batch.slice()));
    }

    /// @param records a reader with a buffer of its own
    void keep(RecordBatch batch, RecordReader records) {
        unread.put(ByteBuffer.allocate(batch.sizeBytes()).put(batch.slice()).flip(), records);
    }

    void forget(RecordBatch batch) {
        unread.invalidate(batch.slice());
    }
}
