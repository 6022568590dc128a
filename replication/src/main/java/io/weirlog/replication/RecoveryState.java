package io.weirlog.replication;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// A broker's progress in opening the partitions that it had at startup.
///
/// @param partitions the number of partitions to open, as far as it is known
/// @param recovered the number of partitions done so far
/// @param recoveredBytes the size of their logs
/// @param left the estimated remaining time; empty if there is no estimate yet
public record RecoveryState(
        int partitions, int recovered, long recoveredBytes, Duration elapsed, Optional<Duration> left) {
    public int remaining() {
        return partitions - recovered;
    }

    /// Returns a text such as `812/10000 partitions, 41.0 GiB, 12 s left`.
    @Override
    public String toString() {
        return recovered + "/" + partitions + " partitions, "
                + String.format(Locale.ROOT, "%.1f GiB", (double) recoveredBytes / (1L << 30))
                + left.map(rest -> ", " + rest.toSeconds() + " s left").orElse("");
    }
}
