package io.weirlog.server.archive;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.archive.Manifest;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Applies `retention.ms` and `retention.bytes` to a partition's archived objects.
///
/// @param bytes `retention.bytes` minus the size of the unarchived records; may be negative
/// @param trustedMillis the time by which records expire
/// @param graceMillis how long after its upload an object stays, whatever its timestamps
/// @param holdOffset objects that end beyond it do not expire by age, because a queue may need them
public record ArchiveRetention(
        OptionalLong millis, OptionalLong bytes, long trustedMillis, long graceMillis, long holdOffset) {
    /// How often in each period of grace an idle partition looks for objects whose grace is over.
    private static final int LOOKS_PER_GRACE = 24;

    static final ArchiveRetention NONE = new ArchiveRetention(OptionalLong.empty(), OptionalLong.empty(), 0, 0, 0);

    /// The oldest retained object, and the total size of all retained objects.
    record Kept(Manifest.Entry oldest, long sizeBytes) {}

    /// Each record counts once, because only the part of the log after `archiveEnd` is added to the archive's size.
    static ArchiveRetention of(PartitionLog log, Offset archiveEnd, long trustedMillis) {
        return of(log.config(), log, archiveEnd, trustedMillis);
    }

    private static ArchiveRetention of(LogConfig config, PartitionLog log, Offset archiveEnd, long trustedMillis) {
        if (!config.deleting() || config.suspendsRetention()) {
            return NONE;
        }
        var bytes = config.retentionBytes();
        return new ArchiveRetention(
                config.retentionMillis(),
                bytes.isPresent() ? OptionalLong.of(bytes.getAsLong() - log.bytesFrom(archiveEnd)) : bytes,
                trustedMillis,
                config.graceMillis(),
                log.holdOffset(config));
    }

    /// Returns where an archive would begin under another config. It reads the store only if an object would expire.
    ///
    /// @param checkMillis the time of the check that would delete the objects
    public static Offset startUnder(
            LogConfig config, PartitionLog log, ArchiveHead head, long checkMillis, Manifest.Source source)
            throws IOException {
        return of(config, log, head.end(), checkMillis).start(head, source);
    }

    /// As [#startUnder], but also without the objects that only their grace still keeps.
    public static Offset startAfterGrace(
            LogConfig config, PartitionLog log, ArchiveHead head, long checkMillis, Manifest.Source source)
            throws IOException {
        var due = of(config, log, head.end(), checkMillis);
        return new ArchiveRetention(due.millis, due.bytes, checkMillis, 0, due.holdOffset).start(head, source);
    }

    private Offset start(ArchiveHead head, Manifest.Source source) throws IOException {
        if (head.contents().filter(this::mayExpire).isEmpty()) {
            return head.start();
        }
        return apply(source.read(head), head.start(), trustedMillis, source)
                .map(kept -> Collections.max(
                        List.of(head.start(), kept.oldest().object().start())))
                .orElse(head.end());
    }

    /// Returns whether a round may find that the oldest object has expired. A head lacks the time of its upload, so
    /// rounds are only spaced out during the grace.
    boolean mayExpire(ArchiveHead.Contents head) {
        return (isTooOld(head.oldestMillis(), head.oldestEnd())
                        && hasPassed(graceMillis / LOOKS_PER_GRACE, head.writtenMillis()))
                || isTooLarge(head.sizeBytes() - head.oldestBytes());
    }

    private boolean expires(Manifest.Entry oldest, long laterObjectsBytes, long wallMillis) {
        // The last leader's clock may be a little ahead. An upload from the far future must not block retention.
        boolean hasGrace =
                oldest.uploadedMillis() - wallMillis <= graceMillis && !hasPassed(graceMillis, oldest.uploadedMillis());
        return (isTooOld(oldest.timeMillis(wallMillis), oldest.object().end()) && !hasGrace)
                || isTooLarge(laterObjectsBytes);
    }

    private boolean hasPassed(long waitMillis, long sinceMillis) {
        return waitMillis == 0 || trustedMillis - sinceMillis > waitMillis;
    }

    private boolean isTooOld(long timeMillis, Offset end) {
        return millis.isPresent() && end.value() <= holdOffset && trustedMillis - timeMillis > millis.getAsLong();
    }

    /// As with segments, retention by size keeps at least `retention.bytes`, and at least one object.
    private boolean isTooLarge(long laterObjectsBytes) {
        return bytes.isPresent() && laterObjectsBytes > 0 && laterObjectsBytes >= bytes.getAsLong();
    }

    /// Finds the oldest object that ends after `start` and does not expire. It reads no later page.
    Optional<Kept> apply(Manifest manifest, Offset start, long wallMillis, Manifest.Source source) throws IOException {
        var listed = manifest.from(start);
        var pages = listed.pages();
        long sizeBytes = listed.sizeBytes();
        for (int i = 0; i <= pages.size(); i++) {
            for (var entry : i < pages.size() ? pages.get(i).retainedEntries(source) : listed.entries()) {
                long laterBytes = sizeBytes - entry.object().sizeBytes();
                if (entry.object().end().isAfter(start) && !expires(entry, laterBytes, wallMillis)) {
                    return Optional.of(new Kept(entry, sizeBytes));
                }
                sizeBytes = laterBytes;
            }
        }
        return Optional.empty();
    }
}
