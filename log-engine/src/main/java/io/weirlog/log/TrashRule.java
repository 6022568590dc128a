package io.weirlog.log;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Invariant;
import io.weirlog.common.Offset;
import io.weirlog.log.CompactionPolicy.LatestTimestamps;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which of the records that leave the front of a log go to the trash: all, unless the archive serves them or
/// ordinary retention would have deleted them. The rule ignores the cause of a deletion, which followers do not know.
/// Only a queue's finished jobs and a mirror's deletions are set apart, as routine. A follower takes all deletions of
/// such topics for routine ones.
///
/// A segment's age counts from its last write as well as from its timestamps, so that wrong timestamps lose nothing.
final class TrashRule {
    private static final Logger LOG = LoggerFactory.getLogger(TrashRule.class);

    /// A record is written a little after its timestamp. Steady expiry would otherwise fill the trash now and then.
    private static final long WRITE_DELAY_MILLIS_MAX = 60 * 60 * 1000;

    /// A leader applies retention once a minute, and its followers may lag.
    private static final long EXPIRY_DELAY_MILLIS_MAX = 5 * 60 * 1000;

    private final LogContext context;
    private final LogState state;
    private final LogTier tier;

    TrashRule(LogContext context, LogState state, LogTier tier) {
        this.context = context;
        this.state = state;
        this.tier = tier;
    }

    /// The offsets to keep, which end at the log's new start. Those before `routineEnd` are routine.
    record Kept(long from, long routineEnd) {
        static Kept nothingBefore(long newStart) {
            return new Kept(newStart, newStart);
        }
    }

    /// Decides for a log that starts at `newStart` from now on.
    ///
    /// @param finishedEnd see [PartitionLog#markFinished]
    Kept kept(long newStart, long finishedEnd, LatestTimestamps timestamps) {
        var ordinary = context.trash().ordinary().orElse(null);
        // A restore or migration deletes only to match the start of its source.
        var config = context.config();
        if (ordinary == null || (config.importing() && config.mirror().isEmpty())) {
            return Kept.nothingBefore(newStart);
        }
        var from = keptFrom(ordinary, newStart, timestamps);
        // Local retention deletes the copies of archived jobs whether or not they are finished.
        var deletedEnd = servingHead().map(head -> head.start().value()).orElse(newStart);
        var jobsEnd = Math.clamp(ordinary.follows() ? deletedEnd : finishedEnd, from, newStart);
        return new Kept(from, config.isCopy() || ordinary.byQueue() ? jobsEnd : from);
    }

    /// The archive of a compacted log is only a backup, which serves no reads and follows each deletion.
    private Optional<ArchiveHead> servingHead() {
        return tier.head().filter(_ -> !context.config().compacted());
    }

    private long keptFrom(LogTrash.Ordinary ordinary, long newStart, LatestTimestamps timestamps) {
        var view = state.view();
        var from = Math.max(view.logStartOffset(), ordinary.end().value());
        var head = servingHead().orElse(null);
        try {
            if (ordinary.trustsArchive()
                    && head != null
                    && head.start().value() <= from
                    && !leavesArchiveToo(view, ordinary, newStart, timestamps)) {
                from = Math.max(from, head.end().value());
            }
            if (from < newStart && view.endOffset(0) <= newStart) {
                from = Math.max(from, expiredEnd(view, ordinary, newStart, timestamps));
            }
            if (from < newStart && ordinary.follows() && hasExpiredAtLeader(view, ordinary, newStart)) {
                from = newStart;
            }
        } catch (IOException e) {
            LOG.debug("{}: records of unknown age go to the trash", context.directory(), e);
        }
        return Math.min(from, newStart);
    }

    /// Whether the topic's whole retention has expired all these records. The archive's start then passes them soon.
    private boolean leavesArchiveToo(
            LogView view, LogTrash.Ordinary ordinary, long newStart, LatestTimestamps timestamps) throws IOException {
        var total = new RetentionPolicy(context.config(), Optional.empty(), holdOffset());
        return expiredEnd(total, view, ordinary, newStart, timestamps) >= newStart;
    }

    private long expiredEnd(LogView view, LogTrash.Ordinary ordinary, long endMax, LatestTimestamps timestamps)
            throws IOException {
        var policy = RetentionPolicy.of(
                ordinary.retentionMillis(), ordinary.retentionBytes(), graceMillis(ordinary), holdOffset());
        return expiredEnd(policy, view, ordinary, endMax, timestamps);
    }

    private long expiredEnd(
            RetentionPolicy policy, LogView view, LogTrash.Ordinary ordinary, long endMax, LatestTimestamps timestamps)
            throws IOException {
        var expired = policy.expiredSegments(
                LogRetention.extents(view),
                timestamps,
                segment -> LogRetention.writtenMillis(context, view.segment(segment)),
                ordinary.nowMillis(),
                ordinary.nowMillis(),
                endMax);
        return expired == 0 ? 0 : view.endOffset(expired - 1);
    }

    /// Unfinished jobs never expire, so the trash keeps them however old they are.
    private long holdOffset() {
        return state.holdOffset(context.config());
    }

    private static long graceMillis(LogTrash.Ordinary ordinary) {
        var millis = ordinary.retentionMillis().orElse(0);
        return millis - Math.min(millis / 10, WRITE_DELAY_MILLIS_MAX);
    }

    /// Judges records whose write time the files do not tell: they share a segment with later ones, or the replica has
    /// copied them late. They count as expired if all are old, and the last one did not arrive expired.
    private boolean hasExpiredAtLeader(LogView view, LogTrash.Ordinary ordinary, long newStart) throws IOException {
        if (view.bytesFrom(newStart) >= ordinary.retentionBytes().orElse(Long.MAX_VALUE)) {
            return true;
        }
        if (ordinary.retentionMillis().isEmpty() || newStart > holdOffset()) {
            return false;
        }
        var index = view.segmentIndexOf(newStart - 1);
        var oldestMillis = ordinary.nowMillis() - graceMillis(ordinary);
        var lastMillis = timestampAt(view, index, newStart - 1).orElse(oldestMillis);
        if (lastMillis >= oldestMillis) {
            return false;
        }
        var file = view.segment(index).file();
        var createdMillis = context.storage().createdMillis(file).orElse(ordinary.nowMillis());
        var writtenMillis = context.storage().lastModifiedMillis(file).orElse(ordinary.nowMillis());
        var plausibleMillis = Math.min(
                createdMillis, writtenMillis - ordinary.retentionMillis().getAsLong());
        // The owner must not wait for heap, because the appends that hold it may wait for the owner.
        return lastMillis >= plausibleMillis - EXPIRY_DELAY_MILLIS_MAX
                && new LogTimes(context, state, Duration.ZERO)
                        .findByTimestamp(oldestMillis, new Offset(newStart))
                        .isEmpty();
    }

    /// Returns the latest timestamp of the batch with an offset, or of the last batch before it.
    private static OptionalLong timestampAt(LogView view, int index, long offset) throws IOException {
        var millis = OptionalLong.empty();
        // The reference keeps the indexes mapped.
        Invariant.check(view.segment(index).retain(), "the segment of offset %s is gone", offset);
        try (var cursor = SegmentLookup.in(view, index).walkFrom(offset)) {
            while (cursor.next() && cursor.header().baseOffset() <= offset) {
                millis = OptionalLong.of(cursor.header().maxTimestamp());
            }
        } finally {
            view.segment(index).release();
        }
        return millis;
    }
}
