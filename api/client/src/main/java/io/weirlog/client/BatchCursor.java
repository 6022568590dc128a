package io.weirlog.client;

import io.weirlog.record.CheckedBatches;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.v1.Batch;
import io.weirlog.v1.ConsumeResponse;
import io.weirlog.wire.Framed;
import io.weirlog.wire.ReceivedPayload;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// Decodes the records of one consume response incrementally, so that a poll can stop at its record limit.
final class BatchCursor implements AutoCloseable {
    private static final int DECOMPRESSED_BYTES_MAX = 256 * 1024 * 1024;

    private final PartitionReading reading;
    private final Framed<ConsumeResponse> framed;
    private final Batch message;
    private final CheckedBatches batches;
    private final int sizeBytes;
    /// The batch that is being read; null between two batches.
    private @Nullable RecordBatch batch;
    private @Nullable RecordReader reader;
    /// The leader epoch of `batch`, allocated once for all its records.
    private OptionalInt leaderEpoch = OptionalInt.empty();

    BatchCursor(PartitionReading reading, Framed<ConsumeResponse> framed) {
        this.reading = reading;
        this.framed = framed;
        this.message = framed.message().getBatch();
        this.sizeBytes = framed.payload().length();
        var bytes = framed.payload() instanceof ReceivedPayload received ? received.buffer() : ByteBuffer.allocate(0);
        this.batches = new CheckedBatches(bytes, message.getBaseOffset(), message.getNextOffset());
        if (!reading.isLocated()) {
            // The position is 0 if the broker has found the start only after the assignment.
            reading.finished(message.getBaseOffset());
        }
        reading.began();
        reading.highWatermark(message.getHighWatermark());
        reading.gapOffsets(message.getGapOffsets());
    }

    PartitionReading reading() {
        return reading;
    }

    int recordsTaken() {
        return message.getRecordCount();
    }

    int bytesTaken() {
        return sizeBytes;
    }

    /// Adds records until `records` has `recordsMax`, and returns true if the message is exhausted. After a failure
    /// other than corruption, such as running out of memory, the next call retries the same record.
    ///
    /// @throws MalformedBatchException if the bytes are damaged; the records added before are good
    boolean readInto(List<ConsumerRecord> records, int recordsMax) throws MalformedBatchException {
        try {
            return read(records, recordsMax);
        } catch (RuntimeException | Error e) {
            reader = null;
            throw e;
        }
    }

    private boolean read(List<ConsumerRecord> records, int recordsMax) throws MalformedBatchException {
        while (records.size() < recordsMax) {
            if (batch == null) {
                if (!batches.hasNext()) {
                    reading.finished(message.getNextOffset());
                    return true;
                }
                batch = batches.next();
            }
            if (!readNext(batch, records)) {
                reading.passed(batch.nextOffset(), leaderEpoch);
                batch = null;
                reader = null;
            }
        }
        return false;
    }

    /// Reads the batch's next record. Returns false if the batch has no more records for this consumer.
    private boolean readNext(RecordBatch current, List<ConsumerRecord> records) throws MalformedBatchException {
        if (reader == null) {
            leaderEpoch = epochOf(current);
            if (current.isControl() || isAborted(current) || current.nextOffset() <= reading.position()) {
                return false;
            }
            reader = RecordReader.open(current, DECOMPRESSED_BYTES_MAX);
        }
        return readRecord(reader, records);
    }

    /// Returns whether the batch belongs to an aborted transaction. Brokers list those only for read-committed
    /// consumers.
    private boolean isAborted(RecordBatch next) {
        return next.isTransactional()
                && message.getAbortedTransactionsList().stream()
                        .anyMatch(aborted -> aborted.getProducerId() == next.producerId()
                                && aborted.getFirstOffset() <= next.baseOffset()
                                && next.baseOffset() <= aborted.getLastOffset());
    }

    private static OptionalInt epochOf(RecordBatch batch) {
        return batch.leaderEpoch() < 0 ? OptionalInt.empty() : OptionalInt.of(batch.leaderEpoch());
    }

    private boolean readRecord(RecordReader from, List<ConsumerRecord> records) throws MalformedBatchException {
        if (!from.next()) {
            return false;
        }
        if (from.offset() >= reading.position()) {
            records.add(new ConsumerRecord(
                    reading.partition(),
                    from.offset(),
                    from.timestampMillis(),
                    from.keyCopy(),
                    from.valueCopy(),
                    from.headers()));
            // Advance the position last, so that a record whose copy failed is not skipped.
            reading.returned(from.offset(), leaderEpoch);
        }
        return true;
    }

    @Override
    public void close() {
        framed.close();
    }
}
