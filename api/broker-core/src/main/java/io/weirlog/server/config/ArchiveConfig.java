package io.weirlog.server.config;

import io.weirlog.log.store.StoreLocation;
import java.nio.file.Path;
import java.time.Duration;

/// The values of the keys `archive.…`, which [ArchiveKeys] describes.
public record ArchiveConfig(
        StoreLocation location,
        Duration interval,
        int roundBytes,
        Duration keep,
        Duration checkpointInterval,
        Path cacheDir,
        long cacheBytes,
        int uploadThreads,
        int readThreads) {
    /// Returns how often a leader compares a partition with the store: as often as sweeps run, within 1 s and 6 h.
    public Duration verifyInterval() {
        return Duration.ofMillis(
                Math.clamp(keep.toMillis() / 4, 1_000, Duration.ofHours(6).toMillis()));
    }
}
