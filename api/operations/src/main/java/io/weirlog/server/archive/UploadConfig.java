package io.weirlog.server.archive;

import io.weirlog.common.Backoff;
import io.weirlog.log.archive.Manifest;
import io.weirlog.log.archive.ObjectWriter;
import io.weirlog.server.config.ArchiveConfig;

/// The sizes and times of uploads.
///
/// @param intervalMillis how long a stable record waits for its upload, unless `roundBytes` are waiting
/// @param pageEntries the number of objects in a page of a manifest
/// @param roundsMax how many rounds a broker runs at once
public record UploadConfig(
        long intervalMillis, int roundBytes, int blockBytes, int pageEntries, int roundsMax, Backoff retry) {
    public static UploadConfig of(ArchiveConfig config) {
        long intervalMillis = config.interval().toMillis();
        return new UploadConfig(
                intervalMillis,
                config.roundBytes(),
                ObjectWriter.BLOCK_BYTES,
                Manifest.PAGE_ENTRIES,
                config.uploadThreads(),
                new Backoff(200, Math.clamp(intervalMillis, 2_000, 30_000)));
    }

    /// Returns how many checks before a deletion a broker runs at once. With three replicas, it deletes three times as
    /// much as it uploads.
    int checksMax() {
        return 3 * roundsMax;
    }

    /// The period of [ArchiveUploader#tick].
    public long tickMillis() {
        return Math.clamp(intervalMillis / 4, 20, 500);
    }
}
