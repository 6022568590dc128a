package io.weirlog.bench;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Goals that each have their own peer. The table shows this build and an earlier release beside that peer.
public final class GoalTable {
    private final List<Goal> goals = new ArrayList<>();

    /// @param own the contender of this build
    /// @param earlier its counterpart in the release
    /// @param peer the contender that both are divided by; empty if the goal is the figure itself
    public record Sides(String own, String earlier, Optional<String> peer) {
        public Sides(String own, String earlier) {
            this(own, earlier, Optional.empty());
        }

        public Sides beside(String other) {
            return new Sides(own, earlier, Optional.of(other));
        }
    }

    private enum Kind {
        AT_LEAST,
        AT_MOST,
        NONE
    }

    private record Goal(String row, Sides sides, Kind kind, double bound) {}

    public GoalTable atLeast(double bound, String row, Sides sides) {
        goals.add(new Goal(row, sides, Kind.AT_LEAST, bound));
        return this;
    }

    public GoalTable atMost(double bound, String row, Sides sides) {
        goals.add(new Goal(row, sides, Kind.AT_MOST, bound));
        return this;
    }

    /// Adds a row without a goal.
    public GoalTable show(String row, Sides sides) {
        goals.add(new Goal(row, sides, Kind.NONE, 0));
        return this;
    }

    /// Prints the goals whose own contender was measured.
    public void print(Figures figures, PrintStream out) {
        out.println("| Figure | Of | Beside | This build | Release | Goal | |");
        out.println("|---|---|---|---|---|---|---|");
        for (var goal : goals) {
            var sides = goal.sides();
            if (figures.median(goal.row(), sides.own()).isPresent()) {
                var beside = sides.peer().map(figures::beside);
                out.printf(
                        "| %s | %s | %s | %s | %s | %s |%n",
                        goal.row(),
                        sides.own(),
                        sides.peer()
                                .map(peer -> peer + ": " + figures.medianText(goal.row(), peer))
                                .orElse(""),
                        cell(figures, beside, goal.row(), sides.own()),
                        cell(figures, beside, goal.row(), sides.earlier()),
                        verdict(goal, figures, beside));
            }
        }
        out.println();
    }

    private static String cell(Figures figures, Optional<Figures> beside, String row, String contender) {
        var ratio = beside.filter(one -> !one.peer().equals(contender)).flatMap(one -> one.ratioText(row, contender));
        return figures.medianText(row, contender)
                + ratio.map(text -> ", " + text).orElse("");
    }

    /// Returns the last two columns.
    private static String verdict(Goal goal, Figures figures, Optional<Figures> beside) {
        if (goal.kind() == Kind.NONE) {
            return " | ";
        }
        var own = goal.sides().own();
        var reached = beside.map(one -> one.ratio(goal.row(), own)).orElse(figures.median(goal.row(), own));
        var isLeast = goal.kind() == Kind.AT_LEAST;
        var bound = String.format(
                Locale.ROOT, "%s %s%s | ", isLeast ? "≥" : "≤", beside.isPresent() ? "×" : "", goal.bound());
        if (reached.isEmpty()) {
            return bound + "not measured";
        }
        var isMet = isLeast ? reached.getAsDouble() >= goal.bound() : reached.getAsDouble() <= goal.bound();
        return bound + (isMet ? "met" : "**missed**");
    }
}
