package io.weirlog.server.archive;

import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.archive.Manifest;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/// Applies `retention.ms` and `retention.bytes` to a partition's archived objects.
///
/// @param bytes `retention.bytes` minus the size of the unarchived records; may be negative
/// @param trustedMillis the time by which records expire
record ArchiveRetention(OptionalLong millis, OptionalLong bytes, long trustedMillis) {
    static final ArchiveRetention NONE = new ArchiveRetention(OptionalLong.empty(), OptionalLong.empty(), 0);

    /// The oldest retained object, and the total size of all retained objects.
    record Kept(Manifest.Entry oldest, long sizeBytes) {}

    /// Each record counts once, because only the part of the log after `archiveEnd` is added to the archive's size.
    static ArchiveRetention of(PartitionLog log, Offset archiveEnd, long trustedMillis) {
        var config = log.config();
        if (!config.deleting() || config.keepsAll()) {
            return NONE;
        }
        var bytes = config.retentionBytes();
        return new ArchiveRetention(
                config.retentionMillis(),
                bytes.isPresent() ? OptionalLong.of(bytes.getAsLong() - log.bytesFrom(archiveEnd)) : bytes,
                trustedMillis);
    }

    /// Returns whether the oldest object expires. As with segments, retention by size keeps at least `retention.bytes`,
    /// and at least one object.
    boolean expires(long timeMillis, long laterObjectsBytes) {
        return (millis.isPresent() && trustedMillis - timeMillis > millis.getAsLong())
                || (bytes.isPresent() && laterObjectsBytes > 0 && laterObjectsBytes >= bytes.getAsLong());
    }

    /// Finds the oldest object that ends after `start` and does not expire. It reads no later page.
    Optional<Kept> apply(Manifest manifest, Offset start, long wallMillis, Manifest.Source source) throws IOException {
        var listed = manifest.from(start);
        var pages = listed.pages();
        long sizeBytes = listed.sizeBytes();
        for (int i = 0; i <= pages.size(); i++) {
            for (var entry : i < pages.size() ? pages.get(i).retainedEntries(source) : listed.entries()) {
                long laterBytes = sizeBytes - entry.object().sizeBytes();
                if (entry.object().end().isAfter(start) && !expires(entry.timeMillis(wallMillis), laterBytes)) {
                    return Optional.of(new Kept(entry, sizeBytes));
                }
                sizeBytes = laterBytes;
            }
        }
        return Optional.empty();
    }
}
