package io.weirlog.log;

/// The counters behind [CleanerStats]. Guarded by the cleaner's lock.
final class CleanerCounters {
    private long cleanings;
    private long failures;
    private long bytesRead;
    private long bytesWritten;
    private long recordsRead;
    private long recordsKept;
    private long cleaningMillis;

    void cleaned(CleaningResult.Cleaned outcome, long tookMillis) {
        cleanings++;
        bytesRead += outcome.bytesRead();
        bytesWritten += outcome.bytesWritten();
        recordsRead += outcome.recordsRead();
        recordsKept += outcome.recordsKept();
        cleaningMillis += tookMillis;
    }

    void failed() {
        failures++;
    }

    CleanerStats stats(int running, int uncleanableLogs, double dirtyRatioMax) {
        return new CleanerStats(
                cleanings,
                failures,
                bytesRead,
                bytesWritten,
                recordsRead,
                recordsKept,
                cleaningMillis,
                running,
                uncleanableLogs,
                dirtyRatioMax);
    }
}
