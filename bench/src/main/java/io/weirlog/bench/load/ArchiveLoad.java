package io.weirlog.bench.load;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.TemporaryDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures the goals of the archive.
@Command(
        name = "bench/archive",
        description = "Measure the archive, beside Kafka with LocalTieredStorage.",
        showDefaultValues = true)
public final class ArchiveLoad extends Benchmark {
    private enum Case {
        APPEND,
        READ,
        FIRST,
        WIPED,
        START,
        RESTORE
    }

    @Option(names = "--case", split = ",", description = "The cases to run.")
    private List<Case> cases = List.of(Case.values());

    @Option(names = "--rounds", description = "Measurements of each figure.")
    private int rounds = 3;

    @Option(names = "--heap", description = "Of each node.")
    private String heap = "256m";

    @Option(names = "--append-mebibytes", description = "Of each turn of append.")
    private int appendMebibytes = 1024;

    @Option(names = "--read-mebibytes", description = "Of the topic of read; Weirlog's cache holds half.")
    private int readMebibytes = 2048;

    @Option(names = "--read-partitions", description = "Of that topic.")
    private int readPartitions = 64;

    @Option(names = "--delay-millis", description = "Of each request to the store in first.")
    private int delayMillis = 50;

    @Option(names = "--history-mebibytes", split = ",", description = "The histories of wiped, ascending.")
    private List<Integer> histories = List.of(1024, 10 * 1024);

    @Option(names = "--objects", description = "Uploaded for start.")
    private int objects = 5_000;

    @Option(names = "--restore-partitions", description = "Of the topic of restore.")
    private int restorePartitions = 1_000;

    @Option(names = "--directory", description = "For the nodes' data and the stores, instead of a temporary folder.")
    private Optional<Path> directory = Optional.empty();

    @Option(names = "--store-directory", description = "For the stores of append and read, apart from the nodes' disk.")
    private Optional<Path> storeDirectory = Optional.empty();

    @Option(names = "--only", split = ",", paramLabel = "CONTENDER", description = "The contenders of append.")
    private List<String> only = ArchiveRates.APPENDERS;

    public static void main(String[] arguments) {
        System.exit(new ArchiveLoad().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        if (!ArchiveRates.APPENDERS.containsAll(only)) {
            throw new IllegalArgumentException("--only takes some of " + String.join(", ", ArchiveRates.APPENDERS));
        }
        for (var each : cases) {
            System.out.printf(
                    "## %s: heap %s; medians (lowest–highest)%n%n", each.name().toLowerCase(Locale.ROOT), heap);
            try (var folder = TemporaryDirectory.in(directory)) {
                var times = new ArchiveTimes(folder.path(), heap, rounds);
                switch (each) {
                    case APPEND, READ -> {
                        try (var stores = TemporaryDirectory.in(storeDirectory.or(() -> directory))) {
                            besideKafka(each, folder.path(), stores.path());
                        }
                    }
                    case FIRST -> times.firstRecord(Duration.ofMillis(delayMillis));
                    case WIPED -> times.wipedReplica(histories);
                    case START -> times.start(objects);
                    case RESTORE -> times.restore(restorePartitions);
                }
            }
        }
    }

    private void besideKafka(Case measured, Path folder, Path stores) throws Exception {
        var store = Files.createDirectory(stores.resolve("weirlog"));
        var settings =
                Map.of("archive.url", store.toString(), "archive.cache.bytes", Math.ceilDiv(readMebibytes, 2) + "MiB");
        try (var weirlog = TieredCluster.ofWeirlog(folder.resolve("weirlog"), 1, heap, settings);
                var kafka = TieredCluster.ofKafka(folder.resolve("kafka"), stores.resolve("kafka"), heap)) {
            var rates = new ArchiveRates(weirlog, kafka, store, rounds);
            if (measured == Case.APPEND) {
                rates.append(only, appendMebibytes);
            } else {
                rates.read(readPartitions, readMebibytes);
            }
        }
    }

    static void print(Figures figures, Goals goals) {
        figures.print(System.out);
        System.out.println();
        goals.print(figures, System.out);
    }
}
