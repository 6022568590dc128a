package io.weirlog.bench.load;

import static io.weirlog.bench.load.Contenders.FSYNC;
import static io.weirlog.bench.load.Contenders.KAFKA;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT;
import static io.weirlog.bench.load.Contenders.KAFKA_PORT_FSYNC;
import static io.weirlog.bench.load.Contenders.PAGE_CACHE;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.record.Compression;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures everything that Weirlog has a goal for, and prints each figure beside its goal.
@Command(
        name = "bench/all",
        description = "Measure three nodes and one beside Kafka, and what size costs; tell which goals are met.")
public final class All extends Benchmark {
    private static final int RECORD_BYTES = 1024;
    private static final int SMALL_RECORD_BYTES = 100;
    private static final int RATE = 1_000;
    private static final int PARTITIONS = 6;
    /// Small records take longer for the same bytes.
    private static final int SMALL_RECORDS_PART = 4;

    /// How long each kind of transaction is measured in a round.
    private static final Duration TRANSACTIONS = Duration.ofSeconds(1);

    private static final Goals GOALS = withGoalsOfKafkaPort(new Goals())
            .atMost(0.5, Cases.latencyRow(RECORD_BYTES, RATE) + "p50 ms", PAGE_CACHE)
            .atMost(1, Cases.latencyRow(RECORD_BYTES, RATE) + "p50 ms", FSYNC)
            .atMost(0.5, Cases.latencyRow(RECORD_BYTES, RATE) + "p99 ms", PAGE_CACHE)
            .atMost(1, Cases.latencyRow(RECORD_BYTES, RATE) + "p99 ms", FSYNC)
            .below(100, Cases.latencyRow(RECORD_BYTES, RATE) + Cases.CPU_EACH, PAGE_CACHE)
            .below(100, Cases.latencyRow(RECORD_BYTES, RATE) + Cases.CPU_EACH, FSYNC)
            .below(4, Cases.latencyRow(RECORD_BYTES, RATE) + Cases.SWITCHES_EACH, PAGE_CACHE)
            .below(4, Cases.latencyRow(RECORD_BYTES, RATE) + Cases.SWITCHES_EACH, FSYNC)
            .atLeast(2, "produce 100 B, records/s", PAGE_CACHE)
            .atLeast(1.5, "produce 100 B, records/s", FSYNC)
            .atLeast(2, "produce 1024 B, records/s", PAGE_CACHE)
            .atLeast(1.5, "produce 1024 B, records/s", FSYNC)
            .atMost(0.6, "produce 1024 B, CPU s/million, client", PAGE_CACHE)
            .atMost(0.6, "produce 1024 B, CPU s/million, client", FSYNC)
            .atMost(0.5, "produce 1024 B, client allocates B/record", PAGE_CACHE)
            .atLeast(1.5, Cases.transactionsRow(SMALL_RECORD_BYTES, Duration.ofMillis(100)) + "records/s", PAGE_CACHE)
            .atLeast(1.5, Cases.transactionsRow(SMALL_RECORD_BYTES, Duration.ofSeconds(1)) + "records/s", PAGE_CACHE)
            .atLeast(1.5, Cases.transactionsRow(RECORD_BYTES, Duration.ofMillis(100)) + "records/s", PAGE_CACHE)
            .atLeast(1.5, Cases.transactionsRow(RECORD_BYTES, Duration.ofSeconds(1)) + "records/s", PAGE_CACHE)
            .atMost(0.5, Cases.commitRow(PARTITIONS) + "p50 ms", PAGE_CACHE);

    private static final Goals GOALS_OF_ONE =
            withGoalsOfKafkaPort(new Goals()).atMost(1.3, "consume 1024 B, CPU s/million, all nodes", PAGE_CACHE);

    @Option(names = "--quick", description = "One short round: says whether all works, and little about speed.")
    private boolean quick;

    @Option(names = "--rounds", description = "Default 15.")
    private Optional<Integer> rounds = Optional.empty();

    /// How much is done for each figure.
    ///
    /// @param warmUp of each node: those of a cluster share the processors
    private record Effort(int rounds, int mebibytes, Duration warmUp, Duration latency) {
        /// These take longer.
        int latencyRounds() {
            return Math.ceilDiv(rounds, 2);
        }
    }

