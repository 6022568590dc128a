package io.weirlog.bench.load;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.JournalledDisk;
import io.weirlog.record.Compression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures clusters of real processes under load, Weirlog and Kafka by turns: medians of several rounds.
@Command(
        name = "bench/load",
        description = "Measure throughput, latency, transactions, failover and idle nodes, beside Kafka.")
public final class Load extends Benchmark {

    private enum Case {
        THROUGHPUT,
        LATENCY,
        TRANSACTIONS,
        FAILOVER,
        IDLE
    }

    @Option(names = "--nodes", defaultValue = "1", description = "Nodes, and replicas of each partition; default 1.")
    private int nodes;

    @Option(
            names = "--only",
            split = ",",
            defaultValue = "weirlog fsync,weirlog page-cache,kafka tuned,kafka",
            description = "Default: ${DEFAULT-VALUE}.",
            paramLabel = "CONTENDER")
    private List<String> only = List.of();

    @Option(
            names = "--case",
            split = ",",
            defaultValue = "THROUGHPUT,LATENCY",
            description = "Of ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}. Failover needs 3 nodes.",
            paramLabel = "CASE")
    private Set<Case> cases = EnumSet.noneOf(Case.class);

    @Option(names = "--rounds", defaultValue = "11", description = "Default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--starts", defaultValue = "1", description = "How often new clusters run all rounds; default 1.")
    private int starts;

    @Option(
            names = "--keys",
            split = ",",
            defaultValue = "0",
            description = "Numbers of distinct keys for throughput and latency; default 0, for none.")
    private List<Integer> keyCounts = List.of();

    @Option(names = "--record-bytes", split = ",", defaultValue = "100,1024", description = "Sizes of record values.")
    private List<Integer> recordBytes = List.of();

    @Option(names = "--mebibytes", defaultValue = "256", description = "How much is moved in a round, of each size.")
    private int mebibytes;

    @Option(names = "--warm-up-seconds", defaultValue = "60", description = "For each node of a cluster; default 60.")
    private int warmUpSeconds;

    @Option(names = "--acks", defaultValue = "all", description = "none, leader or all; default ${DEFAULT-VALUE}.")
    private String acks = "all";

    @Option(
            names = "--idempotent",
            negatable = true,
            defaultValue = "true",
            fallbackValue = "true",
            description = "Whether producers of both number their records, which takes --acks all at Kafka's; default"
                    + " ${DEFAULT-VALUE}.")
    private boolean idempotent = true;

    @Option(names = "--compression", defaultValue = "none", description = "none, gzip, snappy, lz4 or zstd.")
    private String compression = "none";

    @Option(names = "--partitions", defaultValue = "6", description = "Default ${DEFAULT-VALUE}.")
    private int partitions;

    @Option(names = "--throughput-partitions", description = "Replaces --partitions for throughput.")
    private Optional<Integer> throughputPartitions = Optional.empty();

    @Option(names = "--rate", split = ",", defaultValue = "1000,5000", description = "Records per second for latency.")
    private List<Integer> rates = List.of();

    @Option(names = "--latency-seconds", defaultValue = "5", description = "How long latency is measured.")
    private int latencySeconds;

    @Option(
            names = "--transaction-seconds",
            defaultValue = "1",
            description = "How long each kind of transaction is measured.")
    private int transactionSeconds;

    @Option(names = "--failovers", defaultValue = "5", description = "Kills of a leader, and pauses of one.")
    private int failovers;

    @Option(names = "--idle-replicas", defaultValue = "3000", description = "Of each node.")
    private int idleReplicas;

    @Option(names = "--idle-seconds", defaultValue = "20", description = "To settle, and then to be watched.")
    private int idleSeconds;

    @Option(names = "--directory", description = "Where the nodes' data go; default: a temporary folder.")
    private Optional<Path> directory = Optional.empty();

    @Option(names = "--journalled", description = "Put the data on a new ext4 with a journal; needs root.")
    private boolean journalled;

