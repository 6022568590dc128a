package io.weirlog.log;

import com.google.errorprone.annotations.FormatMethod;
import io.weirlog.log.BatchCheckResult.Invalid;
import io.weirlog.log.BatchCheckResult.Reason;
import io.weirlog.log.BatchCheckResult.Valid;
import io.weirlog.log.BatchCheckResult.WrongRecord;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.DecompressedTooLargeException;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordReader;
import io.weirlog.record.TimestampType;
import io.weirlog.record.UnpackedBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides whether bytes from a producer, or from another log, are a batch that may enter a log. Pure, and safe on any
/// thread.
///
/// The header is checked before the CRC is computed, the CRC before anything is unpacked, so that garbage costs
/// little.
public final class BatchValidator {
    /// Limits the invalid records reported for a batch, because each carries its own message.
    private static final int WRONG_RECORDS_MAX = 1_000;

    private BatchValidator() {}

    /// @param batch its remaining bytes are exactly one batch; its position stays
    public static BatchCheckResult validate(ByteBuffer batch, BatchLimits limits, TimestampBounds bounds) {
        return validate(batch, limits, bounds, Optional.empty());
    }

    /// @param observer sees the reader at each valid record, so that a further check need not unpack the batch again.
    ///     It must keep no view of the records, because their buffer is reused
    public static BatchCheckResult validate(
            ByteBuffer batch, BatchLimits limits, TimestampBounds bounds, Optional<Consumer<RecordReader>> observer) {
        if (batch.remaining() < BatchFormat.HEADER_BYTES) {
            return new Invalid(
                    Reason.WRONG_LENGTH,
                    "a batch has a header of " + BatchFormat.HEADER_BYTES + " bytes, only " + batch.remaining()
                            + " bytes came");
        }
        var view = RecordBatch.of(batch);
        return wrongHeader(view, batch.remaining(), limits)
                .or(() -> limits.imported() ? ofAnyProducer(view) : wrongProducer(view))
                .<BatchCheckResult>map(invalid -> invalid)
                .orElseGet(() -> validateRecords(view, limits, bounds, observer.orElse(null)));
    }

    private static Optional<Invalid> wrongHeader(RecordBatch batch, int cameBytes, BatchLimits limits) {
        if (batch.magic() != BatchFormat.MAGIC) {
            return invalid(
                    Reason.UNSUPPORTED_MAGIC, "batch format (magic) %d is not supported, only 2 is", batch.magic());
        }
        if (batch.sizeBytes() != cameBytes) {
            return invalid(Reason.WRONG_LENGTH, "the batch claims %d bytes, %d came", batch.sizeBytes(), cameBytes);
        }
        if (cameBytes > limits.batchBytesMax()) {
            return invalid(
                    Reason.BATCH_TOO_LARGE,
                    "the batch has %d bytes, max.message.bytes is %d",
                    cameBytes,
                    limits.batchBytesMax());
        }
        if (!batch.crcIsValid()) {
            return invalid(Reason.WRONG_CRC, "the batch's CRC32C %#010x is not that of its bytes", batch.crc());
        }
        if ((batch.attributes() & ~BatchFormat.KNOWN_ATTRIBUTES_MASK) != 0 || batch.hasDeleteHorizon()) {
            return invalid(
                    Reason.WRONG_ATTRIBUTES, "attributes %#06x are not for producers to set", batch.attributes());
        }
        if (batch.isControl() && !(limits.imported() && CopiedMarker.in(batch).isPresent())) {
            return invalid(Reason.CONTROL_BATCH, "control batches are written by brokers only");
        }
        if (batch.compression().isEmpty()) {
            return invalid(Reason.UNKNOWN_COMPRESSION, "compression %d is unknown", batch.compressionId());
        }
        if (limits.imported()) {
            return wrongSpan(batch);
        }
        if (batch.timestampType() == TimestampType.LOG_APPEND_TIME) {
            return invalid(Reason.WRONG_TIMESTAMP, "log append time is for the broker to set");
        }
        return wrongCount(batch);
    }

    /// Rejects a batch whose number of offsets is below its record count, is not positive, or exceeds an i32.
    private static Optional<Invalid> wrongSpan(RecordBatch batch) {
        var lastDelta = batch.lastOffsetDelta();
        return batch.recordCount() < 0
                        || lastDelta < batch.recordCount() - 1
                        || lastDelta < 0
                        || lastDelta == Integer.MAX_VALUE
                ? invalid(
                        Reason.NON_MONOTONIC_OFFSETS,
                        "%d records with a last offset delta of %d",
                        batch.recordCount(),
                        lastDelta)
                : Optional.empty();
    }

