package io.weirlog.server.archive;

import io.weirlog.common.Offset;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.archive.Manifest;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/// Applies `retention.ms` and `retention.bytes` to a partition's archived objects.
///
/// @param bytes what is left of `retention.bytes` beside the records that are not archived yet; may be negative
/// @param trustedMillis the time by which records expire
record ArchiveRetention(OptionalLong millis, OptionalLong bytes, long trustedMillis) {
    static final ArchiveRetention NONE = new ArchiveRetention(OptionalLong.empty(), OptionalLong.empty(), 0);

    /// The objects that stay.
    ///
    /// @param sizeBytes of all of them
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

    /// Whether the oldest object expires. As with segments, at least `retention.bytes` stay, and never nothing.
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
