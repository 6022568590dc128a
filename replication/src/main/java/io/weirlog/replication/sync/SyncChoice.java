package io.weirlog.replication.sync;

/// Chooses between syncing waiting logs one by one and with one shared call, whichever has recently been cheaper.
///
/// A shared call also flushes unrelated data, such as the logs of `page-cache` topics. Its cost does not follow from
/// the number of waiting logs, so it is measured. The estimate decays while shared calls are not used, slowly enough
/// that trying one again costs only a small share of the time.
final class SyncChoice {
    /// The fewest waiting logs that justify flushing the whole file system.
    static final int SHARING_LOGS_MIN = 8;

    private static final double WEIGHT = 0.5;
    private static final double FORGETTING = 1 / 16.0;

    private final int threads;
    private double oneNanos;
    private double allNanos;

    /// @param threads the number of single-log syncs that can run in parallel
    SyncChoice(int threads) {
        this.threads = threads;
    }

    boolean isShared(int waiting) {
        return waiting >= SHARING_LOGS_MIN && allNanos * threads <= oneNanos * waiting;
    }

    void oneTook(long nanos) {
        oneNanos = average(oneNanos, nanos);
        allNanos = Math.max(0, allNanos - FORGETTING * nanos / threads);
    }

    void allTook(long nanos) {
        allNanos = average(allNanos, nanos);
    }

    private static double average(double known, long nanos) {
        return known == 0 ? nanos : known + WEIGHT * (nanos - known);
    }
}
