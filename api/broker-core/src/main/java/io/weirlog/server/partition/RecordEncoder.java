package io.weirlog.server.partition;

import com.google.protobuf.Timestamp;
import io.grpc.Status;
import io.weirlog.log.BatchLimits;
import io.weirlog.log.LogConfig;
import io.weirlog.log.TimestampBounds;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Record;
import io.weirlog.wire.Payload;
import io.weirlog.wire.Problems;
import io.weirlog.wire.ReceivedPayload;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks plain records against the topic's settings and encodes them into a batch, which needs no further validation.
public final class RecordEncoder {
    private final BatchLimits limits;
    private final long nowMillis;
    private final TimestampBounds bounds;

    public RecordEncoder(LogConfig config, BatchLimits limits, long nowMillis) {
        this.limits = limits;
        this.nowMillis = nowMillis;
        this.bounds = BatchAppends.bounds(config, nowMillis);
    }

    public sealed interface Encoded {
        record Batch(ReceivedPayload bytes) implements Encoded {}

        record Refused(Problem problem) implements Encoded {}
    }

    /// @param batch an empty builder whose compression and producer fields are already set
    public Encoded encode(List<Record> records, RecordBatchBuilder batch) {
        for (var record : records) {
            var problem = sizeProblem(record, batch).or(() -> problem(record));
            if (problem.isPresent()) {
                return new Encoded.Refused(problem.get());
            }
            RecordCodec.append(batch, record, nowMillis);
        }
        var bytes = batch.build();
        return bytes.remaining() > limits.batchBytesMax()
                ? new Encoded.Refused(tooLarge(
                        ErrorReason.ERROR_REASON_BATCH_TOO_LARGE,
                        "the request's batch",
                        bytes.remaining(),
                        limits.batchBytesMax()))
                : new Encoded.Batch(Payload.of(bytes));
    }

    /// `max.message.bytes` counts after compression, so a larger record is refused only if it cannot shrink to fit.
    private Optional<Problem> sizeProblem(Record record, RecordBatchBuilder batch) {
        var bytes = RecordCodec.encodedBytesMax(record);
        var mayFit = batch.compression() != Compression.NONE
                && batch.estimatedBytes() + bytes <= limits.decompressedBytesMax();
        return bytes > limits.batchBytesMax() && !mayFit
                ? Optional.of(
                        tooLarge(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, "a record", bytes, limits.batchBytesMax()))
                : Optional.empty();
    }

    private Optional<Problem> problem(Record record) {
        var time = record.getTimestamp();
        if (record.hasTimestamp() && !(RecordCodec.isPossible(time) && bounds.admit(RecordCodec.millis(time)))) {
            return Optional.of(wrongTime(time));
        }
        return limits.keysRequired() && !record.hasKey() ? Optional.of(keyMissing()) : Optional.empty();
    }

    public static Problem tooLarge(ErrorReason reason, String what, long bytes, int bytesMax) {
        return Problems.problem(
                Status.Code.INVALID_ARGUMENT,
                reason,
                what + " has " + bytes + " bytes, the topic takes " + bytesMax
                        + ": send less at once, or raise max.message.bytes",
                Map.of("size_bytes", Long.toString(bytes), "max_bytes", Integer.toString(bytesMax)));
    }

    private static Problem wrongTime(Timestamp timestamp) {
        return Problems.problem(
                Status.Code.INVALID_ARGUMENT,
                ErrorReason.ERROR_REASON_INVALID_TIMESTAMP,
                "a record has the time " + text(timestamp)
                        + ", farther from now than message.timestamp.before.max.ms or after.max.ms allow");
    }

    /// Formats a timestamp. It can exceed the range of `Instant` if a client puts nanoseconds in the seconds field.
    private static String text(Timestamp timestamp) {
        var seconds = timestamp.getSeconds();
        return seconds > Instant.MIN.getEpochSecond() && seconds < Instant.MAX.getEpochSecond()
                ? Instant.ofEpochSecond(seconds, timestamp.getNanos()).toString()
                : seconds + " s after 1970";
    }

    public static Problem keyMissing() {
        return Problems.problem(
                Status.Code.INVALID_ARGUMENT,
                ErrorReason.ERROR_REASON_INVALID_RECORD,
                "a record has no key, and the topic is compacted by key (cleanup.policy)");
    }
}
