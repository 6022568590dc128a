package io.weirlog.bench.load;

import static io.weirlog.bench.load.EverydayCases.row;

import com.sun.management.UnixOperatingSystemMXBean;
import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.JournalledDisk;
import io.weirlog.bench.cluster.Release;
import io.weirlog.bench.everyday.EverydayLoad;
import io.weirlog.bench.everyday.Traffic;
import io.weirlog.record.Compression;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures the price of durability under the loads of real clusters, and compares it with its goals.
@Command(
        name = "bench/everyday",
        description = "Measure many clients with small requests, and large writes beside the disk's floor.")
public final class Everyday extends Benchmark {
    private static final int REPLICATED_NODES = 3;
    private static final int PARTITIONS = 6;

    private static final Map<EverydayLoad, Double> CPU_RATIOS_MAX = Map.of(
            EverydayLoad.LZ4, 1.1,
            EverydayLoad.WIDE, 1.2,
            EverydayLoad.COMMIT, 1.1,
            EverydayLoad.UNARY, 1.7,
            EverydayLoad.TAIL, 0.85,
            EverydayLoad.STREAM, 1.0,
            EverydayLoad.FETCH, 1.4);
    /// These goals and the next are those of one node.
    private static final Map<EverydayLoad, Double> KIBIBYTES_MAX =
            Map.of(EverydayLoad.WIDE, 8.0, EverydayLoad.LZ4, 14.0, EverydayLoad.ZSTD, 14.0);

    private static final Map<EverydayLoad, Double> WAKE_UPS_MAX =
            Map.of(EverydayLoad.COMMIT, 6.0, EverydayLoad.UNARY, 5.0);

    private enum Case {
        LOADS,
        LARGE,
        IDLE,
        LATENCY,
        SUSTAINED
    }

    @Option(
            names = "--case",
            split = ",",
            defaultValue = "LOADS,LATENCY,LARGE",
            description = "Of ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}.",
            paramLabel = "CASE")
    private Set<Case> cases = EnumSet.noneOf(Case.class);

    @Option(
            names = "--load",
            split = ",",
            defaultValue = "lz4,zstd,wide,tail,commit,unary,stream,fetch",
            description = "Of ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}.",
            paramLabel = "LOAD")
    private List<EverydayLoad> loads = List.of();

    @Option(
            names = "--nodes",
            split = ",",
            description = "The sizes of clusters; default: 1 for the loads, and 3 for the other cases.",
            paramLabel = "N")
    private List<Integer> nodeCounts = new ArrayList<>();

    @Option(
            names = "--only",
            split = ",",
            defaultValue = "weirlog fsync,kafka",
            description = "Contenders as in bench/load; default: ${DEFAULT-VALUE}.",
            paramLabel = "CONTENDER")
    private List<String> only = List.of();

    @Option(
            names = "--for",
            description = "Measure a case only with these of the contenders, separated by commas.",
            paramLabel = "CASE=CONTENDERS")
    private Map<Case, String> onlyFor = new EnumMap<>(Case.class);

    @Option(names = "--beside", split = ",", description = "Also print ratios to these.", paramLabel = "CONTENDER")
    private List<String> otherPeers = new ArrayList<>();

    @Option(
            names = "--release",
            description = "Also measure this deploy/target/weirlog of another version, with fsync.",
            paramLabel = "FOLDER")
    private Optional<Release> release = Optional.empty();

    @Option(names = "--tls", description = "Encrypt every connection.")
    private boolean tls;

    @Option(names = "--logins", description = "Give the nodes the bundle of cluster init, with TLS and logins.")
    private boolean logins;

    @Option(names = "--archive", description = "Archive Weirlog's topics in a folder.")
    private boolean archive;

    @Option(names = "--disks", defaultValue = "1", description = "Data directories of each node; default 1.")
    private int disks;

    @Option(
            names = "--connections",
            split = ",",
            defaultValue = "1",
            description = "Multiply the loads' clients by each of these factors, at the same rates; default 1.",
            paramLabel = "FACTOR")
    private List<Double> connections = List.of();

    @Option(names = "--rounds", defaultValue = "4", description = "Default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--starts", defaultValue = "1", description = "How often new clusters run all rounds; default 1.")
    private int starts;

    @Option(
            names = "--seconds",
            defaultValue = "1.5",
            description = "The length of a turn; default ${DEFAULT-VALUE}. LATENCY and IDLE round it up.")
    private double seconds;

    @Option(
            names = "--warm-up-seconds",
            defaultValue = "48",
            description = "For each cluster, before the loads and before the other cases; default ${DEFAULT-VALUE}.")
    private int warmUpSeconds;

