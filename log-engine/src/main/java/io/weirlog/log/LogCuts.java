package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;

/// Decides how much of a log a truncation removes, and keeps compaction, damage marks and appends in step with it.
/// [LogTruncator] changes the files. Owner thread only.
public final class LogCuts {
    private final LogState state;
    private final LogTruncator truncator;
    private final LogAppender appender;
    private final LogRetention retention;
    private final LogCompaction compaction;
    private final LogTier tier;

    LogCuts(
            LogState state,
            LogTruncator truncator,
            LogAppender appender,
            LogRetention retention,
            LogCompaction compaction,
            LogTier tier) {
        this.state = state;
        this.truncator = truncator;
        this.appender = appender;
        this.retention = retention;
        this.compaction = compaction;
        this.tier = tier;
    }

    /// Removes every batch with a record at or after the offset, and the epochs that start there or later, even empty
    /// ones (KAFKA-10706). The truncation is durable on return (L5). Open slices are unaffected. An offset at or
    /// before the log start empties the log, which then starts there. An offset beyond the log end changes nothing.
    ///
    /// The log is also emptied if it would end before a tombstone or marker that compaction has dropped. Otherwise
    /// it would lack the deleted records with no trace of their deletion.
    ///
    /// @return the log's new end, before the offset if a batch reached across it
    public Offset truncateTo(Offset offset) throws IOException {
        if ((offset.isBefore(compaction.deletes().end()) && offset.isBefore(logEndOffset()))
                || (tier.isEnabled() && offset.equals(logStartOffset()))) {
            truncateFullyAndStartAt(offset.isBefore(logStartOffset()) ? offset : logStartOffset());
            return logEndOffset();
        }
        compaction.beforeTruncation(offset);
        truncator.truncateTo(offset);
        state.marks().cutTo(logEndOffset());
        compaction.deletes().forgetIfEmpty();
        appender.activeReplaced();
        return logEndOffset();
    }

    /// Removes all batches and epochs, and restarts the log at `start`, which may be any offset. A replica needs this
    /// when its leader's log starts beyond its own end. Durable on return; open slices are unaffected.
    ///
    /// A tiered log that reaches `start` keeps the producers that it had there. Its replica may be in sync, and
    /// have all its committed records in the archive.
    public void truncateFullyAndStartAt(Offset start) throws IOException {
        if (tier.isEnabled() && !start.isBefore(logStartOffset()) && !start.isAfter(logEndOffset())) {
            compaction.beforeTruncation(Offset.ZERO);
            truncator.cutExactlyAt(start);
            if (start.equals(logEndOffset())) {
                retention.deleteAll();
                truncator.forgetEpochs();
                emptied();
            } else {
                discardAndStartAt(start);
            }
        } else {
            startAnew(start);
        }
    }

    /// Works like [#truncateFullyAndStartAt], for a log that has diverged from the archive. No crash leaves its later
    /// records or its producer state at `start`, where they would seem to continue the archive (A5).
    public void discardAndStartAt(Offset start) throws IOException {
        if (state.view().sizeBytes() > 0) {
            startAnew(logStartOffset());
        }
        startAnew(start);
    }

    private void startAnew(Offset start) throws IOException {
        compaction.beforeTruncation(Offset.ZERO);
        if (start.isBefore(logEndOffset())) {
            // Otherwise a crash could leave an empty log at the old start, before committed offsets (R2).
            retention.discardRecordsBefore(start);
        }
        truncator.truncateFullyAndStartAt(start);
        emptied();
    }

    private void emptied() throws IOException {
        state.marks().cutTo(Offset.ZERO);
        compaction.deletes().forgetIfEmpty();
        appender.activeReplaced();
    }

    private Offset logStartOffset() {
        return new Offset(state.view().logStartOffset());
    }

    private Offset logEndOffset() {
        return new Offset(state.view().logEndOffset());
    }
}
