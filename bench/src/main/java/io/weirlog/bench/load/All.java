package io.weirlog.bench.load;

import static io.weirlog.bench.load.Contenders.FSYNC;
import static io.weirlog.bench.load.Contenders.KAFKA;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT_FSYNC;
import static io.weirlog.bench.load.Contenders.KAFKA_SYNC;
import static io.weirlog.bench.load.Contenders.KAFKA_TLS;
import static io.weirlog.bench.load.Contenders.PAGE_CACHE;
import static io.weirlog.bench.load.Contenders.TLS;
import static io.weirlog.bench.load.Contenders.TLS_FSYNC;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.JournalledDisk;
import io.weirlog.record.Compression;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures the main figures beside Kafka, and compares them with their goals where they have any.
@Command(
        name = "bench/all",
        description = "Measure Weirlog beside Kafka as it is really run, and print which goals are met.")
public final class All extends Benchmark {
    private static final int NODES = 3;
    private static final int RECORD_BYTES = 1024;
    private static final int SMALL_RECORD_BYTES = 100;
    /// Runs with small records divide their volume by this number, because they take longer per byte.
    private static final int SMALL_RECORDS_PART = 4;

    private static final int RATE = 1_000;
    /// This rate does not saturate two processors.
    private static final int LOW_RATE = 200;

    private static final List<Integer> CURVE_RATES = List.of(LOW_RATE, RATE, 5_000, 25_000);
    private static final int FEW_PARTITIONS = 6;
    private static final int MANY_PARTITIONS = 100;
    /// Each kind of transaction is measured for this long in a round.
    private static final Duration TRANSACTIONS = Duration.ofSeconds(1);

    private static final int WARM_UP_SECONDS = 60;
    /// Clusters that serve one case get a shorter warm-up, so that the case ends within ten minutes.
    private static final int SHORT_WARM_UP_SECONDS = 35;

    private static final String PRODUCE_RATE = "produce 1024 B, records/s";
    private static final String CONSUME_RATE = "consume 1024 B, records/s";
    private static final String CONSUME_CPU = "consume 1024 B, CPU s/million, all nodes";

    private static final List<String> OWN_CLIENTS = List.of(FSYNC, PAGE_CACHE, KAFKA);
    /// Kafka is in the middle, so that it runs right next to the contenders with the same durability.
    private static final List<String> BOTH_CLIENTS = List.of(FSYNC, PAGE_CACHE, KAFKA, KAFKA_PORT, KAFKA_PORT_FSYNC);

    /// The cases run in this order, in which none needs a cluster that an earlier one has stopped.
    private enum Case {
        THROUGHPUT,
        LATENCY,
        CURVE,
        TRANSACTIONS,
        TLS,
        COLD,
        PARTITIONS,
        SINGLE,
        SIZES
    }

    @Option(
            names = "--case",
            split = ",",
            description = "Of ${COMPLETION-CANDIDATES}; default all.",
            paramLabel = "CASE")
    private Set<Case> chosen = EnumSet.allOf(Case.class);

    @Option(names = "--quick", description = "One short round: says whether all works, and little about speed.")
    private boolean quick;

    @Option(names = "--rounds", description = "Default 6, the fewest that give an interval.")
    private Optional<Integer> rounds = Optional.empty();

    @Option(names = "--plot", description = "Write the case CURVE to this SVG file.", paramLabel = "FILE")
    private Optional<Path> plot = Optional.empty();