    @Option(
            names = "--rest-percent",
            description = "End the warm-up of the other cases once the compilers have less of the nodes' CPU.")
    private double restPercent;

    @Option(names = "--idle-compilers", description = "After that warm-up, give the nodes' compilers only idle time.")
    private boolean idleCompilers;

    @Option(names = "--rate", defaultValue = "1000", description = "Records per second of LATENCY; default 1000.")
    private int rate;

    @Option(
            names = "--bulk-rate",
            split = ",",
            defaultValue = "0",
            description = "Measure LATENCY beside a writer of each of these MiB/s; default 0, for none.")
    private List<Integer> bulkRates = List.of();

    @Option(
            names = "--sync-millis",
            split = ",",
            defaultValue = "0",
            description = "Measure LATENCY with each of these times added to every sync; default 0.")
    private List<Integer> syncMillis = List.of();

    @Option(names = "--no-floor", description = "Do not measure the disk's floor.")
    private boolean noFloor;

    @Option(names = "--mebibytes", defaultValue = "128", description = "Of a turn of LARGE; default ${DEFAULT-VALUE}.")
    private int mebibytes;

    @Option(
            names = "--sustained-mebibytes",
            defaultValue = "4096",
            description = "Of a turn of SUSTAINED; default ${DEFAULT-VALUE}.")
    private int sustainedMebibytes;

    @Option(names = "--directory", description = "Where the nodes' data go; default: a temporary folder.")
    private Optional<Path> directory = Optional.empty();

    @Option(names = "--journalled", description = "Put the data on a new ext4 with a journal; needs root.")
    private boolean journalled;

    /// The rounds of all starts, by the number of nodes.
    private final SortedMap<Integer, Figures> measured = new TreeMap<>();

    public static void main(String[] arguments) {
        System.exit(new Everyday().execute(arguments));
    }

    SortedMap<Integer, Figures> measured() {
        return measured;
    }

    @Override
    protected void run() throws Exception {
        var named = new ArrayList<>(otherPeers);
        onlyFor.keySet().forEach(one -> named.addAll(names(one)));
        if (!names().containsAll(named)) {
            throw new IllegalArgumentException("--for and --beside take some of " + String.join(", ", names()));
        }
        requireFiles();
        if (journalled) {
            try (var disk = JournalledDisk.mount(directory)) {
                runIn(Optional.of(disk.path()));
            }
        } else {
            runIn(directory);
        }
    }

    /// The clients of all contenders are connected at the same time. Without this check a run would fail minutes later.
    private void requireFiles() {
        var limit =
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getMaxFileDescriptorCount();
        plan().forEach((nodes, chosen) -> {
            for (var load : chosen.contains(Case.LOADS) ? loads : List.<EverydayLoad>of()) {
                var files = names().size() * Traffic.openFiles(load, nodes, Collections.max(connections));
                if (files > limit) {
                    throw new IllegalArgumentException(
                            "%s needs about %d open files, but the limit is %d: raise it, or name fewer contenders"
                                    .formatted(load, files, limit));
                }
            }
        });
    }

    private void runIn(Optional<Path> place) throws Exception {
        for (var start = 1; start <= starts; start++) {
            for (var planned : plan().entrySet()) {
                int nodes = planned.getKey();
                var beganNanos = System.nanoTime();
                var figures = newFigures();
                // An interruption or a failure must not lose the rounds so far.
                var atExit = new Thread(() -> print("an unfinished start", nodes, figures));
                Runtime.getRuntime().addShutdownHook(atExit);
                startAndMeasure(nodes, planned.getValue(), place, figures);
                Runtime.getRuntime().removeShutdownHook(atExit);
                var took = Duration.ofNanos(System.nanoTime() - beganNanos);
                print("start " + start + ", which took " + took.toSeconds() + " s", nodes, figures);
                measured.computeIfAbsent(nodes, _ -> newFigures()).addAll(figures);
            }
        }
        if (starts > 1) {
            measured.forEach((nodes, figures) -> print("all " + starts + " starts", nodes, figures));
        }
    }

    /// Returns the cases for each number of nodes.
    private SortedMap<Integer, Set<Case>> plan() {
        var plan = new TreeMap<Integer, Set<Case>>();
        for (var one : cases) {
            var usual = List.of(one == Case.LOADS ? 1 : REPLICATED_NODES);
            for (var nodes : nodeCounts.isEmpty() ? usual : nodeCounts) {
                plan.computeIfAbsent(nodes, _ -> EnumSet.noneOf(Case.class)).add(one);
            }
        }
        return plan;
    }

    private List<String> names() {
        var names = new ArrayList<>(only);
        if (release.isPresent() && !only.contains(Contenders.RELEASE)) {
            names.add(Math.max(1, only.size() - 1), Contenders.RELEASE);
        }
        return names;
    }

