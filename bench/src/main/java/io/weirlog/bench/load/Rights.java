package io.weirlog.bench.load;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.record.Compression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures the cost of authorization with two clusters that differ only in `auth.mode` and take turns. They are
/// restarted several times, because JIT differences between JVMs affect the rate more than authorization does.
@Command(
        name = "bench/rights",
        description = "Measure throughput with auth.mode=on beside off, with 10,000 rules in both.")
public final class Rights extends Benchmark {
    private static final int BATCH_BYTES = 256 * 1024;
    private static final int SMALLEST_BATCH_BYTES = 256;
    /// Two such records do not fit into the smallest batch.
    private static final int SINGLE_RECORD_BYTES = 100;

    private static final int WARM_UP_ROUNDS = 5;
    /// The turns per cluster, load and round. Short turns see similar conditions, although the machine's speed
    /// changes within seconds.
    private static final int TURNS = 4;

    private static final double LEAST = 0.97;
    private static final String PRODUCE = "produce";
    private static final String CONSUME = "consume";
    private static final String PRODUCE_EACH = "produce, a request for each record of 100 B";
    private static final String RATE = ", records/s";

    @Option(names = "--starts", defaultValue = "6", description = "Of both clusters; default ${DEFAULT-VALUE}.")
    private int starts;

    @Option(names = "--rounds", defaultValue = "12", description = "After each start; default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--nodes", defaultValue = "1", description = "Nodes, and replicas of each partition; default 1.")
    private int nodes;

    @Option(names = "--partitions", defaultValue = "6", description = "Default ${DEFAULT-VALUE}.")
    private int partitions;

    @Option(names = "--record-bytes", defaultValue = "100", description = "Default ${DEFAULT-VALUE}.")
    private int recordBytes;

    @Option(names = "--records", defaultValue = "2000000", description = "In a round; default ${DEFAULT-VALUE}.")
    private long records;

    @Option(
            names = "--single-records",
            defaultValue = "10000",
            description = "In a round, each in a request of its own; default ${DEFAULT-VALUE}.")
    private long singleRecords;

    @Option(names = "--directory", description = "Where the nodes' data go; default: a temporary folder.")
    private Optional<Path> directory = Optional.empty();

    public static void main(String[] arguments) {
        System.exit(new Rights().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        var names = List.of(Contenders.AUTH_OFF, Contenders.AUTH_ON);
        var figures = Figures.comparedByRounds(names, Contenders.AUTH_OFF);
        for (var start = 1; start <= starts; start++) {
            startAndMeasure(names, figures);
        }
        System.out.printf(
                "%d B, %d nodes, %d partitions, page-cache; medians of %d rounds (lowest–highest); ×: of"
                        + " auth.mode=off in the same round, median (95 %% confidence)%n%n",
                recordBytes, nodes, partitions, starts * rounds);
        figures.print(System.out);
        System.out.println();
        new Goals()
                .atLeast(LEAST, PRODUCE + RATE, Contenders.AUTH_ON)
                .atLeast(LEAST, CONSUME + RATE, Contenders.AUTH_ON)
                .atLeast(LEAST, PRODUCE_EACH + RATE, Contenders.AUTH_ON)
                .print(figures, System.out);
    }

    private void startAndMeasure(List<String> names, Figures figures) throws Exception {
        try (var contenders = Contenders.start(names, nodes, directory)) {
            for (var warmUp = 1; warmUp <= WARM_UP_ROUNDS; warmUp++) {
                round(contenders, warmUp, "rights-warm-up-" + warmUp, new Figures(names, ""));
            }
            for (var round = 1; round <= rounds; round++) {
                System.err.printf("round %d of %d%n", round, rounds);
                round(contenders, round, "rights-" + round, figures);
            }
        }
    }

    private void round(Contenders contenders, int round, String topic, Figures figures) throws Exception {
        contenders.inTurn(round, (_, contender) -> contender.createTopic(topic, partitions, nodes));
        var full = new Writing("all", Compression.NONE, Duration.ofMillis(5), BATCH_BYTES, true);
        var single = new Writing("all", Compression.NONE, Duration.ZERO, SMALLEST_BATCH_BYTES, true);
        var loads = new LinkedHashMap<String, Function<Contender, Measured>>();
        loads.put(PRODUCE, one -> new Workload(one, topic, recordBytes).produce(full, records / TURNS));
        loads.put(CONSUME, one -> new Workload(one, topic, recordBytes).consume(records / 2));
        loads.put(
                PRODUCE_EACH,
                one -> new Workload(one, topic, SINGLE_RECORD_BYTES).produce(single, singleRecords / TURNS));
        for (var load : loads.entrySet()) {
            var sums = new HashMap<String, Measured>();
            for (var turn = 0; turn < TURNS; turn++) {
                contenders.inTurn(
                        round + turn,
                        (name, one) -> sums.merge(name, load.getValue().apply(one), Measured::plus));
            }
            sums.forEach((name, sum) -> add(figures, load.getKey(), name, sum));
        }
        contenders.inTurn(round, (_, contender) -> {
            contender.deleteTopic(topic);
            contender.nodes().awaitGone(topic);
        });
    }

    private static void add(Figures figures, String row, String name, Measured measured) {
        figures.add(row + RATE, name, measured.recordsPerSecond());
        figures.add(row + ", CPU µs/record, all nodes", name, measured.nodesCpuSecondsPerMillion());
    }
}