    public static void main(String[] arguments) {
        System.exit(new All().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        System.out.println("Medians (lowest–highest), ×: of the peer's in the same round (95 % confidence).");
        try (var contenders = new Contenders(NODES, Optional.empty())) {
            for (var one : EnumSet.copyOf(chosen)) {
                if (one.compareTo(Case.PARTITIONS) >= 0) {
                    contenders.select(List.of()); // The remaining cases have clusters of their own.
                }
                switch (one) {
                    case THROUGHPUT -> throughput(contenders);
                    case LATENCY -> latency(contenders);
                    case CURVE -> curve(contenders);
                    case TRANSACTIONS -> transactions(contenders);
                    case TLS -> tls(contenders);
                    case COLD -> cold(contenders);
                    case PARTITIONS -> manyPartitions();
                    case SINGLE -> singleNode();
                    case SIZES -> SizeCost.print(rounds(), warmUp(SHORT_WARM_UP_SECONDS), System.out);
                }
            }
        }
    }

    private void throughput(Contenders contenders) throws Exception {
        var cases = preparePlain(contenders, BOTH_CLIENTS);
        measureRates(contenders, cases, SMALL_RECORD_BYTES, RECORD_BYTES);
        print("Three nodes: throughput", cases.figures());
        new Goals().atMost(1.65, CONSUME_CPU, FSYNC).print(cases.figures(), System.out);
    }

    private void latency(Contenders contenders) throws Exception {
        var cases = preparePlain(contenders, BOTH_CLIENTS);
        measureLatency(contenders, cases, rounds(), List.of(RATE));
        print("Three nodes: latency", cases.figures());
        new Goals().atMost(1.5, latencyRow(RATE, "p50"), FSYNC).print(cases.figures(), System.out);
    }

    private void curve(Contenders contenders) throws Exception {
        var cases = preparePlain(contenders, OWN_CLIENTS);
        measureLatency(contenders, cases, Math.ceilDiv(rounds(), 2), CURVE_RATES);
        print("Three nodes: latency against load", cases.figures());
        if (plot.isPresent()) {
            Files.writeString(
                    plot.get(), new LatencyPlot(cases.figures(), OWN_CLIENTS, RECORD_BYTES, CURVE_RATES).svg());
        }
    }

    private void transactions(Contenders contenders) throws Exception {
        var cases = preparePlain(contenders, OWN_CLIENTS);
        cases.transactions(contenders, rounds(), List.of(SMALL_RECORD_BYTES, RECORD_BYTES), TRANSACTIONS);
        print("Three nodes: transactions", cases.figures());
    }

    private void tls(Contenders contenders) throws Exception {
        var cases = prepare(contenders, List.of(PAGE_CACHE, TLS, KAFKA_TLS, TLS_FSYNC), KAFKA_TLS, NODES);
        contenders.warmUp(cases, warmUp(SHORT_WARM_UP_SECONDS), false);
        measureRates(contenders, cases, RECORD_BYTES);
        measureLatency(contenders, cases, rounds(), List.of(LOW_RATE));
        print("Three nodes: TLS", cases.figures());
        new Goals()
                .atLeast(1.5, PRODUCE_RATE, TLS)
                .atLeast(1.3, CONSUME_RATE, TLS)
                .print(cases.figures(), System.out);
        var besidePlain = cases.figures().beside(PAGE_CACHE);
        print("The same beside plain text", besidePlain);
        new Goals().atLeast(0.7, PRODUCE_RATE, TLS).print(besidePlain, System.out);
    }

    /// Compares the first 30 s of a new cluster with the warm one, which has its turn right afterwards.
    private void cold(Contenders contenders) throws Exception {
        var cases = preparePlain(contenders, List.of(FSYNC));
        var figures = Figures.comparedByRounds(List.of("cold", "warm"), "warm");
        var first = Duration.ofSeconds(quick ? 2 : 30);
        contenders.inRounds("cold start", rounds(), (name, warm) -> {
            try (var cold = Contenders.start(List.of(name), NODES, Optional.empty())) {
                figures.add(
                        PRODUCE_RATE, "cold", cases.sustainedRate(cold.get(name), RECORD_BYTES, mebibytes(), first));
            }
            figures.add(PRODUCE_RATE, "warm", cases.sustainedRate(warm, RECORD_BYTES, mebibytes(), first.dividedBy(5)));
        });
        print("Three nodes: the first 30 s", figures);
        new Goals().atLeast(0.7, PRODUCE_RATE, "cold").print(figures, System.out);
    }

    private void manyPartitions() throws Exception {
        try (var disk = JournalledDisk.mount(Optional.empty());
                var contenders = new Contenders(NODES, Optional.of(disk.path()))) {
            var few = prepare(contenders, List.of(KAFKA, FSYNC, KAFKA_SYNC), KAFKA, NODES);
            contenders.warmUp(few, warmUp(SHORT_WARM_UP_SECONDS), false);
            var figures = few.figures();
            var cases = new Cases(figures, NODES, MANY_PARTITIONS, "all", Compression.NONE, true);
            contenders.inRounds(
                    "throughput", rounds(), (name, one) -> cases.throughput(name, one, RECORD_BYTES, mebibytes() / 2));
            // The high rate is compared with Kafka's defaults, and the low rate with a Kafka that syncs.
            contenders.select(List.of(FSYNC, KAFKA));
            measureLatency(contenders, cases, rounds(), List.of(RATE));
            contenders.select(List.of(FSYNC, KAFKA_SYNC));
            measureLatency(contenders, cases, rounds(), List.of(LOW_RATE));
            print("Three nodes: 100 partitions on journalled ext4", figures);
            new Goals()
                    .atLeast(1.3, CONSUME_RATE, FSYNC)
                    .atMost(4.9, CONSUME_CPU, FSYNC)
                    .atMost(0.7, latencyRow(RATE, "p50"), FSYNC)
                    .atMost(0.5, "produce 1024 B, client allocates B/record", FSYNC)
                    .print(figures, System.out);
            new Goals()
                    .atLeast(2, PRODUCE_RATE, FSYNC)
                    .atMost(0.5, latencyRow(LOW_RATE, "p50"), FSYNC)
                    .atMost(0.5, latencyRow(LOW_RATE, "p99"), FSYNC)
                    .print(figures.beside(KAFKA_SYNC), System.out);
        }
    }

    private void singleNode() throws Exception {
        try (var contenders = new Contenders(1, Optional.empty())) {
            var cases = prepare(contenders, BOTH_CLIENTS, KAFKA, 1);
            contenders.warmUp(cases, warmUp(WARM_UP_SECONDS), false);
            measureRates(contenders, cases, SMALL_RECORD_BYTES, RECORD_BYTES);
            measureLatency(contenders, cases, rounds(), List.of(RATE));
            print("One node", cases.figures());
        }
    }

    private Cases preparePlain(Contenders contenders, List<String> names) throws Exception {
        var cases = prepare(contenders, names, KAFKA, NODES);
        var seconds = chosen.equals(Set.of(Case.THROUGHPUT)) ? SHORT_WARM_UP_SECONDS : WARM_UP_SECONDS;
        contenders.warmUp(cases, warmUp(seconds), chosen.contains(Case.TRANSACTIONS));
        return cases;
    }

    private static Cases prepare(Contenders contenders, List<String> names, String peer, int nodes) throws Exception {
        contenders.select(names);
        return new Cases(Figures.comparedByRounds(names, peer), nodes, FEW_PARTITIONS, "all", Compression.NONE, true);
    }

    private void measureRates(Contenders contenders, Cases cases, int... recordBytes) throws Exception {
        for (var bytes : recordBytes) {
            var mebibytes = bytes == SMALL_RECORD_BYTES ? mebibytes() / SMALL_RECORDS_PART : mebibytes();
            contenders.inRounds("throughput", rounds(), (name, one) -> cases.throughput(name, one, bytes, mebibytes));
        }
    }

    private void measureLatency(Contenders contenders, Cases cases, int count, List<Integer> rates) throws Exception {
        var duration = Duration.ofSeconds(quick ? 1 : 3);
        for (var rate : rates) {
            contenders.inRounds(
                    "latency", count, (name, one) -> cases.latency(name, one, RECORD_BYTES, rate, duration));
        }
    }

    private int rounds() {
        return rounds.orElse(quick ? 1 : 6);
    }

    private int mebibytes() {
        return quick ? 32 : 256;
    }

    private Duration warmUp(int secondsEachNode) {
        return Duration.ofSeconds(quick ? 0 : secondsEachNode);
    }

    private static String latencyRow(int rate, String percentile) {
        return Cases.latencyRow(RECORD_BYTES, rate) + percentile + " ms";
    }

    private static void print(String title, Figures figures) {
        System.out.printf("%n## %s%n%n", title);
        figures.print(System.out);
        System.out.println();
    }
}
