package io.weirlog.bench.load;

import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.Folders;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.record.Compression;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The same load on one node, spread over few partitions and over many, in turns.
final class SizeCost {
    private static final List<Integer> PARTITIONS = List.of(1, 100, 5_000);
    private static final int RECORD_BYTES = 1024;
    private static final int RECORDS = 128 * 1024;
    private static final double DEARER_MAX = 1.15;
    private static final String CPU = "CPU s/million, client and node";
    private static final Writing WRITING = new Writing("all", Compression.NONE, Duration.ofMillis(5), 256 * 1024, true);

    private SizeCost() {}

    static void print(int rounds, Duration warmUp, PrintStream out) throws Exception {
        var names = PARTITIONS.stream().map(SizeCost::name).toList();
        var figures = new Figures(names, names.getFirst());
        var folder = Contenders.folder(Optional.empty());
        try (var contender = Contenders.start(Contenders.PAGE_CACHE, folder, 1)) {
            new Cases(figures, 1, 1, "all", Compression.NONE, true).warmUp(contender, warmUp, false);
            for (var partitions : PARTITIONS) {
                contender.createTopic(name(partitions), partitions, 1);
            }
            for (var round = 0; round <= rounds; round++) {
                for (var name : names) {
                    var measured = new Workload(contender, name, RECORD_BYTES).produce(WRITING, RECORDS);
                    // The first round opens the files.
                    if (round > 0) {
                        figures.add("records/s", name, measured.recordsPerSecond());
                        figures.add(
                                CPU,
                                name,
                                measured.clientCpuSecondsPerMillion() + measured.nodesCpuSecondsPerMillion());
                    }
                }
            }
        } finally {
            Folders.delete(folder);
        }
        out.printf("%n## What size costs%n%nMedians (lowest–highest), ×: of one partition's.%n%n");
        figures.print(out);
        out.println();
        new Goals().atMost(DEARER_MAX, CPU, names.getLast()).print(figures, out);
    }

    private static String name(int partitions) {
        return "partitions-" + partitions;
    }
}
