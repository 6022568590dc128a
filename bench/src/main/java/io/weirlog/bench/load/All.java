package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.Folders;
import io.weirlog.record.Compression;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures everything that Weirlog has a goal for, and prints each figure beside its goal.
@Command(
        name = "bench/all",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measure three nodes and one beside Kafka, and what size costs; tell which goals are met.")
public final class All implements Callable<Integer> {
    private static final String FSYNC = "weirlog fsync";
    private static final String PAGE_CACHE = "weirlog page-cache";
    /// Kafka's own clients with Weirlog's brokers.
    private static final String KAFKA_PORT = "kafka port page-cache";
    private static final List<String> CONTENDERS = List.of(FSYNC, PAGE_CACHE, KAFKA_PORT, Contenders.KAFKA);
    private static final int RECORD_BYTES = 1024;
    private static final int SMALL_RECORD_BYTES = 100;
    private static final int RATE = 1_000;
    private static final int PARTITIONS = 6;
    /// Over how many partitions the same load is spread.
    private static final int[] SIZES = {1, 5_000};

    private static final Goals GOALS = withGoalsOfKafkaPort(new Goals())
            .atMost(1, Cases.latencyRow(RECORD_BYTES, RATE) + "p50 ms", KAFKA_PORT)
            .atMost(1, Cases.latencyRow(RECORD_BYTES, RATE) + "p99 ms", KAFKA_PORT)
            .atLeast(1.3, "produce 100 B, records/s", KAFKA_PORT)
            .atMost(0.5, Cases.latencyRow(RECORD_BYTES, RATE) + "p50 ms", PAGE_CACHE)
            .atMost(1, Cases.latencyRow(RECORD_BYTES, RATE) + "p50 ms", FSYNC)
            .atMost(0.5, Cases.latencyRow(RECORD_BYTES, RATE) + "p99 ms", PAGE_CACHE)
            .atMost(1, Cases.latencyRow(RECORD_BYTES, RATE) + "p99 ms", FSYNC)
            .atLeast(2, "produce 100 B, records/s", PAGE_CACHE)
            .atLeast(1.5, "produce 100 B, records/s", FSYNC)
            .atLeast(2, "produce 1024 B, records/s", PAGE_CACHE)
            .atLeast(1.5, "produce 1024 B, records/s", FSYNC)
            .atMost(0.6, "produce 1024 B, CPU s/million, client", PAGE_CACHE)
            .atMost(0.6, "produce 1024 B, CPU s/million, client", FSYNC)
            .atMost(0.5, "produce 1024 B, client allocates B/record", PAGE_CACHE)
            .atLeast(1.5, Cases.transactionsRow(RECORD_BYTES, Duration.ofMillis(100)) + "records/s", PAGE_CACHE)
            .atLeast(1.5, Cases.transactionsRow(RECORD_BYTES, Duration.ofSeconds(1)) + "records/s", PAGE_CACHE)
            .atMost(0.5, Cases.commitRow(PARTITIONS) + "p50 ms", PAGE_CACHE);

    private static final Goals GOALS_OF_ONE =
            withGoalsOfKafkaPort(new Goals()).atMost(1.3, "consume 1024 B, CPU s/million, all nodes", PAGE_CACHE);

    @Option(names = "--quick", description = "One short round: says whether all works, and little about speed.")
    private boolean quick;

    @Option(names = "--rounds", description = "Each on fresh clusters; default 3.")
    private Optional<Integer> rounds = Optional.empty();

    /// How much is done for each figure.
    ///
    /// @param transactions how long each kind of them is measured
    private record Effort(int rounds, Cases.Amount amount, Duration warmUp, Duration measured, Duration transactions) {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new All()).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        var effort = quick
                ? new Effort(
                        rounds.orElse(1),
                        new Cases.Amount(32, 64, 1),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(8),
                        Duration.ofSeconds(2))
                : new Effort(
                        rounds.orElse(3),
                        new Cases.Amount(256, 512, 3),
                        Duration.ofSeconds(20),
                        Duration.ofSeconds(15),
                        Duration.ofSeconds(4));
        var three = new Figures(CONTENDERS, Contenders.KAFKA);
        var one = new Figures(CONTENDERS, Contenders.KAFKA);
        for (var round = 1; round <= effort.rounds(); round++) {
            for (var name : CONTENDERS) {
                System.err.printf("round %d of %d: %s%n", round, effort.rounds(), name);
                measure(name, cases(three, 3), effort, true);
                measure(name, cases(one, 1), effort, false);
            }
        }
        print("Three nodes, three replicas, acks=all", three, GOALS);
        print("One node", one, GOALS_OF_ONE);
        size(effort);
        return CommandLine.ExitCode.OK;
    }

    private static Goals withGoalsOfKafkaPort(Goals goals) {
        return goals.atLeast(1.3, "produce 1024 B, records/s", KAFKA_PORT)
                .atLeast(1.2, "consume 1024 B, records/s", KAFKA_PORT)
                .atMost(1, "consume 1024 B, CPU s/million, all nodes", KAFKA_PORT);
    }

    private static Cases cases(Figures figures, int nodes) {
        return new Cases(figures, nodes, PARTITIONS, "all", Compression.NONE, true);
    }

    /// @param everything or only the throughput of the larger records
    private static void measure(String name, Cases cases, Effort effort, boolean everything) throws Exception {
        var folder = Contenders.folder(Optional.empty());
        try (var contender = Contenders.start(name, folder, cases.nodes())) {
            // The larger records last: what is measured after them finds a warm cluster.
            for (var bytes : everything ? List.of(SMALL_RECORD_BYTES, RECORD_BYTES) : List.of(RECORD_BYTES)) {
                cases.throughput(name, contender, bytes, effort.amount());
            }
            if (everything) {
                cases.latency(name, contender, RECORD_BYTES, RATE, effort.warmUp(), effort.measured());
                cases.transactions(name, contender, RECORD_BYTES, effort.transactions());
            }
        } finally {
            Folders.delete(folder);
        }
    }

    private static void print(String title, Figures figures, Goals goals) {
        System.out.printf("%n## %s%n%nMedians (lowest–highest), ×: of Kafka's.%n%n", title);
        figures.print(System.out);
        System.out.println();
        goals.print(figures, System.out);
    }

    /// The same load over few partitions and over many.
    private static void size(Effort effort) throws Exception {
        System.out.printf(
                "%n## What size costs%n%n| partitions | records/s | CPU s/million, client and node |%n|---|---|---|%n");
        for (var partitions : SIZES) {
            var folder = Contenders.folder(Optional.empty());
            try (var contender = Contenders.start(PAGE_CACHE, folder, 1)) {
                contender.createTopic("size", partitions, 1);
                var writing = cases(new Figures(List.of(), ""), 1).writing(Duration.ofMillis(5), 256 * 1024);
                var workload = new Workload(contender, "size", RECORD_BYTES);
                workload.produce(writing, ((long) effort.amount().warmUpMebibytes() << 20) / RECORD_BYTES);
                var measured = workload.produce(writing, ((long) effort.amount().mebibytes() << 20) / RECORD_BYTES);
                System.out.printf(
                        Locale.ROOT,
                        "| %,d | %,.0f | %.2f |%n",
                        partitions,
                        measured.recordsPerSecond(),
                        measured.clientCpuSecondsPerMillion() + measured.nodesCpuSecondsPerMillion());
            } finally {
                Folders.delete(folder);
            }
        }
    }
}