    public static void main(String[] arguments) {
        System.exit(new Load().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        if (journalled) {
            try (var disk = JournalledDisk.mount(directory)) {
                runIn(Optional.of(disk.path()));
            }
        } else {
            runIn(directory);
        }
    }

    private void runIn(Optional<Path> place) throws Exception {
        var all = Figures.comparedByRounds(only, only.getLast());
        for (var start = 1; start <= starts; start++) {
            all.addAll(startAndMeasure(place));
        }
        if (starts > 1) {
            System.out.printf("%nThe rounds of all %d starts:%n%n", starts);
            all.print(System.out);
        }
    }

    private Figures startAndMeasure(Optional<Path> place) throws Exception {
        var figures = Figures.comparedByRounds(only, only.getLast());
        var measured = new Cases(
                figures,
                nodes,
                partitions,
                acks,
                Compression.fromName(compression).orElseThrow(),
                idempotent);
        // These cases leave their topics behind, so contenders cannot share a cluster.
        var apart = cases.contains(Case.FAILOVER) || cases.contains(Case.IDLE);
        try (var contenders = apart ? Contenders.start(only, nodes, place) : new Contenders(nodes, place)) {
            contenders.select(only);
            if (!Collections.disjoint(cases, EnumSet.of(Case.THROUGHPUT, Case.LATENCY, Case.TRANSACTIONS))) {
                contenders.warmUp(measured, Duration.ofSeconds(warmUpSeconds), 0, cases.contains(Case.TRANSACTIONS));
                measure(contenders, measured);
            }
            if (cases.contains(Case.FAILOVER)) {
                contenders.each("failover", (name, contender) -> failover(name, contender, measured));
            }
            if (cases.contains(Case.IDLE)) {
                contenders.each("idle", (name, contender) -> idle(name, contender, figures));
            }
        }
        System.out.printf(
                "%d nodes, %d partitions, acks=%s, idempotent=%s, compression=%s; medians of %d rounds of %d MiB"
                        + " (lowest–highest); ×: of the last column in the same round, median (95 %% confidence)%n%n",
                nodes, partitions, acks, idempotent, compression, rounds, mebibytes);
        throughputPartitions.ifPresent(count -> System.out.printf("Throughput has %d partitions.%n%n", count));
        figures.print(System.out);
        return figures;
    }

    private void measure(Contenders contenders, Cases measured) throws Exception {
        if (cases.contains(Case.THROUGHPUT)) {
            var spread = measured.withPartitions(throughputPartitions.orElse(partitions));
            for (var bytes : recordBytes) {
                for (var keys : keyCounts) {
                    contenders.inRounds(
                            "throughput", rounds, (name, one) -> spread.throughput(name, one, bytes, keys, mebibytes));
                }
            }
        }
        if (cases.contains(Case.LATENCY)) {
            var duration = Duration.ofSeconds(latencySeconds);
            for (var rate : rates) {
                for (var keys : keyCounts) {
                    contenders.inRounds(
                            "latency",
                            rounds,
                            (name, one) -> measured.latency(name, one, recordBytes.getLast(), keys, rate, duration));
                }
            }
        }
        if (cases.contains(Case.TRANSACTIONS)) {
            measured.transactions(contenders, rounds, recordBytes, Duration.ofSeconds(transactionSeconds));
        }
    }

    private void failover(String name, Contender contender, Cases measured) throws Exception {
        var figures = measured.figures();
        var loss = new LeaderLoss(contender, measured.writingAtOnce());
        for (var run = 1; run <= failovers; run++) {
            var millis = loss.kill();
            System.err.printf("kill -9 of the leader: %.0f ms%n", millis);
            figures.add("longest time without an acknowledgement, leader killed, ms", name, millis);
        }
        for (var run = 1; run <= failovers; run++) {
            var millis = loss.pause();
            System.err.printf("SIGSTOP of the leader: %.0f ms%n", millis);
            figures.add("longest time without an acknowledgement, leader stopped, ms", name, millis);
        }
    }

    private void idle(String name, Contender contender, Figures figures) throws Exception {
        var seconds = Duration.ofSeconds(idleSeconds);
        var idle = IdleNodes.measure(contender, idleReplicas, seconds, seconds);
        var row = "idle with " + idleReplicas + " replicas, each node: ";
        figures.add(row + "% of a core", name, idle.cpuPercent());
        figures.add(row + "live heap MiB", name, idle.liveHeapMebibytes());
        figures.add(row + "resident MiB", name, idle.residentMebibytes());
    }
}
