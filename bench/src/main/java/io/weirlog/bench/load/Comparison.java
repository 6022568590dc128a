package io.weirlog.bench.load;

import static io.weirlog.bench.load.ComparedLoad.KEYED;
import static io.weirlog.bench.load.ComparedLoad.READ;
import static io.weirlog.bench.load.ComparedLoad.WRITE;
import static io.weirlog.bench.load.Contenders.FSYNC;
import static io.weirlog.bench.load.Contenders.KAFKA;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT_FSYNC;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT_RELEASE;
import static io.weirlog.bench.load.Contenders.KAFKA_TUNED;
import static io.weirlog.bench.load.Contenders.RELEASE;
import static io.weirlog.bench.load.NodeCosts.RATE;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.GoalTable;
import io.weirlog.bench.Turns;
import io.weirlog.bench.cluster.JournalledDisk;
import io.weirlog.bench.cluster.Nodes;
import io.weirlog.bench.cluster.Release;
import io.weirlog.bench.cluster.WeirlogNodes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Compares three nodes and the Java client with Kafka, at its defaults and tuned, and with an earlier release.
@Command(name = "bench/compare", description = "Compare writes, reads and latency with Kafka's, default and tuned.")
public final class Comparison extends Benchmark {
    private static final int NODES = 3;

    @Option(
            names = "--load",
            split = ",",
            defaultValue = "write,keyed,read,receipt_100,receipt_400,cpu_200,cpu_5000,cpu_50000,producers",
            description = "Default: ${DEFAULT-VALUE}.",
            paramLabel = "LOAD")
    private List<ComparedLoad> loads = List.of();

