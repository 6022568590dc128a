package io.weirlog.log;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Decides which of a log's oldest segments may go, by `retention.ms` and `retention.bytes`. Pure.
///
/// A segment's age is that of its latest record. Where no record has a time, or one claims to come from the future,
/// the segment is taken to be as old as the next one that can be believed: it was written before it. If there is
/// none, its file tells when it was written last. So neither a producer without a clock or with a wrong one keeps a
/// log for ever, nor does a clock that was set back delete it.
///
/// A tiered log goes by its [LocalRetention]. That size is a maximum, whereas `retention.bytes` is a minimum.
final class RetentionPolicy {
    private final LogConfig config;
    private final boolean isTiered;
    private final OptionalLong retentionMillis;
    private final OptionalLong retentionBytes;

    RetentionPolicy(LogConfig config) {
        this(config, config.localRetention().filter(local -> !local.suspended()));
    }

    /// @param local empty to go by the limits of the whole partition
    RetentionPolicy(LogConfig config, Optional<LocalRetention> local) {
        this.config = config;
        this.isTiered = local.isPresent();
        this.retentionMillis = local.map(LocalRetention::millis).orElse(config.retentionMillis());
        this.retentionBytes = local.map(LocalRetention::bytes).orElse(config.retentionBytes());
    }

    /// @param endOffset one past its last offset
    record SegmentExtent(long endOffset, int sizeBytes) {}

    /// The latest time of a segment's records. Asked for only where it matters, for it may have to be read.
    @FunctionalInterface
    interface LatestTimestamps {
        OptionalLong of(int segment) throws IOException;
    }

    /// @param segments all, the oldest first, the last being the active one
    /// @param writes when the file of a segment was written last, if that is known
    /// @param nowMillis what the clock says
    /// @param trustedNowMillis what may be believed of it ([RetentionClock])
    /// @param endOffsetMax what ends beyond it stays: the last stable offset (T1), or the archive's end (A2)
    /// @return how many of the oldest may go; all of them only if the active one is too old as well
    int expiredSegments(
            List<SegmentExtent> segments,
            LatestTimestamps timestamps,
            LatestTimestamps writes,
            long nowMillis,
            long trustedNowMillis,
            long endOffsetMax)
            throws IOException {
        if (!(config.deleting() || isTiered) || config.keepsAll()) {
            return 0;
        }
        var deletable = 0;
        while (deletable < segments.size() && segments.get(deletable).endOffset() <= endOffsetMax) {
            deletable++;
        }
        var bySize = Math.min(deletable, tooMany(segments));
        var expired = bySize;
        while (expired < deletable
                && isTooOld(expired, segments.size(), timestamps, writes, nowMillis, trustedNowMillis)) {
            expired++;
        }
        return expired;
    }

    /// How many segments there are beyond what `retention.bytes` wants to be kept; never the active one.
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
        if (retentionMillis.isEmpty()) {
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
}
