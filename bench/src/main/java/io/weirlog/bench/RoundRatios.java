package io.weirlog.bench;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// The median of the ratios of two contenders within each round, and its 95 % confidence interval. A disturbance
/// that lasts for a round changes both figures, and so leaves their ratio alone.
///
/// The interval says how much more rounds could change. It does not cover what differs between two starts of the
/// same program, such as the decisions of its compiler.
record RoundRatios(double median, double low, double high, int rounds) {
    /// With fewer rounds, even the full range of ratios gives less than 95 % confidence.
    private static final int INTERVAL_ROUNDS_MIN = 6;
    /// The z-score for 95 % confidence.
    private static final double DEVIATIONS = 1.96;

    /// @param values one for each round, at least one
    /// @param peers the peer's values in the same rounds
    static RoundRatios of(List<Double> values, List<Double> peers) {
        if (values.size() != peers.size()) {
            throw new IllegalArgumentException(values.size() + " rounds beside " + peers.size());
        }
        var sorted = IntStream.range(0, values.size())
                .mapToDouble(round -> values.get(round) / peers.get(round))
                .sorted()
                .toArray();
        var count = sorted.length;
        // The number of ratios below the true median is binomial, whatever their distribution.
        var outside = (int) Math.max(0, (count - 1 - DEVIATIONS * Math.sqrt(count)) / 2);
        return new RoundRatios(
                (sorted[(count - 1) / 2] + sorted[count / 2]) / 2, sorted[outside], sorted[count - 1 - outside], count);
    }

    @Override
    public String toString() {
        return rounds < INTERVAL_ROUNDS_MIN
                ? String.format(Locale.ROOT, "×%.3f", median)
                : String.format(Locale.ROOT, "×%.3f (%.3f–%.3f)", median, low, high);
    }
}
