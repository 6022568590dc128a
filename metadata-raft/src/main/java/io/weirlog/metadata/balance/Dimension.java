package io.weirlog.metadata.balance;

/// One kind of load that a [Leveler] evens out.
///
/// @param tolerance the distance from the mean that counts as even, as a fraction of it
/// @param meanMin a lower mean counts as this one, because tiny loads are not worth a move
/// @param whole whether the loads are counts, for which the whole numbers next to the mean are even
record Dimension(double importance, double tolerance, double meanMin, boolean whole) {
    /// The loads that count as even.
    record Band(double low, double high, double scale, double importance) {
        double excess(double load) {
            return load > high ? load - high : load < low ? low - load : 0;
        }

        double penalty(double load) {
            double excess = excess(load) / scale;
            return importance * excess * excess;
        }

        /// Returns the weight that brings the first of two bins into the band.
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