    public static void main(String[] arguments) {
        System.exit(new All().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        var effort = quick
                ? new Effort(rounds.orElse(1), 32, Duration.ZERO, Duration.ofSeconds(2))
                : new Effort(rounds.orElse(15), 256, Duration.ofSeconds(60), Duration.ofSeconds(3));
        print("Three nodes, three replicas, acks=all", measure(3, effort), GOALS);
        print("One node", measure(1, effort), GOALS_OF_ONE);
        SizeCost.print(effort.rounds(), effort.warmUp(), System.out);
    }

    private static Goals withGoalsOfKafkaPort(Goals goals) {
        return goals.atLeast(1.3, "produce 100 B, records/s", KAFKA_PORT)
                .atLeast(1.3, "produce 1024 B, records/s", KAFKA_PORT)
                .atLeast(1.2, "consume 1024 B, records/s", KAFKA_PORT)
                .atMost(1, "consume 1024 B, CPU s/million, all nodes", KAFKA_PORT)
                .atMost(1, Cases.latencyRow(RECORD_BYTES, RATE) + "p50 ms", KAFKA_PORT)
                .atMost(1, Cases.latencyRow(RECORD_BYTES, RATE) + "p99 ms", KAFKA_PORT);
    }

    private static Figures measure(int nodes, Effort effort) throws Exception {
        try (var contenders = Contenders.startTwoClusters(nodes)) {
            var figures = Figures.comparedByRounds(contenders.names(), KAFKA);
            var cases = new Cases(figures, nodes, PARTITIONS, "all", Compression.NONE, true);
            // Both clusters get the same time. Weirlog's two protocols share it; its two classes run the same code.
            var warmUp = effort.warmUp().multipliedBy(nodes);
            var shares = Map.of(KAFKA, warmUp, PAGE_CACHE, warmUp.dividedBy(2), KAFKA_PORT, warmUp.dividedBy(2));
            contenders.each(
                    "warm-up", (name, one) -> cases.warmUp(one, shares.getOrDefault(name, Duration.ZERO), nodes > 1));
            contenders.inRounds(
                    "small records",
                    effort.rounds(),
                    (name, one) ->
                            cases.throughput(name, one, SMALL_RECORD_BYTES, effort.mebibytes() / SMALL_RECORDS_PART));
            contenders.inRounds(
                    "large records",
                    effort.rounds(),
                    (name, one) -> cases.throughput(name, one, RECORD_BYTES, effort.mebibytes()));
            contenders.inRounds(
                    "latency",
                    effort.latencyRounds(),
                    (name, one) -> cases.latency(name, one, RECORD_BYTES, RATE, effort.latency()));
            if (nodes > 1) {
                measureTransactions(contenders, cases, effort);
            }
            return figures;
        }
    }

    private static void measureTransactions(Contenders contenders, Cases cases, Effort effort) throws Exception {
        for (var bytes : List.of(SMALL_RECORD_BYTES, RECORD_BYTES)) {
            for (var interval : Cases.COMMIT_INTERVALS) {
                contenders.inRounds(
                        "transactions",
                        effort.rounds(),
                        withOwnClients((name, one) -> cases.transactions(name, one, bytes, interval, TRANSACTIONS)));
            }
        }
        contenders.inRounds(
                "commits",
                effort.latencyRounds(),
                withOwnClients((name, one) -> cases.commits(name, one, RECORD_BYTES, TRANSACTIONS)));
    }

    /// Leaves out the Kafka port, which has no goal for transactions.
    private static Contenders.Step withOwnClients(Contenders.Step step) {
        return (name, contender) -> {
            if (!name.equals(KAFKA_PORT) && !name.equals(KAFKA_PORT_FSYNC)) {
                step.of(name, contender);
            }
        };
    }

    private static void print(String title, Figures figures, Goals goals) {
        System.out.printf("%n## %s%n%n", title);
        System.out.printf("Medians (lowest–highest), ×: of Kafka's in the same round (95 %% confidence).%n%n");
        figures.print(System.out);
        System.out.println();
        goals.print(figures, System.out);
    }
}
