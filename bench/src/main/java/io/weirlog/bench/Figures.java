package io.weirlog.bench;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;

/// Collects measurements, and prints their medians and their ratios to the peer's.
public final class Figures {
    private static final double WHOLE_FROM = 100;

    private final List<String> contenders;
    private final String peer;
    private final boolean byRounds;
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();
    private final Map<Cell, Integer> fullRounds = new HashMap<>();

    private record Cell(String row, String contender) {}

    /// @param peer the contender that serves as the baseline
    public Figures(List<String> contenders, String peer) {
        this(contenders, peer, false);
    }

    private Figures(List<String> contenders, String peer, boolean byRounds) {
        this.contenders = contenders;
        this.peer = peer;
        this.byRounds = byRounds;
    }

    /// Uses [RoundRatios], which resolve differences smaller than the noise between rounds. Each contender adds one
    /// value to each row in each round.
    public static Figures comparedByRounds(List<String> contenders, String peer) {
        return new Figures(contenders, peer, true);
    }

    public synchronized void add(String row, String contender, double value) {
        rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
                .computeIfAbsent(contender, _ -> new ArrayList<>())
                .add(value);
    }

    /// @param isFull whether the processors were full in this round, which the table then says
    public synchronized void add(String row, String contender, double value, boolean isFull) {
        add(row, contender, value);
        if (isFull) {
            fullRounds.merge(new Cell(row, contender), 1, Integer::sum);
        }
    }

    /// Adds the rounds of another start of the same contenders.
    public void addAll(Figures other) {
        other.rows.forEach((row, byContender) ->
                byContender.forEach((contender, values) -> values.forEach(value -> add(row, contender, value))));
        other.fullRounds.forEach((cell, count) -> fullRounds.merge(cell, count, Integer::sum));
    }

    /// Returns the rows that another contender has, with that one as the peer.
    public Figures beside(String otherPeer) {
        var copy = new Figures(contenders, otherPeer, byRounds);
        copy.addAll(this);
        copy.rows.values().removeIf(byContender -> !byContender.containsKey(otherPeer));
        return copy;
    }

    /// Prints one row per figure, with each contender's median, its ratio to the peer's, and the range of the samples.
    public synchronized void print(PrintStream out) {
        out.println("| | " + String.join(" | ", contenders) + " |");
        out.println("|---" + "|---".repeat(contenders.size()) + "|");
        rows.forEach((row, byContender) -> {
            var line = new StringBuilder("| ").append(row);
            for (var contender : contenders) {
                line.append(" | ").append(cell(byContender, contender));
                if (!contender.equals(peer)) {
                    ratioText(row, contender)
                            .ifPresent(ratio -> line.append(", ").append(ratio));
                }
                var full = fullRounds.get(new Cell(row, contender));
                if (full != null) {
                    line.append(" [processors full in %d of %d]"
                            .formatted(full, values(row, contender).size()));
                }
            }
            out.println(line.append(" |"));
        });
    }

    /// Returns the [#ratio] as it is printed, with its interval if it has one.
    public Optional<String> ratioText(String row, String contender) {
        return ratio(row, contender).stream()
                .mapToObj(ratio -> byRounds
                        ? RoundRatios.of(values(row, contender), values(row, peer))
                                .toString()
                        : String.format(Locale.ROOT, "×%.2f", ratio))
                .findFirst();
    }

    /// Returns the samples of a figure, in the order of their rounds.
    public List<Double> values(String row, String contender) {
        return List.copyOf(rows.getOrDefault(row, Map.of()).getOrDefault(contender, List.of()));
    }

    public String peer() {
        return peer;
    }

    /// The figure as a multiple of the peer's; empty if one of them was not measured, or a round is unfinished.
    public OptionalDouble ratio(String row, String contender) {
        var values = values(row, contender);
        var peers = values(row, peer);
        return values.isEmpty() || peers.isEmpty() || median(peers) == 0 || (byRounds && values.size() != peers.size())
                ? OptionalDouble.empty()
                : OptionalDouble.of(byRounds ? RoundRatios.of(values, peers).median() : median(values) / median(peers));
    }

    /// Returns the median, or empty if the figure was not measured.
    public OptionalDouble median(String row, String contender) {
        var values = values(row, contender);
        return values.isEmpty() ? OptionalDouble.empty() : OptionalDouble.of(median(values));
    }

    String medianText(String row, String contender) {
        var values = values(row, contender);
        return values.isEmpty() ? "–" : format(median(values));
    }

    private String cell(Map<String, List<Double>> byContender, String contender) {
        var values = byContender.getOrDefault(contender, List.of());
        if (values.isEmpty()) {
            return "–";
        }
        var cell = new StringBuilder(format(median(values)));
        if (values.size() > 1) {
            cell.append(" (")
                    .append(format(values.stream().mapToDouble(one -> one).min().orElseThrow()))
                    .append("–")
                    .append(format(values.stream().mapToDouble(one -> one).max().orElseThrow()))
                    .append(")");
        }
        return cell.toString();
    }

    private static String format(double value) {
        return String.format(Locale.ROOT, value >= WHOLE_FROM ? "%,.0f" : "%.2f", value);
    }

    private static double median(List<Double> values) {
        var sorted = values.stream().mapToDouble(value -> value).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
