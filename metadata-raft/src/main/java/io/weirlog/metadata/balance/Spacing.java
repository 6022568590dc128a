package io.weirlog.metadata.balance;

import io.weirlog.metadata.image.RebalanceImage.Move;

/// Spreads the moves of a plan over time. A move ends with a new leader epoch, which pauses its partition's appends.
/// Clients spend much of that pause in retries, so the latencies that [Pace] follows do not show it.
///
/// Each move delays the next by a fraction of [#PERIOD_MILLIS]: its share of the write traffic or of the partition
/// count, whichever is larger. So a plan of any size waits for at most two periods.
final class Spacing {
    /// With this period, a pause of up to 300 ms for each move delays at most 1 % of the writes.
    private static final double PERIOD_MILLIS = 30_000;
    /// Moves start in rounds. Unused time beyond one round is not saved up for a burst.
    private static final long ROUND_MILLIS = 1_000;

    private long writtenBytesPerSecond;
    private int partitions;
    private double dueMillis = Double.NEGATIVE_INFINITY;

    /// Records the cluster's load. Moves are not delayed before the first call, or if there are no writes.
    void measure(ClusterLoad load) {
        partitions = load.partitions().size();
        writtenBytesPerSecond = load.partitions().stream()
                .mapToLong(partition -> partition.traffic().written())
                .sum();
    }

    boolean isDue(long nowMillis) {
        return dueMillis < nowMillis;
    }

    void started(Move move, long nowMillis) {
        if (writtenBytesPerSecond > 0) {
            double share = Math.max(1.0 / partitions, (double) move.writtenBytesPerSecond() / writtenBytesPerSecond);
            dueMillis = Math.max(dueMillis, (double) (nowMillis - ROUND_MILLIS)) + share * PERIOD_MILLIS;
        }
    }
}