    private List<String> names(Case one) {
        return onlyFor.containsKey(one) ? List.of(onlyFor.get(one).split(",", -1)) : names();
    }

    private Figures newFigures() {
        return Figures.comparedByRounds(names(), names().getLast());
    }

    private void startAndMeasure(int nodes, Set<Case> chosen, Optional<Path> place, Figures figures) throws Exception {
        var warmUp = Duration.ofSeconds(warmUpSeconds);
        var setup = new Clusters.Setup(tls, logins, archive, release, cluster -> {
            cluster.useDirectories(disks);
            if (Collections.max(syncMillis) > 0) {
                cluster.watchSyncs();
            }
        });
        try (var contenders = new Contenders(nodes, place, setup)) {
            contenders.select(names());
            if (chosen.contains(Case.LOADS)) {
                contenders.narrow(names(Case.LOADS));
                new EverydayCases(contenders, figures, rounds, Duration.ofMillis((long) (seconds * 1e3)))
                        .measure(loads, connections, warmUp);
                contenders.narrow(names());
            }
            var others = new Cases(figures, nodes, PARTITIONS, "all", Compression.NONE, true);
            if (!chosen.equals(Set.of(Case.LOADS))) {
                contenders.warmUp(others, warmUp.dividedBy(nodes), restPercent, false);
            }
            if (idleCompilers) {
                contenders.inTurn(0, (_, one) -> one.nodes().idleCompilers());
            }
            var turn = Duration.ofSeconds((long) Math.ceil(seconds));
            var floor = Optional.of(new DiskFloor(place, nodes)).filter(_ -> !noFloor);
            var large = new LargeWrites(contenders, others, floor, rounds);
            for (var one : chosen) {
                contenders.narrow(names(one));
                switch (one) {
                    case LOADS -> {} // They have their own warm-up, and came first.
                    case LARGE -> large.burst(mebibytes);
                    case IDLE -> IdleNodes.watchClusters(contenders, others, rounds, turn);
                    case LATENCY -> latency(contenders, others, turn);
                    case SUSTAINED -> large.sustained(sustainedMebibytes);
                }
            }
        }
    }

    private void latency(Contenders contenders, Cases others, Duration turn) throws Exception {
        for (int millis : syncMillis) {
            contenders.delaySyncs(Duration.ofMillis(millis));
            var condition = millis == 0 ? "" : "syncs +" + millis + " ms: ";
            for (int bulkRate : bulkRates) {
                contenders.inRounds(
                        "latency",
                        rounds,
                        (name, one) -> others.latencyBeside(condition, name, one, rate, bulkRate, turn));
            }
        }
        contenders.delaySyncs(Duration.ZERO);
    }

    private void print(String title, int nodes, Figures figures) {
        System.out.printf(
                "nodes=%d, tls=%s, logins=%s, archive=%s, disks=%d, journalled=%s; %s; medians of the rounds"
                        + " (lowest–highest); ×: of the last column in the same round%n%n",
                nodes, tls || logins, logins, archive, disks, journalled, title);
        figures.print(System.out);
        System.out.println();
        for (var peer : otherPeers) {
            System.out.printf("The same, ×: of %s%n%n", peer);
            figures.beside(peer).print(System.out);
            System.out.println();
        }
        if (figures.peer().startsWith(Contenders.KAFKA)) {
            goals(nodes).printMeasured(figures, System.out);
        }
    }

    private Goals goals(int nodes) {
        var goals = new Goals();
        var names = names().subList(0, names().size() - 1);
        for (double times : connections) {
            for (var load : loads) {
                for (var name : names) {
                    Optional.ofNullable(CPU_RATIOS_MAX.get(load))
                            .ifPresent(max -> goals.atMost(max, row(load, times, EverydayCases.CPU), name));
                    Optional.ofNullable(nodes == 1 ? KIBIBYTES_MAX.get(load) : null)
                            .ifPresent(max -> goals.staysWithin(max, row(load, times, EverydayCases.ALLOCATED), name));
                    Optional.ofNullable(nodes == 1 ? WAKE_UPS_MAX.get(load) : null)
                            .ifPresent(max -> goals.staysWithin(max, row(load, times, EverydayCases.WAKE_UPS), name));
                }
            }
        }
        if (nodes == REPLICATED_NODES) {
            for (var name : names) {
                goals.atMost(1.5, Cases.latencyRow(LargeWrites.RECORD_BYTES, rate) + "p50 ms", name);
                for (var writes : List.of(LargeWrites.BURST, LargeWrites.SUSTAINED)) {
                    goals.reaches(0.9, writes + LargeWrites.OF_FLOOR, name);
                }
            }
        }
        return goals;
    }
}
