package io.weirlog.bench.failover;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Collects the figures of all runs, and prints their medians and maxima. Each figure also goes to standard error at
/// once. Thread-safe.
final class OutageTable {
    private static final List<String> KINDS =
            List.of(Waits.WRITER, "reader", "group", "classic", Waits.TRANSACTION, "worker", Waits.ERRORS);

    /// The name of a library's longest wait in a run, or of the figure that all libraries share.
    private static final String WORST = "worst";

    private record Cell(Fault fault, Product product, Library library, String kind) {}

    private record Row(Fault fault, Product product) {}

    private final Map<Cell, List<Double>> cells = new HashMap<>();
    private final Map<Row, List<Verdicts.Summary>> verdicts = new HashMap<>();
    private final Set<Fault> faults = EnumSet.noneOf(Fault.class);
    private final List<String> failures = new ArrayList<>();

    synchronized void add(Fault fault, Product product, Map<Library, Map<String, Double>> waits) {
        waits.forEach((library, byKind) -> {
            byKind.forEach((kind, seconds) -> add(new Cell(fault, product, library, kind), seconds));
            System.err.println(fault + " at " + product + ", " + library + ":" + text(byKind));
            byKind.entrySet().stream()
                    .filter(wait -> fault.concerns(wait.getKey()))
                    .mapToDouble(Map.Entry::getValue)
                    .max()
                    .ifPresent(worst -> add(new Cell(fault, product, library, WORST), worst));
        });
    }

    /// Adds a figure of the cluster, which is the same for all libraries.
    synchronized void add(Fault fault, Product product, double figure) {
        System.err.println(fault + " at " + product + ": " + text(figure));
        product.libraries().forEach(library -> add(new Cell(fault, product, library, WORST), figure));
    }

    synchronized void add(Fault fault, Product product, Verdicts.Summary summary) {
        System.err.println(fault + " at " + product + ": " + summary);
        faults.add(fault);
        verdicts.computeIfAbsent(new Row(fault, product), _ -> new ArrayList<>())
                .add(summary);
    }

    synchronized void addFailure(String failure) {
        System.err.println("FAILED: " + failure);
        failures.add(failure);
    }

    synchronized boolean hasFailures() {
        return !failures.isEmpty();
    }

    private void add(Cell cell, double figure) {
        faults.add(cell.fault());
        cells.computeIfAbsent(cell, _ -> new ArrayList<>()).add(figure);
    }

    synchronized void print(PrintStream out) {
        out.println("The longest wait of each kind of client in seconds, as median / maximum of the runs\n");
        header(out, "Fault", "At", "Library", String.join(" | ", KINDS));
        for (var fault : faults) {
            for (var product : Product.values()) {
                product.libraries().forEach(library -> printKinds(out, fault, product, library));
            }
        }
        out.println("\nThe same for the kind of client that waited longest in each run\n");
        header(out, "Fault", "Goal | Java | Python | Node", "Goal | Kafka's client | with 2 s", "At Kafka | with 2 s");
        for (var fault : faults) {
            var row = new ArrayList<>(List.of(fault.label(), fault.goal()));
            for (var product : Product.values()) {
                for (var library : product.libraries()) {
                    if (product == Product.WEIRLOG && library == Library.KAFKA) {
                        row.add(fault.kafkaGoal());
                    }
                    row.add(text(new Cell(fault, product, library, WORST)));
                }
            }
            out.println("| " + String.join(" | ", row) + " |");
        }
        printVerdicts(out);
        if (hasFailures()) {
            out.println("\nThese runs have failed, so their longest waits may be missing above\n");
            failures.forEach(failure -> out.println("- " + failure));
        }
    }

    private void printVerdicts(PrintStream out) {
        out.println("\nWhat the cluster made of each fault, in how many runs\n");
        header(out, "Fault", "At", "Runs", "Health named a victim", "Somebody was demoted", "Somebody was fenced");
        for (var fault : faults) {
            for (var product : Product.values()) {
                var runs = verdicts.getOrDefault(new Row(fault, product), List.of());
                if (!runs.isEmpty()) {
                    out.printf(
                            "| %s | %s | %d | %d | %d | %d |%n",
                            fault.label(),
                            product == Product.WEIRLOG ? "Weirlog" : "Kafka",
                            runs.size(),
                            runs.stream().filter(run -> !run.named().isEmpty()).count(),
                            runs.stream()
                                    .filter(run -> !run.demoted().isEmpty())
                                    .count(),
                            runs.stream().filter(run -> !run.fenced().isEmpty()).count());
                }
            }
        }
    }

    private void printKinds(PrintStream out, Fault fault, Product product, Library library) {
        var row = KINDS.stream()
                .map(kind -> new Cell(fault, product, library, kind))
                .toList();
        if (row.stream().anyMatch(cells::containsKey)) {
            out.printf(
                    "| %s | %s | %s | %s |%n",
                    fault.label(),
                    product == Product.WEIRLOG ? "Weirlog" : "Kafka",
                    library.label(),
                    String.join(" | ", row.stream().map(this::text).toList()));
        }
    }

    private static void header(PrintStream out, String... titles) {
        var line = "| " + String.join(" | ", titles) + " |";
        out.println(line);
        out.println(line.replaceAll("[^|]+", "---"));
    }

    private String text(Cell cell) {
        var sorted = cells.getOrDefault(cell, List.of()).stream().sorted().toList();
        if (sorted.isEmpty()) {
            return "–";
        }
        return cell.kind().equals(Waits.ERRORS)
                ? Math.round(sorted.stream().mapToDouble(count -> count).sum()) + " in all"
                : text(sorted.get(sorted.size() / 2)) + " / " + text(sorted.getLast());
    }

    static String text(Map<String, Double> byKind) {
        var line = new StringBuilder();
        new TreeMap<>(byKind)
                .forEach((kind, figure) ->
                        line.append(" ").append(kind).append(" ").append(text(figure)));
        return line.toString();
    }

    private static String text(double figure) {
        if (figure == Waits.WHOLE_FAULT) {
            return "whole fault";
        }
        return String.format(Locale.ROOT, figure == 0 || figure >= 10 ? "%.0f" : "%.1f", figure);
    }
}
