package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/// What Weirlog is to reach beside its peer, and how far it is.
final class Goals {
    private static final String MET = "met";
    private static final String MISSED = "**missed**";

    private final List<Goal> goals = new ArrayList<>();

    /// @param bound of the figure, or of its ratio to the peer's
    /// @param isLeast whether more is better
    private record Goal(String row, String contender, double bound, boolean isLeast, boolean isRatio) {
        private OptionalDouble reached(Figures figures) {
            return isRatio ? figures.ratio(row, contender) : figures.median(row, contender);
        }

        private boolean isMetBy(double reached) {
            return isLeast ? reached >= bound : reached <= bound;
        }

        private String format(double value) {
            return String.format(Locale.ROOT, isRatio ? "×%.3f" : "%.1f", value);
        }
    }

    Goals atLeast(double ratio, String row, String contender) {
        goals.add(new Goal(row, contender, ratio, true, true));
        return this;
    }

    Goals atMost(double ratio, String row, String contender) {
        goals.add(new Goal(row, contender, ratio, false, true));
        return this;
    }

    /// A bound of the figure itself, whatever the peer's is.
    Goals below(double value, String row, String contender) {
        goals.add(new Goal(row, contender, value, false, false));
        return this;
    }

    void print(Figures figures, PrintStream out) {
        out.println("| | | reached | goal | |");
        out.println("|---|---|---|---|---|");
        for (var goal : goals) {
            var reached = goal.reached(figures);
            out.printf(
                    Locale.ROOT,
                    "| %s | %s | %s | %s | %s |%n",
                    goal.row(),
                    goal.contender(),
                    reached.isPresent() ? goal.format(reached.getAsDouble()) : "–",
                    (goal.isLeast() ? "≥ " : "≤ ") + goal.format(goal.bound()),
                    reached.isEmpty() ? "not measured" : goal.isMetBy(reached.getAsDouble()) ? MET : MISSED);
        }
    }
}
