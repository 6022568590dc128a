package io.weirlog.client;

import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Where a group's consumer goes on in a partition that cannot go on where the group was.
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

    /// Tries again, or goes on elsewhere.
    ///
    /// @throws WeirlogException if neither helps: the user has to decide
    void onProblem(PartitionReading reading, Problem problem) {
        if (ReconnectingStream.mayPass(problem, 1)) {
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

    /// Whether a member may be there without anybody having read up to there.
    private boolean isStart(long offset) {
        return options.start()
                .map(start -> start instanceof StartAt.AtOffset at && at.offset() == offset)
                .orElse(offset == GroupSession.NOWHERE);
    }

    /// Whether the options say where to go on.
    private boolean begunElsewhere(PartitionReading reading, WeirlogException failed) {
        if (options.start().isEmpty()) {
            return false;
        }
        var endOffset = failed.metadata().get("end_offset");
        if (failed.reason() == ErrorReason.ERROR_REASON_TRUNCATED && endOffset != null) {
            LOG.warn("{}: {}", reading.partition(), failed.getMessage());
            goOn(reading, Long.parseLong(endOffset));
            return true;
        }
        if (failed instanceof OffsetOutOfRangeException gone) {
            var start = options.start().get();
            LOG.warn("{} is read from {} on: {}", reading.partition(), start, failed.getMessage());
            if (start instanceof StartAt.Earliest) {
                goOn(reading, gone.logStartOffset());
            } else {
                goOn(reading, reader.find(reading.partition(), start));
            }
            return true;
        }
        return false;
    }

    /// The group has to know of it even if nothing is read before the member goes: the next member would look for
    /// another start, beyond what was written meanwhile.
    private void goOn(PartitionReading reading, long offset) {
        reader.seek(reading, offset);
        session.assignments().begun(reading.partition(), offset);
    }

    private WeirlogException nothingCommitted(PartitionReading reading, WeirlogException failed) {
        return WeirlogException.of(failed.problem().toBuilder()
                .setMessage("group " + options.groupId() + " has committed nothing of " + reading.partition()
                        + ", and its options name no start: seek the partition, or set the group's offsets")
                .build());
    }
}