    @Option(
            names = "--only",
            split = ",",
            description =
                    "Contenders as in bench/load; default: weirlog fsync, kafka port fsync, kafka tuned and kafka,"
                            + " and with --release also release and kafka port release.",
            paramLabel = "CONTENDER")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--release",
            description = "The deploy/target/weirlog of another version, for its nodes and its client.",
            paramLabel = "FOLDER")
    private Optional<Release> release = Optional.empty();

    @Option(names = "--tls", description = "Encrypt every connection.")
    private boolean tls;

    @Option(names = "--starts", defaultValue = "1", description = "How often new clusters run all rounds; default 1.")
    private int starts;

    @Option(names = "--rounds", defaultValue = "3", description = "Default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "0.7",
            description =
                    "How long a writer sends at full speed; default ${DEFAULT-VALUE}. Paced turns take twice that.")
    private double seconds;

    @Option(names = "--warm-up-seconds", defaultValue = "35", description = "Of each cluster; default 35.")
    private int warmUpSeconds;

    @Option(names = "--separate-jvms", description = "Give each node its own JVM, which needs a far longer warm-up.")
    private boolean separateJvms;

    @Option(names = "--threads", description = "Also print the processor time and switches of each kind of thread.")
    private boolean threads;

    @Option(names = "--directory", description = "Where the nodes' data go; default: a temporary folder.")
    private Optional<Path> directory = Optional.empty();

    @Option(names = "--journalled", description = "Give each node a new ext4 with a journal; needs root.")
    private boolean journalled;

    private Optional<Figures> measured = Optional.empty();

    private record Entrant(String name, Nodes nodes, Turns turns) {}

    public static void main(String[] arguments) {
        System.exit(new Comparison().execute(arguments));
    }

    /// Returns the rounds of all starts.
    Figures measured() {
        return measured.orElseThrow();
    }

    @Override
    protected void run() throws Exception {
        var all = newFigures();
        measured = Optional.of(all);
        var disks = new ArrayList<JournalledDisk>();
        try {
            while (journalled && disks.size() < NODES) {
                disks.add(JournalledDisk.mount(directory));
            }
            for (var start = 1; start <= starts; start++) {
                var beganNanos = System.nanoTime();
                var figures = newFigures();
                // An interruption or a failure must not lose the rounds so far.
                var atExit = new Thread(() -> print("an unfinished start", figures));
                Runtime.getRuntime().addShutdownHook(atExit);
                startAndMeasure(disks, figures);
                Runtime.getRuntime().removeShutdownHook(atExit);
                print("start %d, which took %.0f s".formatted(start, (System.nanoTime() - beganNanos) / 1e9), figures);
                all.addAll(figures);
            }
        } finally {
            disks.forEach(JournalledDisk::close);
        }
        if (starts > 1) {
            print("all " + starts + " starts", all);
        }
    }

    private List<String> names() {
        var usual = release.isPresent()
                ? List.of(FSYNC, RELEASE, KAFKA_PORT_FSYNC, KAFKA_PORT_RELEASE, KAFKA_TUNED, KAFKA)
                : List.of(FSYNC, KAFKA_PORT_FSYNC, KAFKA_TUNED, KAFKA);
        var names = (only.isEmpty() ? usual : only)
                .stream()
                        .filter(name -> loads.stream().anyMatch(load -> load.isFor(name)))
                        .toList();
        if (names.isEmpty()) {
            throw new IllegalArgumentException("none of " + only + " takes part in " + loads);
        }
        return names;
    }

    private Figures newFigures() {
        return Figures.comparedByRounds(names(), names().getLast());
    }

    private void startAndMeasure(List<JournalledDisk> disks, Figures figures) throws Exception {
        var setup = new Clusters.Setup(tls, false, false, release, cluster -> {
            if (!separateJvms) {
                cluster.shareJvm();
            }
            cluster.watchSyncs();
            for (var id = 1; id <= disks.size(); id++) {
                cluster.placeData(id, disks.get(id - 1).path());
            }
        });
        var entrants = new ArrayList<Entrant>();
        try (var contenders = new Contenders(NODES, directory, setup)) {
            contenders.select(names());
            for (var name : names()) {
                entrants.add(enter(name, contenders.get(name)));
            }
            if (warmUpSeconds > 0) {
                warmUp(entrants);
                contenders.inTurn(0, (_, one) -> one.nodes().idleCompilers());
            }
            System.err.println("the rounds begin");
            for (var round = 1; round <= rounds; round++) {
                for (var load : loads) {
                    // No contender is always first or last.
                    for (var entrant : round % 2 == 0 ? entrants : entrants.reversed()) {
                        if (load.isFor(entrant.name())) {
                            var _ = take(entrant, load, round, figures);
                        }
                    }
                }
            }
            entrants.forEach(entrant -> entrant.turns().close());
        }
    }

    private Entrant enter(String name, Contender contender) throws Exception {
        var nodes = contender.nodes();
        nodes.processes().forEach(process -> System.err.printf("%s: process %d%n", name, process.pid()));
        return name.startsWith(RELEASE) && nodes instanceof WeirlogNodes released
                ? new Entrant(name, nodes, ReleasedClient.connect(release.orElseThrow(), ComparedTurns.class, released))
                : new Entrant(name, nodes, new ComparedTurns(contender));
    }

    /// Returns the nanoseconds of the turn, with the creation and deletion of its topic.
    private long take(Entrant entrant, ComparedLoad load, int round, Figures figures) throws Exception {
        var beganNanos = System.nanoTime();
        var taken = entrant.turns().take(load.name(), Duration.ofMillis((long) (seconds * 1e3)), round);
        var nanos = System.nanoTime() - beganNanos;
        taken.forEach((figure, value) -> {
            if (threads || !figure.startsWith(NodeCosts.THREAD)) {
                figures.add(load.row(figure), entrant.name(), value);
            }
        });
        System.err.printf(
                "%s, %s, %s: %.1f s, %,.0f records/s, %.0f %% in the compilers%n",
                round == 0 ? "warm-up" : "round " + round,
                load,
                entrant.name(),
                nanos / 1e9,
                taken.get(RATE),
                taken.get(Cases.COMPILING));
        return nanos;
    }

    /// The turns of one cluster's warm-up, which repeat.
    private static final class WarmUp {
        private final List<Map.Entry<Entrant, ComparedLoad>> cycle = new ArrayList<>();
        private int taken;
        private long nanos;
    }

    /// Gives all clusters the same time, and each at least one turn of all its loads. The next turn goes to the cluster
    /// that has had the least time.
    private void warmUp(List<Entrant> entrants) throws Exception {
        var byCluster = new LinkedHashMap<Nodes, WarmUp>();
        var warming = loads.stream().map(ComparedLoad::forWarmUp).distinct().toList();
        for (var load : warming) {
            for (var entrant : entrants) {
                if (load.isFor(entrant.name())) {
                    byCluster
                            .computeIfAbsent(entrant.nodes(), _ -> new WarmUp())
                            .cycle
                            .add(Map.entry(entrant, load));
                }
            }
        }
        var clusters = byCluster.values();
        var nanosMin = Duration.ofSeconds(warmUpSeconds).toNanos();
        while (clusters.stream().anyMatch(one -> one.nanos < nanosMin || one.taken < one.cycle.size())) {
            var next = Collections.min(clusters, Comparator.comparingLong(one -> one.nanos));
            var turn = next.cycle.get(next.taken++ % next.cycle.size());
            next.nanos += take(turn.getKey(), turn.getValue(), 0, newFigures());
        }
    }

    private void print(String title, Figures figures) {
        System.out.printf(
                "tls=%s, journalled=%s, separate JVMs=%s; %s; medians of the rounds (lowest–highest); ×: of the last"
                        + " column in the same round%n%n",
                tls, journalled, separateJvms, title);
        figures.print(System.out);
        System.out.println();
        goals().print(figures, System.out);
    }

    private GoalTable goals() {
        var java = new GoalTable.Sides(FSYNC, RELEASE);
        var port = new GoalTable.Sides(KAFKA_PORT_FSYNC, KAFKA_PORT_RELEASE).beside(KAFKA);
        var goals = new GoalTable()
                .atLeast(3.5, WRITE.row(RATE), java.beside(KAFKA))
                .atLeast(tls ? 1.0 : 1.1, WRITE.row(RATE), java.beside(KAFKA_TUNED))
                .atLeast(3.5, KEYED.row(RATE), java.beside(KAFKA))
                .show(KEYED.row(RATE), java.beside(KAFKA_TUNED))
                .atLeast(1.0, WRITE.row(RATE), port)
                .atLeast(1.0, KEYED.row(RATE), port)
                .show(READ.row(RATE), java.beside(KAFKA))
                .show(READ.row(RATE), java.beside(KAFKA_TUNED))
                .atLeast(1.0, READ.row(RATE), java.beside(RELEASE));
        for (var load : loads) {
            switch (load.kind()) {
                case RECEIPT ->
                    goals.atMost(0.4, load.row(ComparedTurns.MEDIAN), java.beside(KAFKA))
                            .atMost(0.6, load.row(ComparedTurns.TAIL), java.beside(KAFKA));
                case COST -> goals.atMost(1.2, load.row(NodeCosts.CPU), java.beside(RELEASE));
                case FULL_SPEED, READING -> {}
            }
        }
        return goals;
    }
}
