package io.weirlog.simulation;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The command line of the simulator, behind `./check sim`.
final class Sweeps {
    private static final List<String> OPTIONS =
            List.of("--from", "--minutes", "--seeds", "--threads", "--failures", "--seed");
    private static final long SEEDS_DEFAULT = 1_000;
    private static final long FAILURES_DEFAULT = 100;
    private static final int TWICE_EVERY_SEEDS = 100;
    private static final Duration HANG = Duration.ofMinutes(2);

    private Sweeps() {}

    static void main(String[] arguments) throws InterruptedException {
        System.exit(run(System.out, arguments));
    }

    /// Returns the exit status: 1 if the sweep has failed, and 2 for a wrong command line.
    static int run(PrintStream out, String... arguments) throws InterruptedException {
        var options = new HashMap<String, Long>();
        var with = new HashSet<Ingredient>();
        var also = new ArrayList<Long>();
        for (var i = 0; i < arguments.length; i += 2) {
            var value = i + 1 < arguments.length ? arguments[i + 1] : "";
            if (arguments[i].equals("--also")) {
                try {
                    also.addAll(seedsIn(Path.of(value)));
                } catch (IOException | NumberFormatException e) {
                    out.println("--also takes a file with one seed in each line: " + e);
                    return 2;
                }
                continue;
            }
            if (arguments[i].equals("--with")) {
                var names = List.of(value.split(",", -1));
                var wanted = Stream.concat(Ingredient.all().stream(), Stream.of(MirrorTrait.values()))
                        .filter(each -> names.contains(each.name()))
                        .toList();
                with.addAll(wanted);
                if (wanted.size() < names.size()
                        || with.stream()
                                .anyMatch(one -> with.stream()
                                        .anyMatch(other -> !one.equals(other) && Exclusion.separates(one, other)))) {
                    out.println("--with takes ingredients that do not exclude each other, among " + Ingredient.all()
                            + " or among " + List.of(MirrorTrait.values()));
                    return 2;
                }
                continue;
            }
            if (!OPTIONS.contains(arguments[i]) || !value.matches("[0-9]{1,18}")) {
                out.println(
                        "wrong option " + arguments[i] + ": each of " + OPTIONS + " takes a number of up to 18 digits");
                return 2;
            }
            options.put(arguments[i], Long.parseLong(value));
        }
        var seed = options.get("--seed");
        var passed = seed == null ? sweep(options, with, also, out) : replay(seed, out);
        return passed ? 0 : 1;
    }

    /// A `#` begins a comment.
    private static List<Long> seedsIn(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .map(Long::valueOf)
                .toList();
    }

    private static boolean sweep(Map<String, Long> options, Set<Ingredient> with, List<Long> also, PrintStream out)
            throws InterruptedException {
        var limits = new Sweep.Limits(
                options.getOrDefault("--from", 1L),
                options.getOrDefault("--seeds", options.containsKey("--minutes") ? Long.MAX_VALUE : SEEDS_DEFAULT),
                Duration.ofMinutes(options.getOrDefault("--minutes", (long) Integer.MAX_VALUE)),
                options.getOrDefault("--failures", FAILURES_DEFAULT),
                Math.toIntExact(options.getOrDefault(
                        "--threads", (long) Runtime.getRuntime().availableProcessors())),
                HANG,
                with,
                also);
        return new Sweep(limits, seed -> runsTwice(seed) ? SimRun.twice(seed) : SimRun.of(seed), out).run();
    }

    private static boolean runsTwice(long seed) {
        var number = Subject.of(seed) == Subject.MIRROR ? seed / Subject.MIRROR_EVERY_SEEDS : seed;
        return number % TWICE_EVERY_SEEDS == 0;
    }

    private static boolean replay(long seed, PrintStream out) {
        var failure = SimRun.told(seed, out).failure();
        failure.ifPresent(cause -> cause.printStackTrace(out));
        out.println("seed " + seed + (failure.isPresent() ? " failed" : " passed"));
        return failure.isEmpty();
    }
}
