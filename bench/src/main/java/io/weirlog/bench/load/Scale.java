package io.weirlog.bench.load;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures what loopback, cached files and few partitions hide. Models and counts decide these figures more than the
/// machine's speed does, so the contenders run one after the other, each in a new cluster.
@Command(
        name = "bench/scale",
        description = "Measure slow disks, distance, restarts and many partitions, beside Kafka.",
        showDefaultValues = true)
public final class Scale extends Benchmark {
    private static final int QUICK_DIVISOR = 4;

    private enum Case {
        COLD_READERS(2),
        CATCH_UP(2),
        DISTANT_CLIENT(1),
        DISTANT_FOLLOWER(2),
        GROUP(3),
        CRASH(1),
        STOP(1),
        WIDE_FETCH(1),
        THREADS(4),
        PARTITIONS(3),
        LARGE_CLUSTER(0);

        private final int nodes;

        Case(int nodes) {
            this.nodes = nodes;
        }

        private List<String> contenders() {
            return switch (this) {
                case COLD_READERS, DISTANT_CLIENT -> Side.NAMES;
                case WIDE_FETCH -> List.of(Contenders.KAFKA_PORT_FSYNC, Contenders.KAFKA);
                case PARTITIONS, LARGE_CLUSTER -> List.of(Contenders.FSYNC);
                case CATCH_UP, DISTANT_FOLLOWER, GROUP, CRASH, STOP, THREADS ->
                    List.of(Contenders.FSYNC, Contenders.KAFKA);
            };
        }
    }

    @Option(names = "--case", split = ",", paramLabel = "CASE", description = "The cases to run.")
    private List<Case> cases = List.of(Case.values());

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "CONTENDER",
            description = "Of weirlog fsync, kafka port fsync and kafka, instead of those that suit the case.")
    private List<String> only = List.of();

    @Option(names = "--rounds", description = "Six are the fewest that give a ratio its interval.")
    private int rounds = 6;

    @Option(names = "--partitions", split = ",", description = "The sizes of the case partitions.")
    private List<Integer> sizes = List.of(2_000, 20_000);

    @Option(names = "--size-rounds", description = "The rounds for each of these sizes.")
    private int sizeRounds = 1;

    @Option(names = "--quick", description = "A quarter of the records or partitions.")
    private boolean quick;

    public static void main(String[] arguments) {
        System.exit(new Scale().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        if (!cases.equals(List.of(Case.LARGE_CLUSTER))) {
            System.out.println("Medians (lowest–highest), ×: of the last column (95 % confidence).");
        }
        for (var one : cases) {
            var title = one.name().toLowerCase(Locale.ROOT);
            if (one == Case.LARGE_CLUSTER) {
                System.out.printf("%n## %s%n%n", title);
                largeCluster();
                continue;
            }
            var names = only.isEmpty() ? one.contenders() : only;
            var figures = Figures.comparedByRounds(names, names.getLast());
            for (var name : names) {
                System.err.printf("%s: %s%n", title, name);
                for (var run = 0; run < (one == Case.PARTITIONS ? sizes.size() : 1); run++) {
                    try (var side = new Side(
                            name, figures, one.nodes, one == Case.THREADS ? "-XX:ActiveProcessorCount=8" : "")) {
                        measure(one, side, run);
                    }
                }
            }
            System.out.printf("%n## %s%n%n", title);
            figures.print(System.out);
        }
    }

    /// Runs in a JVM of its own, which has the heap and the classes of a node.
    private void largeCluster() throws IOException, InterruptedException {
        var program = Path.of(System.getProperty("weirlog.launcher", "weirlog"))
                .resolveSibling("bench/programs/large-cluster");
        var command = new ProcessBuilder(
                program.toString(), Integer.toString(rounds), Integer.toString(quick ? QUICK_DIVISOR : 1));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        int exitCode = command.inheritIO().start().waitFor();
        if (exitCode != 0) {
            throw new IOException(program + " has ended with exit code " + exitCode);
        }
    }

    private void measure(Case one, Side side, int run) throws Exception {
        var divisor = quick ? QUICK_DIVISOR : 1;
        var disk = new DiskCases(side, rounds, divisor);
        var traffic = new TrafficCases(side, rounds, divisor);
        switch (one) {
            case COLD_READERS -> disk.coldReaders();
            case CATCH_UP -> disk.catchUp();
            case DISTANT_CLIENT -> traffic.distantClient();
            case DISTANT_FOLLOWER -> traffic.distantFollower();
            case GROUP -> traffic.group();
            case CRASH -> disk.crash();
            case STOP -> disk.stop();
            case WIDE_FETCH -> traffic.wideFetch();
            case THREADS -> traffic.threads();
            case PARTITIONS -> new ManyPartitions(side, sizes.get(run) / divisor).measure(sizeRounds);
            case LARGE_CLUSTER -> throw new IllegalArgumentException("this case starts no nodes");
        }
    }
}
