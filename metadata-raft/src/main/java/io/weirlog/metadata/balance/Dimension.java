package io.weirlog.metadata.balance;

/// One kind of load that a [Leveler] evens out.
///
/// @param tolerance the distance from the mean that counts as even, as a fraction of it
/// @param meanMin the lower bound applied to the mean, because tiny loads are not worth a move
/// @param whole whether the loads are counts, so that both integers next to the mean count as balanced
record Dimension(double importance, double tolerance, double meanMin, boolean whole) {
    /// The range of loads that count as balanced.
    record Band(double low, double high, double scale, double importance) {
        double excess(double load) {
            return load > high ? load - high : load < low ? low - load : 0;
        }

        double penalty(double load) {
            double excess = excess(load) / scale;
            return importance * excess * excess;
        }

        /// Returns how much load must move between two bins until one that is outside the band reaches it.
        double needed(double from, double to) {
            return from > high && to < low ? Math.min(from - high, low - to) : Math.max(from - high, low - to);
        }
    }

    /// @param width the band's width as a fraction of the tolerance
    Band band(double mean, double width) {
        double scale = Math.max(mean, meanMin);
        double low = mean - scale * tolerance * width;
        double high = mean + scale * tolerance * width;
        return whole
                ? new Band(
                        Math.min(Math.ceil(low), Math.floor(mean)),
                        Math.max(Math.floor(high), Math.ceil(mean)),
                        scale,
                        importance)
                : new Band(low, high, scale, importance);
    }
}
