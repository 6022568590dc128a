package io.weirlog.replication.sync;

import io.weirlog.log.Journal;
import java.util.concurrent.TimeUnit;

/// Decides whether a log that grew during its sync pauses before the next one. A sync has a large fixed cost, so one
/// sync of four batches is much cheaper than four syncs. Not thread-safe.
///
/// Writers limit their unanswered bytes, and send more only after answers. When a sync ends, they have shown room for
/// the bytes that it covered and those that arrived meanwhile. The pause ends once that many are unsynced again,
/// because the writers may then be waiting for this log. So replicas cannot wait for each other in a circle: the one
/// that has synced least holds back every answer, and therefore receives all that the writers may send.
final class SyncPace {
    /// A larger sync saves little more.
    static final long SYNC_BYTES_TARGET = 1 << 20;
    /// The longest pause, however slow the disk has been.
    static final long PAUSE_MILLIS_MAX = 5;
    /// The length of a pause, in recent sync times of the disk.
    static final double PAUSE_SYNCS = 1;

    /// Batches differ in size and stay below their limit: four "of 256 KiB" are less than 1 MiB.
    private static final double ENOUGH_SHARE = 7 / 8.0;

    /// The bytes that the latest sync covers.
    private long coveredBytes;
    /// The bytes that were appended since the latest sync began.
    private long addedBytes;

    private long goalBytes;
    private boolean urgent;

    /// Returns the length of a pause. It is 0 on a disk that syncs faster than a timer can measure.
    static long pauseMillis(long syncNanos) {
        return Math.min(PAUSE_MILLIS_MAX, TimeUnit.NANOSECONDS.toMillis((long) (PAUSE_SYNCS * syncNanos)));
    }

    /// Records a request for a sync. Only that of a large append may wait, and so not a marker's or a flush's.
    ///
    /// @param bytes the log's growth since the previous request
    void asked(long bytes) {
        if (bytes > Journal.APPEND_BYTES_MAX) {
            addedBytes += bytes;
        } else {
            hurry();
        }
    }

    /// Lets the next sync begin without a pause.
    void hurry() {
        urgent = true;
    }

    void syncBegins() {
        coveredBytes = addedBytes;
        addedBytes = 0;
        urgent = false;
    }

    void syncEnded() {
        goalBytes = Math.min(SYNC_BYTES_TARGET, coveredBytes + addedBytes);
    }

    boolean expectsMore() {
        return !urgent && addedBytes < ENOUGH_SHARE * goalBytes;
    }
}
