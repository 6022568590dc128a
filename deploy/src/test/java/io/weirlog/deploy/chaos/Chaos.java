package io.weirlog.deploy.chaos;

import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.chaos.judge.Evidence;
import io.weirlog.deploy.chaos.judge.Judge;
import io.weirlog.deploy.chaos.report.Report;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/// The program behind `./check chaos`. Its last line is the verdict, and its exit code is 0 only for a pass, or if
/// the machine cannot run the suite.
final class Chaos {
    /// Each run needs these.
    private static final List<Tool> NEEDED = List.of(Tool.SYSTEMD, Tool.NETWORK_NAMESPACES);

    /// `.ci/chaos` sets it if the seed shall not choose the number of nodes.
    private static final String NODES = System.getProperty("weirlog.nodes", "");

    private final PrintStream out = System.out;
    private final long seed;
    private final int minutes;
    private final List<String> only;
    private final Path results;

    private Chaos(Path results, long seed, int minutes, List<String> only) {
        this.seed = seed;
        this.minutes = minutes;
        this.only = only;
        this.results = results.toAbsolutePath();
    }

    /// Takes an empty folder for the results, the seed, the minutes, and optionally the names of the only kinds,
    /// separated by commas.
    static void main(String[] arguments) {
        var only = arguments.length > 3 ? List.of(arguments[3].split(",")) : List.<String>of();
        var names = Kind.all().stream().map(Kind::name).toList();
        if (!names.containsAll(only)) {
            System.out.println("check: --only takes some of " + String.join(",", names));
            System.exit(2);
        }
        if (!NODES.matches("[346]?")) {
            System.out.println("check: --nodes takes 3, 4 or 6");
            System.exit(2);
        }
        var chaos =
                new Chaos(Path.of(arguments[0]), Long.parseLong(arguments[1]), Integer.parseInt(arguments[2]), only);
        // The fixture prints the commands' output and the machines' logs, which would bury the steps.
        System.setOut(System.err);
        var passed = false;
        try {
            passed = chaos.run();
        } catch (Exception | AssertionError e) {
            e.printStackTrace(chaos.out);
            chaos.sayHowToRepeat();
            chaos.out.println("FAILED: the run could not be completed");
        }
        System.exit(passed ? 0 : 1);
    }

    private boolean run() throws Exception {
        for (var tool : NEEDED) {
            if (!tool.isUsable()) {
                out.println("SKIPPED: the chaos suite needs " + tool.description);
                return true;
            }
        }
        var tools = Kind.all().stream()
                .flatMap(kind -> kind.needs().stream())
                .distinct()
                .filter(Tool::isUsable)
                .collect(Collectors.toSet());
        var skipped = new ArrayList<String>();
        var allowed = allowedKinds(tools, skipped);
        if (allowed.stream().allMatch(Operation.UPGRADE::equals)) {
            throw new IllegalStateException("no step can be repeated; skipped: " + skipped);
        }
        out.println(command());
        var schedule = new Schedule(
                seed, allowed, NODES.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(NODES)));
        Evidence evidence;
        try (var stage = new Stage(results, schedule, tools)) {
            // An interrupted run must leave no process, mount or namespace behind.
            var cleanUp = new Thread(() -> close(stage));
            Runtime.getRuntime().addShutdownHook(cleanUp);
            try {
                evidence = new ChaosRun(stage, schedule, out).run(Duration.ofMinutes(minutes), results, skipped);
            } finally {
                Runtime.getRuntime().removeShutdownHook(cleanUp);
            }
        }
        return report(evidence);
    }

    private Set<Kind> allowedKinds(Set<Tool> tools, List<String> skipped) {
        var allowed = new HashSet<Kind>();
        for (var kind : Kind.all()) {
            if (only.isEmpty() || only.contains(kind.name())) {
                kind.needs().stream()
                        .filter(tool -> !tools.contains(tool))
                        .findFirst()
                        .ifPresentOrElse(
                                tool -> skipped.add(kind.label() + ": needs " + tool.description),
                                () -> allowed.add(kind));
            }
        }
        return allowed;
    }

    private boolean report(Evidence evidence) throws IOException, InterruptedException {
        evidence.save(results);
        var verdict = Judge.judge(evidence);
        var report = Files.writeString(results.resolve("report.html"), Report.html(evidence, verdict, command()));
        out.println("report: " + Repository.ROOT.relativize(report));
        if (verdict.passed()) {
            Hosts.run("rm", "-rf", results.resolve("data"));
        } else {
            sayHowToRepeat();
        }
        verdict.lines().forEach(out::println);
        return verdict.passed();
    }

    private void sayHowToRepeat() {
        out.println("logs, histories and disks: " + Repository.ROOT.relativize(results));
        out.println("to repeat the schedule: " + command());
    }

    private String command() {
        return "./check chaos --seed " + seed + " --minutes " + minutes
                + (only.isEmpty() ? "" : " --only " + String.join(",", only))
                + (NODES.isEmpty() ? "" : " --nodes " + NODES)
                + (Programs.BUG.isEmpty() ? "" : " --bug " + Programs.BUG);
    }

    private static void close(Stage stage) {
        try {
            stage.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
