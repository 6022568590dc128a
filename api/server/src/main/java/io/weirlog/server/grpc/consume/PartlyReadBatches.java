package io.weirlog.server.grpc.consume;

import com.google.protobuf.ByteString;
import io.weirlog.common.TopicPartition;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.HeapCache;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.IndexedRecords;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import java.time.Duration;
import java.util.Optional;

/// Keeps the checked and decompressed records of batches between the responses that deliver them. Otherwise each page
/// of a hundred records would read, check and decompress a whole megabyte. Thread-safe.
///
/// Nothing needs to invalidate an entry. A reader first reads the log, with its own rights, and then looks up the
/// header that it found there. Compaction and erasure change the header's count and checksum, and records that are
/// written after a truncation have another leader epoch. The key includes the partition, because a writer can choose
/// the checksum.
final class PartlyReadBatches {
    /// A smaller batch is cheap to read again.
    static final int BYTES_MIN = 16 << 10;

    private static final Duration IDLE_MAX = Duration.ofSeconds(30);
    private static final int ENTRY_BYTES = 400;

    private final HeapCache<Key, IndexedRecords> unread;

    private record Key(TopicPartition partition, ByteString header) {
        Key(TopicPartition partition, RecordBatch batch) {
            this(partition, ByteString.copyFrom(batch.slice(), BatchFormat.HEADER_BYTES));
        }
    }

    PartlyReadBatches(HeapAccount account, long bytesMax) {
        unread = new HeapCache<>(
                account, bytesMax, (_, records) -> ENTRY_BYTES + records.heapBytes(), Optional.of(IDLE_MAX), _ -> {});
    }

    /// Returns a new reader that starts at the offset, or a few records before it. Reads only the batch's header.
    Optional<RecordReader> find(TopicPartition partition, RecordBatch batch, long offset) {
        var records = unread.size() == 0 ? null : unread.getIfPresent(new Key(partition, batch));
        return Optional.ofNullable(records).map(kept -> kept.near(batch, offset));
    }

    /// Keeps a copy of the records of a batch whose checksum is valid.
    void keep(TopicPartition partition, RecordBatch batch, RecordReader records) {
        int bytes = records.unpacked().limit();
        try {
            if (bytes >= BYTES_MIN && unread.hasRoomFor(bytes)) {
                unread.put(new Key(partition, batch), new IndexedRecords(records));
            }
        } catch (MalformedBatchException _) {
            // The page that reaches the malformed record reports it.
        }
    }

    void forget(TopicPartition partition, RecordBatch batch) {
        unread.invalidate(new Key(partition, batch));
    }
}
