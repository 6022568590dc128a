package io.weirlog.simulation;

import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Counts, for each two ingredients, the runs in which both took effect.
final class Pairs {
    private final List<Ingredient> all = Ingredient.all();
    private final long[][] runs = new long[all.size()][all.size()];

    record Pair(Ingredient one, Ingredient other, long runs) {
        @Override
        public String toString() {
            return one + " with " + other;
        }
    }

    /// @param reached includes the names of the ingredients that took effect in one run
    void add(Set<String> reached) {
        var present = IntStream.range(0, all.size())
                .filter(i -> reached.contains(all.get(i).name()))
                .toArray();
        for (var one : present) {
            for (var other : present) {
                runs[one][other]++;
            }
        }
    }

    private Stream<Pair> permitted() {
        return IntStream.range(0, all.size())
                .boxed()
                .flatMap(i -> IntStream.range(0, i).mapToObj(j -> new Pair(all.get(j), all.get(i), runs[i][j])))
                .filter(pair -> !Exclusion.separates(pair.one(), pair.other()));
    }

    /// Returns the permitted pairs that never met.
    List<Pair> holes() {
        return permitted().filter(pair -> pair.runs() == 0).toList();
    }

    void print(PrintStream out) {
        out.println("Runs in which an ingredient took effect, and a column for its pair with each row above");
        out.println("(1 to 9: runs, +: more, x: excluded, ?: a hole):");
        for (var i = 0; i < all.size(); i++) {
            var row = new StringBuilder();
            for (var j = 0; j < i; j++) {
                row.append(j % 10 == 0 ? " " : "").append(cell(i, j));
            }
            out.printf("%2d %-22s %7d%s%n", i + 1, all.get(i), runs[i][i], row);
        }
        Exclusion.ALL.forEach(each -> out.printf(
                "excluded as \"%s\": %s with %s: %s%n", each.name(), each.these(), each.those(), each.reason()));
        var rarest = permitted()
                .sorted(Comparator.comparingLong(Pair::runs))
                .limit(5)
                .map(pair -> pair + " (" + pair.runs() + ")")
                .collect(Collectors.joining(", "));
        out.printf(
                "%d holes among %d permitted pairs; the rarest: %s%n",
                holes().size(), permitted().count(), rarest);
    }

    private char cell(int i, int j) {
        return Exclusion.separates(all.get(i), all.get(j)) ? 'x' : "?123456789+".charAt((int) Math.min(10, runs[i][j]));
    }
}
