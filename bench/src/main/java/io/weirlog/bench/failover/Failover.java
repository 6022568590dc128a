package io.weirlog.bench.failover;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.cluster.Network;
import io.weirlog.bench.cluster.Release;
import io.weirlog.bench.cluster.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "bench/failover", description = "Measure how long clients wait during single faults, beside Kafka.")
final class Failover extends Benchmark {
    private static final int OUTAGE_RUNS = 5;
    private static final int KILLS = 20;

    @Option(names = "--runs", description = "How often each fault strikes; default 5, or 20 with --voters or --led.")
    private @Nullable Integer runs;

    @Option(names = "--only", split = ",", paramLabel = "FAULT", description = "Some of: ${COMPLETION-CANDIDATES}.")
    private List<Fault> faults = List.of(Fault.values());

    @Option(names = "--at", split = ",", paramLabel = "PRODUCT", description = "Some of: ${COMPLETION-CANDIDATES}.")
    private List<Product> products = List.of(Product.values());

    @Option(
            names = "--clients",
            split = ",",
            paramLabel = "LIBRARY",
            description = "Some of: ${COMPLETION-CANDIDATES}.")
    private List<Library> libraries = List.of(Library.values());

    @Option(names = "--cap-seconds", defaultValue = "60", description = "How long a fault lasts at most; default 60.")
    private int capSeconds;

    @Option(
            names = "--load-seconds",
            defaultValue = "30",
            description = "How long FULL_PROCESSORS, BUSY_PROCESSORS and NARROW_LINK last; default 30.")
    private int loadSeconds;

    @Option(names = "--voters", description = "Instead kill the active one of so many controllers, 3 or 5.")
    private @Nullable Integer voters;

    @Option(
            names = "--led",
            split = ",",
            paramLabel = "N",
            description = "Instead kill a broker that leads so many partitions, two replicas each, such as 1000,10000.")
    private List<Integer> led = List.of();

    @Option(
            names = "--release",
            paramLabel = "FOLDER",
            description = "Measure the nodes and libraries of this deploy/target/weirlog of another version instead.")
    private @Nullable Release release;

    /// @param run counts from 0
    private record Turn(int run, Fault fault) {}

    public static void main(String[] arguments) {
        System.exit(new Failover().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        if (release != null) {
            release.replaceThisBuild();
        }
        var given = runs == null ? OptionalInt.empty() : OptionalInt.of(runs);
        try (var folder = TemporaryDirectory.create()) {
            if (voters != null) {
                report("controllers", new ControllerFailover(voters, given.orElse(KILLS)).run(folder.path()));
            } else if (led.isEmpty()) {
                measureOutages(folder.path(), given.orElse(OUTAGE_RUNS));
            }
        }
        for (int partitions : led) {
            report(partitions + " partitions", new LeaderFailover(partitions, given.orElse(KILLS)).run());
        }
    }

    /// One cluster runs at a time, because two would fill a small machine.
    private void measureOutages(Path folder, int times) throws Exception {
        var network = new Network(folder, Fault.RACK_CABLE.nodes());
        var table = new OutageTable();
        // The hook prints the figures so far also after a failure or an interrupt.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> table.print(System.out)));
        var bySize = faults.stream()
                .map(Fault::measuredWith)
                .distinct()
                .collect(Collectors.groupingBy(Fault::nodes, TreeMap::new, Collectors.toList()));
        for (var product : products) {
            var clients =
                    product.libraries().stream().filter(libraries::contains).toList();
            if (clients.isEmpty()) {
                continue;
            }
            for (var size : bySize.entrySet()) {
                var turns = new ArrayDeque<Turn>();
                for (int run = 0; run < times; run++) {
                    for (var fault : size.getValue()) {
                        turns.add(new Turn(run, fault));
                    }
                }
                while (!turns.isEmpty()) {
                    var own = Files.createTempDirectory(folder, product.name());
                    try (var stage = new Stage(product, clients, size.getKey(), own, network)) {
                        stage.start();
                        measureUntilFailure(stage, turns, table);
                    }
                    network.heal();
                }
            }
        }
        if (table.hasFailures()) {
            throw new IOException("some runs have failed; the list follows the tables");
        }
    }

    /// A failure may leave the nodes or the clients in any state, so the remaining turns need new ones.
    private void measureUntilFailure(Stage stage, Queue<Turn> turns, OutageTable table) throws IOException {
        for (var turn = turns.poll(); turn != null; turn = turns.poll()) {
            try {
                new FaultRun(stage, table, turn.run(), Duration.ofSeconds(capSeconds), Duration.ofSeconds(loadSeconds))
                        .measure(turn.fault());
            } catch (Exception e) {
                table.addFailure("%s at %s, run %d: %s".formatted(turn.fault(), stage.product, turn.run() + 1, e));
                stage.printLogs(System.err);
                return;
            }
        }
    }

    private static void report(String what, List<Double> millis) {
        var sorted = millis.stream().sorted().toList();
        System.out.printf(
                Locale.ROOT,
                "failover of %s over %d kills: min %.0f ms, median %.0f ms, max %.0f ms%n",
                what,
                sorted.size(),
                sorted.getFirst(),
                sorted.get(sorted.size() / 2),
                sorted.getLast());
    }
}