    private static Optional<Invalid> wrongCount(RecordBatch batch) {
        if (batch.recordCount() <= 0) {
            return invalid(Reason.NO_RECORDS, "the batch counts %d records", batch.recordCount());
        }
        if (batch.lastOffsetDelta() != batch.recordCount() - 1) {
            return invalid(
                    Reason.NON_MONOTONIC_OFFSETS,
                    "%d records, but a last offset delta of %d",
                    batch.recordCount(),
                    batch.lastOffsetDelta());
        }
        return Optional.empty();
    }

    /// Rejects an imported batch that still has the producer of its source log, whose sequence means nothing here.
    private static Optional<Invalid> ofAnyProducer(RecordBatch batch) {
        return (batch.hasProducer() || batch.isTransactional()) && !CopiedMarker.isCopied(batch)
                ? invalid(Reason.WRONG_PRODUCER, "an imported batch is of no producer and no transaction")
                : Optional.empty();
    }

    private static Optional<Invalid> wrongProducer(RecordBatch batch) {
        if (batch.hasProducer()) {
            if (batch.producerId() < 0 || batch.producerEpoch() < 0 || batch.baseSequence() < 0) {
                return invalid(
                        Reason.WRONG_PRODUCER,
                        "producer %d with epoch %d and base sequence %d",
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.baseSequence());
            }
        } else if (batch.isTransactional()) {
            return invalid(Reason.WRONG_PRODUCER, "a transactional batch needs a producer id");
        }
        return Optional.empty();
    }

    private static BatchCheckResult validateRecords(
            RecordBatch batch, BatchLimits limits, TimestampBounds bounds, @Nullable Consumer<RecordReader> observer) {
        try (var unpacked = UnpackedBatch.open(batch, limits.decompressedBytesMax())) {
            var reader = unpacked.records();
            // As in Kafka, times before 1970 count as none for the header, and so for the time index and retention.
            var maxTimestamp = BatchFormat.NO_TIMESTAMP;
            var deltaMin = 0;
            for (var index = 0; reader.next(); index++) {
                var deltaMax = limits.imported() ? batch.lastOffsetDelta() : deltaMin;
                var wrong = reader.offsetDelta() < deltaMin || reader.offsetDelta() > deltaMax
                        ? invalid(
                                Reason.NON_MONOTONIC_OFFSETS,
                                "record %d has the offset delta %d",
                                index,
                                reader.offsetDelta())
                        : wrongRecord(reader, index, limits, bounds);
                if (wrong.isPresent()) {
                    return wrong.get().in(alike(wrong.get(), reader, index, limits, bounds));
                }
                if (observer != null) {
                    observer.accept(reader);
                }
                deltaMin = reader.offsetDelta() + 1;
                maxTimestamp = Math.max(maxTimestamp, reader.timestampMillis());
            }
            return new Valid(batch.lastOffsetDelta() + 1, maxTimestamp);
        } catch (DecompressedTooLargeException e) {
            return new Invalid(Reason.DECOMPRESSED_TOO_LARGE, String.valueOf(e.getMessage()));
        } catch (MalformedBatchException e) {
            return new Invalid(Reason.MALFORMED_RECORD, String.valueOf(e.getMessage()));
        }
    }

    /// Returns the reader's current invalid record and the later ones that are invalid for the same reason. Stops at
    /// the first record that is invalid for another reason.
    private static List<WrongRecord> alike(
            Invalid first, RecordReader reader, int firstIndex, BatchLimits limits, TimestampBounds bounds)
            throws MalformedBatchException {
        var alike = new ArrayList<WrongRecord>();
        alike.add(new WrongRecord(firstIndex, first.message()));
        for (var index = firstIndex + 1; alike.size() < WRONG_RECORDS_MAX && reader.next(); index++) {
            var wrong = wrongRecord(reader, index, limits, bounds);
            if (wrong.isPresent()) {
                if (wrong.get().reason() != first.reason()) {
                    break;
                }
                alike.add(new WrongRecord(index, wrong.get().message()));
            }
        }
        return alike;
    }

    private static Optional<Invalid> wrongRecord(
            RecordReader record, int index, BatchLimits limits, TimestampBounds bounds) {
        if (limits.keysRequired() && !record.hasKey()) {
            return invalid(
                    Reason.KEY_MISSING,
                    "record %d has no key, and the topic is compacted by key (cleanup.policy)",
                    index);
        }
        var timestamp = record.timestampMillis();
        if (!bounds.admit(timestamp)) {
            return invalid(
                    Reason.WRONG_TIMESTAMP,
                    "record %d has the timestamp %d, at %d it may be %d ms older"
                            + " (message.timestamp.before.max.ms) or %d ms younger (message.timestamp.after.max.ms)",
                    index,
                    timestamp,
                    bounds.nowMillis(),
                    bounds.beforeMaxMillis(),
                    bounds.afterMaxMillis());
        }
        return Optional.empty();
    }

    @FormatMethod
    private static Optional<Invalid> invalid(Reason reason, String message, Object... arguments) {
        return Optional.of(new Invalid(reason, String.format(message, arguments)));
    }
}
