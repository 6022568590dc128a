package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.record.Compression;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

/// The same load spread over few partitions and over many, in turns. Each size has a node of its own, so that
/// each pays for the upkeep of its own partitions only.
final class SizeCost {
    private static final List<Integer> PARTITIONS = List.of(1, 100, 5_000);
    private static final int RECORD_BYTES = 1024;
    private static final int RECORDS = 96 * 1024;
    private static final String CPU = "CPU s/million, client and node";
    private static final String CPU_IN_TURN = "the same, each record to the next partition";
    /// The producer fills one batch at a time, so batches must be small enough for each partition to get one.
    private static final Writing WRITING = new Writing("all", Compression.NONE, Duration.ofMillis(5), 16 * 1024, true);

    private SizeCost() {}

    static void print(int rounds, Duration warmUp, PrintStream out) throws Exception {
        var names = PARTITIONS.stream().map(SizeCost::name).toList();
        var figures = Figures.comparedByRounds(names, names.getFirst());
        try (var contenders = Contenders.startAlike(names, Contenders.PAGE_CACHE)) {
            contenders.each("warm-up", (name, contender) -> {
                new Cases(figures, 1, 1, "all", Compression.NONE, true).warmUp(contender, warmUp, false);
                var partitions = PARTITIONS.get(names.indexOf(name));
                contender.createTopic(name, partitions, 1);
                measure(contender, partitions, new Figures(names, "")); // Opens the files.
            });
            contenders.inRounds(
                    "sizes",
                    rounds,
                    (name, contender) -> measure(contender, PARTITIONS.get(names.indexOf(name)), figures));
        }
        out.printf("%n## What size costs%n%n");
        out.printf("Medians (lowest–highest), ×: of one partition's in the same round (95 %% confidence).%n%n");
        figures.print(out);
    }

    private static void measure(Contender contender, int partitions, Figures figures) {
        var name = name(partitions);
        var workload = new Workload(contender, name, RECORD_BYTES);
        var measured = workload.produce(WRITING, RECORDS);
        figures.add("records/s", name, measured.recordsPerSecond());
        figures.add(CPU, name, cpu(measured));
        figures.add(CPU_IN_TURN, name, cpu(workload.produceInTurn(WRITING, RECORDS / 4, partitions)));
    }

    private static double cpu(Measured measured) {
        return measured.clientCpuSecondsPerMillion() + measured.nodesCpuSecondsPerMillion();
    }

    private static String name(int partitions) {
        return "partitions-" + partitions;
    }
}
