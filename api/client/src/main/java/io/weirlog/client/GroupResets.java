package io.weirlog.client;

import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles a group consumer's partition errors, and resets positions that are out of range or truncated.
final class GroupResets {
    private static final Logger LOG = LoggerFactory.getLogger(GroupResets.class);

    private final GroupOptions options;
    private final GroupSession session;
    private final PartitionReader reader;

    GroupResets(GroupOptions options, GroupSession session, PartitionReader reader) {
        this.options = options;
        this.session = session;
        this.reader = reader;
    }

    /// Schedules a retry or resets the position.
    ///
    /// @throws WeirlogException if neither helps: the user has to decide
    void onProblem(PartitionReading reading, Problem problem) {
        if (ReconnectingStream.isRetriable(problem, 1)) {
            session.tryAgain(reading, problem);
            return;
        }
        var failed = WeirlogException.of(problem);
        var reached = reading.isReached() || (!reading.hasSought() && !isStart(reading.position()));
        if (PartitionReader.isBehind(reading, failed, reached) && session.waitsFor(reading, problem)) {
            return;
        }
        if (PartitionReader.isLeftBehind(reading, failed) || begunElsewhere(reading, failed)) {
            return;
        }
        throw failed instanceof OffsetOutOfRangeException gone && gone.offset() == GroupSession.NOWHERE
                ? nothingCommitted(reading, failed)
                : failed;
    }

    /// Returns whether the offset is the configured start, rather than a position that a member reached by reading.
    private boolean isStart(long offset) {
        return options.start()
                .map(start -> start instanceof StartAt.AtOffset at && at.offset() == offset)
                .orElse(offset == GroupSession.NOWHERE);
    }

    /// Resets a truncated or out-of-range position if the options allow it. Returns whether it did.
    private boolean begunElsewhere(PartitionReading reading, WeirlogException failed) {
        if (options.start().isEmpty() && options.resetTo().isEmpty()) {
            return false;
        }
        var endOffset = failed.metadata().get("end_offset");
        if (failed.reason() == ErrorReason.ERROR_REASON_TRUNCATED && endOffset != null) {
            LOG.warn("{}: {}", reading.partition(), failed.getMessage());
            goOn(reading, Long.parseLong(endOffset), 0);
            return true;
        }
        if (failed instanceof OffsetOutOfRangeException gone
                && options.resetTo().isPresent()
                && (gone.offset() != GroupSession.NOWHERE || options.start().isPresent())) {
            var start = options.resetTo().get();
            LOG.warn("{} is read from {} on: {}", reading.partition(), start, failed.getMessage());
            var offset =
                    start instanceof StartAt.Earliest ? gone.logStartOffset() : reader.find(reading.partition(), start);
            goOn(reading, offset, gone.logStartOffset());
            return true;
        }
        return false;
    }

    /// Seeks to the offset and replaces an invalid commit, even if nothing is read. Otherwise the next owner would
    /// reset again and skip the records written in between.
    private void goOn(PartitionReading reading, long offset, long logStartOffset) {
        reader.seek(reading, offset);
        session.assignments().begun(reading.partition(), offset, logStartOffset);
    }

    private WeirlogException nothingCommitted(PartitionReading reading, WeirlogException failed) {
        return WeirlogException.of(failed.problem().toBuilder()
                .setMessage("group " + options.groupId() + " has committed nothing of " + reading.partition()
                        + ", and its options name no start: seek the partition, or set the group's offsets")
                .build());
    }
}
