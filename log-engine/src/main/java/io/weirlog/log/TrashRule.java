package io.weirlog.log;

import io.weirlog.common.Offset;
import io.weirlog.log.CompactionPolicy.LatestTimestamps;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which of the records that leave the front of a log go to the trash: all, unless the archive has them or
/// ordinary retention would have deleted them. The rule ignores the cause of a deletion, which followers do not know.
///
/// A segment's age counts from its last write as well as from its timestamps, so that wrong timestamps lose nothing.
final class TrashRule {
    private static final Logger LOG = LoggerFactory.getLogger(TrashRule.class);

    /// A record is written a little after its timestamp. Steady expiry would otherwise fill the trash now and then.
    private static final long WRITE_DELAY_MILLIS_MAX = 60 * 60 * 1000;

    private final LogContext context;
    private final LogState state;
    private final LogTier tier;

    TrashRule(LogContext context, LogState state, LogTier tier) {
        this.context = context;
        this.state = state;
        this.tier = tier;
    }

    /// Returns the first offset to keep if the log starts at `newStart` from now on; `newStart` if there is none.
    long keptFrom(long newStart, LatestTimestamps timestamps) {
        var ordinary = context.trash().ordinary().orElse(null);
        // An import deletes only to match the start of its source.
        if (ordinary == null || context.config().importing()) {
            return newStart;
        }
        var view = state.view();
        var from = Math.max(view.logStartOffset(), ordinary.end().value());
        var head = tier.head().orElse(null);
        if (head != null && head.start().value() <= from) {
            from = Math.max(from, head.end().value());
        }
        try {
            if (from < newStart && view.endOffset(0) <= newStart) {
                from = Math.max(from, expiredEnd(view, ordinary, newStart, timestamps));
            }
            if (from < newStart && ordinary.follows() && hasExpiredAtLeader(view, ordinary, from, newStart)) {
                from = newStart;
            }
        } catch (IOException e) {
            LOG.debug("{}: records of unknown age go to the trash", context.directory(), e);
        }
        return Math.min(from, newStart);
    }

    private long expiredEnd(LogView view, LogTrash.Ordinary ordinary, long endMax, LatestTimestamps timestamps)
            throws IOException {
        var policy = RetentionPolicy.of(ordinary.retentionMillis(), ordinary.retentionBytes(), graceMillis(ordinary));
        var expired = policy.expiredSegments(
                LogRetention.extents(view),
                timestamps,
                segment -> LogRetention.writtenMillis(context, view.segment(segment)),
                ordinary.nowMillis(),
                ordinary.nowMillis(),
                endMax);
        return expired == 0 ? 0 : view.endOffset(expired - 1);
    }

    private static long graceMillis(LogTrash.Ordinary ordinary) {
        var millis = ordinary.retentionMillis().orElse(0);
        return millis - Math.min(millis / 10, WRITE_DELAY_MILLIS_MAX);
    }

    /// Judges the front of a segment that stays. The time of its last write is unknown, so the file's creation counts.
    private boolean hasExpiredAtLeader(LogView view, LogTrash.Ordinary ordinary, long from, long newStart)
            throws IOException {
        if (view.bytesFrom(newStart) >= ordinary.retentionBytes().orElse(Long.MAX_VALUE)) {
            return true;
        }
        var segment = view.segment(view.segmentIndexOf(newStart));
        if (ordinary.retentionMillis().isEmpty() || from < segment.baseOffset()) {
            return false;
        }
        var created = context.storage().createdMillis(segment.file());
        var oldestMillis = ordinary.nowMillis() - graceMillis(ordinary);
        return created.isPresent()
                && created.getAsLong() < oldestMillis
                && new LogTimes(context, state)
                        .findByTimestamp(oldestMillis, new Offset(newStart))
                        .isEmpty();
    }
}
