package io.weirlog.wire;

import io.weirlog.record.RecordBatch;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProduceAppend;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The unacknowledged batches of an import, which appends to one partition at fixed offsets. It has no thread or
/// clock, and is internal to Weirlog.
///
/// Results take effect in the log's order, however they arrive. One refused batch makes the leader refuse all later
/// ones, so only the first failure names the cause.
public final class ImportWindow {
    private final int batchesMax;
    private final long bytesMax;
    private final ArrayDeque<InFlightBatch> inFlight = new ArrayDeque<>();
    private final Map<Long, AppendResult> results = new HashMap<>();
    private long inFlightBytes;
    private long lastNumber;
    private long position;

    public record InFlightBatch(long number, long baseOffset, ByteBuffer bytes) {
        /// Returns the batch's request, to which the sender adds the partition and the bytes.
        public ProduceAppend.Builder request() {
            return ProduceAppend.newBuilder()
                    .setCorrelationId(number)
                    .setImported(true)
                    .setExpectedBaseOffset(baseOffset);
        }
    }

    /// @param needsResend whether the import should resend its batches even if `problem` is permanent for other writers
    public record Failure(Problem problem, boolean needsResend) {}

    /// @param position the end of the partition's log
    public ImportWindow(long position, int batchesMax, long bytesMax) {
        this.position = position;
        this.batchesMax = batchesMax;
        this.bytesMax = bytesMax;
    }

    /// Returns the offset at which the next batch must begin.
    public long position() {
        return position;
    }

    public long acknowledgedEnd() {
        return isEmpty() ? position : inFlight.element().baseOffset();
    }

    public boolean isEmpty() {
        return inFlight.isEmpty();
    }

    /// An empty window has room for a batch of any size.
    public boolean hasRoom(int bytes) {
        return isEmpty() || (inFlight.size() < batchesMax && inFlightBytes + bytes <= bytesMax);
    }

    /// @param batch must begin at [#position] and have room; the window keeps it until it is acknowledged
    public InFlightBatch add(ByteBuffer batch) {
        var added = new InFlightBatch(++lastNumber, position, batch.duplicate());
        position = RecordBatch.of(batch).nextOffset();
        inFlight.add(added);
        inFlightBytes += batch.remaining();
        return added;
    }

    /// Forgets the former stream's results, and returns the batches that a new stream must send first.
    public List<InFlightBatch> restart() {
        results.clear();
        return List.copyOf(inFlight);
    }

    /// Takes a result, and returns the failure of the batch at [#acknowledgedEnd], if that has failed.
    public Optional<Failure> answered(AppendResult result) {
        long number = result.getCorrelationId();
        if (number > lastNumber - inFlight.size() && number <= lastNumber) {
            results.put(number, result);
        }
        for (var first = inFlight.peek(); first != null; first = inFlight.peek()) {
            var answer = results.get(first.number());
            if (answer == null) {
                break;
            }
            if (answer.hasFailure()) {
                var problem = answer.getFailure().getProblem();
                // An unknown outcome is safe to retry, because the leader detects duplicates.
                var unknown = answer.getFailure().getOutcome() == AppendOutcome.APPEND_OUTCOME_UNKNOWN;
                return Optional.of(new Failure(problem, unknown || isMissingPredecessor(problem, first)));
            }
            results.remove(first.number());
            inFlightBytes -= inFlight.remove().bytes().remaining();
        }
        return Optional.empty();
    }

    /// Whether the batch overtook its predecessor, as it may after an election. If the log instead ends after the
    /// batch's offset, it has other records there and a retry cannot help.
    private static boolean isMissingPredecessor(Problem problem, InFlightBatch batch) {
        return problem.getReason() == ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET
                && problem.containsMetadata("log_end_offset")
                && Long.parseLong(problem.getMetadataOrThrow("log_end_offset")) < batch.baseOffset();
    }
}
