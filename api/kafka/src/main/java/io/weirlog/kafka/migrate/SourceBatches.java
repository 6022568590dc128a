package io.weirlog.kafka.migrate;

import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;

/// The committed records of one partition as batches of Weirlog's log, at their offsets. Records stay compressed as
/// their producer compressed them.
public final class SourceBatches implements AutoCloseable {
    private final TopicPartition partition;
    private final BatchFetcher fetcher;

    public sealed interface Found {
        /// Contiguous batches that start at the requested offset. Their ranges also cover the offsets of missing and
        /// aborted records. The list is empty if no further records are stable yet.
        record Batches(List<ByteBuffer> batches) implements Found {}

        /// The records at that offset are gone: the partition begins later, or ends earlier.
        record OutOfRange() implements Found {}
    }

    SourceBatches(TopicPartition partition, BatchFetcher fetcher) {
        this.partition = partition;
        this.fetcher = fetcher;
    }

    /// Reads on while it finds only markers and aborted records, so that those become one gap.
    ///
    /// @throws SourceException if the partition cannot be read
    public Found read(long from) throws InterruptedException {
        long next = from;
        long stableEnd = Long.MAX_VALUE;
        while (true) {
            var fetched = fetcher.fetch(next);
            if (fetched.errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                return new Found.OutOfRange();
            }
            var batches = committed(from, fetched);
            if (batches.isEmpty()) {
                return new Found.Batches(batches);
            }
            stableEnd = Math.min(stableEnd, fetched.lastStableOffset());
            long end = RecordBatch.of(batches.getLast()).nextOffset();
            if (end <= next
                    || end >= stableEnd
                    || batches.stream().anyMatch(batch -> RecordBatch.of(batch).recordCount() > 0)) {
                return new Found.Batches(batches);
            }
            next = end;
        }
    }

    private List<ByteBuffer> committed(long from, PartitionData fetched) {
        if (!(fetched.records() instanceof MemoryRecords records)) {
            return List.of();
        }
        var aborted = fetched.abortedTransactions();
        try {
            return CommittedBatches.of(from, records.batches(), aborted == null ? List.of() : aborted);
        } catch (IOException | MalformedBatchException | RuntimeException e) {
            // Kafka's classes report corrupt data with unchecked exceptions.
            throw unreadable(partition, from, e);
        }
    }

    static SourceException unreadable(TopicPartition partition, long from, Exception failure) {
        return failure instanceof DecompressedTooLargeException
                ? new SourceException("a batch of " + partition + " near offset " + from + " is too large to rewrite: "
                        + failure.getMessage() + ". The limit is an eighth of this command's heap, up to 1 GiB, so"
                        + " repeat the command with a larger one, as in WEIRLOG_JAVA_OPTS=-Xmx8g")
                : SourceException.of("the log of " + partition + " is damaged near offset " + from, failure);
    }

    /// Returns whether Kafka still has a record or a marker at each of these offsets; false if it is stopped first.
    public boolean isIntact(long from, long end, BooleanSupplier stopped) throws InterruptedException {
        long next = from;
        while (next < end) {
            long asked = next;
            for (var batch : FetchResponse.recordsOrFail(fetcher.fetch(asked)).batches()) {
                var count = batch.countOrNull();
                if (count == null || batch.baseOffset() > next || count < batch.nextOffset() - batch.baseOffset()) {
                    return next >= end;
                }
                next = batch.nextOffset();
            }
            if (next <= asked || stopped.getAsBoolean()) {
                return false;
            }
        }
        return true;
    }

    @Override
    public void close() {
        fetcher.close();
    }
}
