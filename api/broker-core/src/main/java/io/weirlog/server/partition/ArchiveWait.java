package io.weirlog.server.partition;

import io.weirlog.log.cache.Download;
import io.weirlog.log.storage.CachedReads;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The deadline until which a series of blocking reads waits for downloads from the archive. A reader that left and
/// came back later could find its block evicted each time.
public record ArchiveWait(long deadlineNanos) {
    /// The wait is short because the leases run down meanwhile, also those of other partitions.
    private static final long LEASED_MILLIS = 250;

    public static ArchiveWait ofMillis(long millis) {
        return new ArchiveWait(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /// Begins the wait for all records that one take has leased.
    public static ArchiveWait forLeases() {
        return ofMillis(LEASED_MILLIS);
    }

    public long millisLeft() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
    }

    /// Blocks, and returns whether the read had a download that has ended in time. The caller then reads again.
    public boolean awaited(Optional<Download> download) {
        if (download.isEmpty() || millisLeft() == 0) {
            return false;
        }
        CachedReads.beforeWait();
        return download.get().endsWithin(millisLeft()).join();
    }
}
