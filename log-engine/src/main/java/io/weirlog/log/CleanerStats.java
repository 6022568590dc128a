package io.weirlog.log;

/// The cleaner's totals since it started, and its current state.
///
/// @param cleanings the number of completed cleanings
/// @param failures the number of failures, each of which made a log uncleanable for a while
/// @param bytesRead the bytes read; this and the following totals cover completed cleanings only
/// @param cleaningMillis the sum of their durations
/// @param running the number of cleanings in progress
/// @param uncleanableLogs the number of logs that are skipped because their cleaning failed
/// @param dirtyRatioMax the largest dirty ratio at the last check of the logs
public record CleanerStats(
        long cleanings,
        long failures,
        long bytesRead,
        long bytesWritten,
        long recordsRead,
        long recordsKept,
        long cleaningMillis,
        int running,
        int uncleanableLogs,
        double dirtyRatioMax) {}
