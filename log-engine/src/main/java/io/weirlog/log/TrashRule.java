package io.weirlog.log;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.OffsetGaps;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which of the records that leave the front of a log go to the trash: all, unless the archive serves them or
/// ordinary retention would have deleted them. The rule ignores the cause of a deletion, which followers do not know.
/// Only a queue's finished jobs and a mirror's deletions are set apart, as routine. A follower takes all deletions of
/// such topics for routine ones.
final class TrashRule {
    private static final Logger LOG = LoggerFactory.getLogger(TrashRule.class);

    /// A follower dates its copy a little after the original. Steady expiry would otherwise fill its trash now and
    /// then.
    private static final long COPY_DELAY_MILLIS_MAX = 60 * 60 * 1000;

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
    Kept kept(long newStart, long finishedEnd) {
        var ordinary = context.trash().ordinary().orElse(null);
        // A restore or migration deletes only to match the start of its source.
        var config = context.config();
        if (ordinary == null || (config.importing() && config.mirror().isEmpty())) {
            return Kept.nothingBefore(newStart);
        }
        var from = keptFrom(ordinary, newStart);
        // Local retention deletes the copies of archived jobs whether or not they are finished.
        var deletedEnd = servingHead().map(head -> head.start().value()).orElse(newStart);
        var jobsEnd = Math.clamp(ordinary.follows() ? deletedEnd : finishedEnd, from, newStart);
        return new Kept(from, config.isCopy() || ordinary.byQueue() ? jobsEnd : from);
    }

    /// The archive of a compacted log is only a backup, which serves no reads and follows each deletion.
    private Optional<ArchiveHead> servingHead() {
        return tier.head().filter(_ -> !context.config().compacted());
    }

    private long keptFrom(LogTrash.Ordinary ordinary, long newStart) {
        var view = state.view();
        var from = Math.max(view.logStartOffset(), ordinary.end().value());
        var head = servingHead().orElse(null);
        if (ordinary.trustsArchive() && head != null && head.start().value() <= from) {
            from = Math.max(from, head.end().value());
        }
        try {
            if (from < newStart && view.endOffset(0) <= newStart) {
                from = Math.max(from, expiredEnd(view, ordinary, newStart));
            }
            boolean followsArchive = head != null
                    && head.contents().isPresent()
                    && newStart <= head.start().value();
            if (from < newStart
                    && (ordinary.follows() || followsArchive)
                    && hasExpiredElsewhere(view, ordinary, from, newStart)) {
                from = newStart;
            }
        } catch (IOException e) {
            LOG.debug("{}: records of unknown age go to the trash", context.directory(), e);
        }
        return Math.min(from, newStart);
    }

    /// The deletion is decided, and the owner cannot wait for the check of an index. So the index counts unchecked.
    private long expiredEnd(LogView view, LogTrash.Ordinary ordinary, long endMax) throws IOException {
        var expired = RetentionPolicy.of(retentionMillis(ordinary), ordinary.retentionBytes(), holdOffset())
                .expiredSegments(
                        view,
                        index -> SegmentAges.indexedLatest(view, index),
                        ordinary.nowMillis(),
                        ordinary.nowMillis(),
                        endMax);
        return expired == 0 ? 0 : view.endOffset(expired - 1);
    }

    /// Unfinished jobs never expire, so the trash keeps them however old they are.
    private long holdOffset() {
        return state.holdOffset(context.config());
    }

    private static OptionalLong retentionMillis(LogTrash.Ordinary ordinary) {
        return ordinary.retentionMillis().stream()
                .map(millis -> millis - (ordinary.follows() ? Math.min(millis / 10, COPY_DELAY_MILLIS_MAX) : 0))
                .findFirst();
    }

    /// Judges records that share a segment with later ones, because the leader's segment or an archived object has
    /// ended within it. They count as expired if the segment's first write and all their timestamps are old.
    private boolean hasExpiredElsewhere(LogView view, LogTrash.Ordinary ordinary, long from, long newStart)
            throws IOException {
        if (view.bytesFrom(newStart, OffsetGaps.NONE)
                >= ordinary.retentionBytes().orElse(Long.MAX_VALUE)) {
            return true;
        }
        var index = view.segmentIndexOf(from);
        if (ordinary.retentionMillis().isEmpty() || newStart > holdOffset() || newStart >= view.endOffset(index)) {
            return false;
        }
        var oldestMillis = ordinary.nowMillis() - retentionMillis(ordinary).orElseThrow();
        return view.segment(index).begunMillis().orElse(oldestMillis) < oldestMillis
                && SegmentAges.retaining(
                        view, index, () -> areOld(SegmentLookup.in(view, index), newStart, oldestMillis));
    }

    private static boolean areOld(SegmentLookup lookup, long end, long oldestMillis) throws IOException {
        try (var headers = lookup.before(end).walkFromIndexedTime(oldestMillis)) {
            while (headers.next() && headers.header().baseOffset() < end) {
                if (headers.header().maxTimestamp() >= oldestMillis) {
                    return false;
                }
            }
            return true;
        }
    }
}
