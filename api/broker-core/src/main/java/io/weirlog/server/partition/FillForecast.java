package io.weirlog.server.partition;

import java.util.ArrayDeque;
import java.util.Deque;

/// Estimates when a disk will be full, from its fill rate over the last hour.
///
/// A process that has not seen a whole hour yet would take a short burst for the rate. So it makes no forecast in its
/// first minute, and afterwards none that reaches more than [#REACH_FACTOR] times as far as its measurements.
final class FillForecast {
    private static final long SAMPLE_MILLIS = 60_000;
    private static final int SAMPLES_MAX = 60;
    /// Findings warn a day ahead. With this factor, a new process warns only after a loss of space that would cause
    /// that warning in an older one too.
    private static final int REACH_FACTOR = 24;

    private static final double MILLIS_PER_HOUR = 3_600_000;

    private record Sample(long atMillis, long usableBytes) {}

    private final Deque<Sample> samples = new ArrayDeque<>();
    private Sample latest = new Sample(0, 0);

    /// @param usableBytes the free space with the reserve, whose change must not count as filling
    void measured(long nowMillis, long usableBytes) {
        latest = new Sample(nowMillis, usableBytes);
        if (samples.isEmpty() || nowMillis - samples.getLast().atMillis >= SAMPLE_MILLIS) {
            samples.add(latest);
            if (samples.size() > SAMPLES_MAX) {
                samples.removeFirst();
            }
        }
    }

    /// Returns the hours until only the reserve is left: 0 if the disk is full already, and infinity if it is not known
    /// to fill up.
    double hours(long reserveBytes) {
        long freeBytes = latest.usableBytes - reserveBytes;
        if (freeBytes <= 0) {
            return 0;
        }
        var first = samples.getFirst();
        double taken = first.usableBytes - latest.usableBytes;
        boolean isFounded = samples.size() == SAMPLES_MAX || (samples.size() > 1 && taken * REACH_FACTOR >= freeBytes);
        return taken > 0 && isFounded
                ? freeBytes / taken * (latest.atMillis - first.atMillis) / MILLIS_PER_HOUR
                : Double.POSITIVE_INFINITY;
    }
}
