package io.weirlog.log;

import io.weirlog.log.CompactionPolicy.LatestTimestamps;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Decides which of a log's oldest segments may go, by `retention.ms` and `retention.bytes`. Pure.
///
/// A segment's age comes from its largest timestamp. If that is missing or in the future, the next segment with a
/// plausible timestamp supplies the age, since it was written later. Without such a segment, the file's modification
/// time counts. So missing or wrong producer timestamps cannot keep a log for ever, and a clock that was set back
/// cannot delete it.
///
/// With [LogConfig#graceMillis] a segment also stays for that long after its last write, so that wrong timestamps
/// cannot delete new records. Local copies of archived records need no grace.
///
/// A tiered log goes by its [LocalRetention]. That size is a maximum, whereas `retention.bytes` is a minimum.
final class RetentionPolicy {
    private final boolean keepsAll;
    private final long graceMillis;
    private final boolean isTiered;
    private final OptionalLong retentionMillis;
    private final OptionalLong retentionBytes;
    /// Segments that end beyond this offset do not expire by age, because a queue may need them.
    private final long holdOffset;

    RetentionPolicy(LogConfig config, long holdOffset) {
        this(config, config.localRetention().filter(local -> !local.suspended()), holdOffset);
    }

    /// @param local empty to go by the limits of the whole partition. A hold keeps no local copy of archived records
    RetentionPolicy(LogConfig config, Optional<LocalRetention> local, long holdOffset) {
        this(
                local.isPresent() ? config.keepsLocalStart() : (!config.deleting() || config.suspendsRetention()),
                config.graceMillis(),
                local.isPresent(),
                local.map(LocalRetention::millis).orElse(config.retentionMillis()),
                local.map(LocalRetention::bytes).orElse(config.retentionBytes()),
                local.isPresent() ? Long.MAX_VALUE : holdOffset);
    }

    private RetentionPolicy(
            boolean keepsAll,
            long graceMillis,
            boolean isTiered,
            OptionalLong retentionMillis,
            OptionalLong retentionBytes,
            long holdOffset) {
        this.keepsAll = keepsAll;
        this.graceMillis = graceMillis;
        this.isTiered = isTiered;
        this.retentionMillis = retentionMillis;
        this.retentionBytes = retentionBytes;
        this.holdOffset = holdOffset;
    }

    /// Returns the policy of these limits, whatever the log's config.
    static RetentionPolicy of(
            OptionalLong retentionMillis, OptionalLong retentionBytes, long graceMillis, long holdOffset) {
        return new RetentionPolicy(false, graceMillis, false, retentionMillis, retentionBytes, holdOffset);
    }

    /// @param endOffset one past its last offset
    record SegmentExtent(long endOffset, int sizeBytes) {}

    /// @param segments all, the oldest first, the last being the active one
    /// @param writes when the file of a segment was written last, if that is known
    /// @param nowMillis the wall-clock time
    /// @param trustedNowMillis the time by which records expire ([RetentionClock])
    /// @param endOffsetMax segments that end beyond it stay: the last stable offset (T1), or the archive's end (A2)
    /// @return how many of the oldest may go; all of them only if the active one is too old as well
    int expiredSegments(
            List<SegmentExtent> segments,
            LatestTimestamps timestamps,
            LatestTimestamps writes,
            long nowMillis,
            long trustedNowMillis,
            long endOffsetMax)
            throws IOException {
        if (keepsAll) {
            return 0;
        }
        var deletable = 0;
        while (deletable < segments.size() && segments.get(deletable).endOffset() <= endOffsetMax) {
            deletable++;
        }
        var bySize = Math.min(deletable, tooMany(segments));
        var expired = bySize;
        while (expired < deletable
                && segments.get(expired).endOffset() <= holdOffset
                && isTooOld(expired, segments.size(), timestamps, writes, nowMillis, trustedNowMillis)) {
            expired++;
        }
        return expired;
    }

    /// Returns how many of the oldest segments exceed the size limit. The active one never counts.
    private int tooMany(List<SegmentExtent> segments) {
        if (retentionBytes.isEmpty()) {
            return 0;
        }
        var surplusBytes = -retentionBytes.getAsLong();
        for (var segment : segments) {
            surplusBytes += segment.sizeBytes();
        }
        var count = 0;
        while (count < segments.size() - 1
                && surplusBytes >= (isTiered ? 1 : segments.get(count).sizeBytes())) {
            surplusBytes -= segments.get(count).sizeBytes();
            count++;
        }
        return count;
    }

    private boolean isTooOld(
            int first,
            int segmentCount,
            LatestTimestamps timestamps,
            LatestTimestamps writes,
            long nowMillis,
            long trustedNowMillis)
            throws IOException {
        if (retentionMillis.isEmpty() || isInGrace(first, segmentCount, writes, nowMillis, trustedNowMillis)) {
            return false;
        }
        for (var i = first; i < segmentCount; i++) {
            var latest = timestamps.of(i);
            if (latest.isPresent() && latest.getAsLong() <= nowMillis) {
                return trustedNowMillis - latest.getAsLong() > retentionMillis.getAsLong();
            }
        }
        var written = writes.of(first);
        return written.isPresent()
                && written.getAsLong() <= nowMillis
                && trustedNowMillis - written.getAsLong() > retentionMillis.getAsLong();
    }

    /// A file from the future takes the time of a later one, as with timestamps.
    private boolean isInGrace(
            int first, int segmentCount, LatestTimestamps writes, long nowMillis, long trustedNowMillis)
            throws IOException {
        if (isTiered || graceMillis == 0) {
            return false;
        }
        for (var i = first; i < segmentCount; i++) {
            var written = writes.of(i);
            if (written.isPresent() && written.getAsLong() <= nowMillis) {
                return trustedNowMillis - written.getAsLong() <= graceMillis;
            }
        }
        return true;
    }
}
