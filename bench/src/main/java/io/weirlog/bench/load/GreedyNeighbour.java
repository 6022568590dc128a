package io.weirlog.bench.load;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.client.NewTopic;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures a client that writes little: alone, and beside one that writes as much as it can, with a quota and without.
@Command(
        name = "bench/quotas",
        description = "Measure what a well-behaved client notices of a greedy one, and how exactly a quota holds.")
public final class GreedyNeighbour extends Benchmark {
    private static final String MODEST = "modest";
    private static final int RECORD_BYTES = 1024;
    private static final int BATCH_BYTES = 128 * 1024;
    private static final int START_SECONDS_MAX = 60;
    private static final int BURST_SECONDS = 5;
    private static final double SLOWER_MAX = 1.5;
    private static final QuotaKey KEY = QuotaKey.BYTES_WRITTEN_PER_SECOND;
    private static final QuotaSubject GREEDY =
            new QuotaSubject(Optional.empty(), Optional.of(QuotaSubject.Part.named(GreedyClient.CLIENT_ID)));

    /// The unlimited case runs last, so that its remaining disk writes overlap the next round's warm-up.
    private enum Case {
        ALONE,
        LIMITED,
        UNLIMITED;

        String title() {
            return switch (this) {
                case ALONE -> "alone";
                case LIMITED -> "beside one with a quota";
                case UNLIMITED -> "beside one without";
            };
        }
    }

    @Option(names = "--nodes", defaultValue = "3", description = "Default ${DEFAULT-VALUE}.")
    private int nodeCount;

    @Option(names = "--rounds", defaultValue = "3", description = "Default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "60",
            description = "Measured of each round and case; default ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(names = "--warm-up", defaultValue = "15", description = "Seconds before that; default ${DEFAULT-VALUE}.")
    private int warmUpSeconds;

    @Option(names = "--rate", defaultValue = "500", description = "Records a second; default ${DEFAULT-VALUE}.")
    private int rate;

    @Option(
            names = "--quota",
            defaultValue = "5",
            description = "Of the greedy client, in MB a second on each broker; default ${DEFAULT-VALUE}.")
    private double quotaMegabytes;

    @Option(names = "--durability", defaultValue = "fsync", description = "Or page-cache; default ${DEFAULT-VALUE}.")
    private String durability = "";

    @Option(
            names = "--case",
            split = ",",
            defaultValue = "ALONE,LIMITED,UNLIMITED",
            description = "${COMPLETION-CANDIDATES}; default all.",
            paramLabel = "CASE")
    private List<Case> cases = List.of();

    public static void main(String[] arguments) {
        System.exit(new GreedyNeighbour().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        var figures = new Figures(cases.stream().map(Case::title).toList(), Case.ALONE.title());
        try (var folder = TemporaryDirectory.create();
                var cluster = new WeirlogContender(folder.path(), nodeCount, durability, "")) {
            cluster.createTopic(MODEST, 2 * nodeCount, nodeCount);
            for (var round = 1; round <= rounds; round++) {
                for (var each : cases) {
                    System.err.printf("round %d of %d: %s%n", round, rounds, each.title());
                    measure(each, cluster, folder.path(), figures);
                }
            }
        }
        System.out.printf(
                "%d records of 1 KiB a second, %d nodes, %s, a quota of %.1f MB/s on each; medians of %d rounds"
                        + " (lowest–highest, ×: of the client alone)%n%n",
                rate, nodeCount, durability, quotaMegabytes, rounds);
        figures.print(System.out);
        System.out.println();
        new Goals().atMost(SLOWER_MAX, "p99 ms", Case.LIMITED.title()).print(figures, System.out);
    }

    private void measure(Case each, WeirlogContender cluster, Path folder, Figures figures)
            throws IOException, InterruptedException {
        switch (each) {
            case ALONE -> add(each, write(cluster), figures);
            case LIMITED -> {
                var access = cluster.client().admin().access();
                access.alterQuota(GREEDY, Map.of(KEY, quotaMegabytes * 1e6), Set.of());
                var written = measureBesideGreedy(each, cluster, folder, figures);
                figures.add("greedy client, % of its quota", each.title(), 100 * written / quotaMegabytes);
                access.alterQuota(GREEDY, Map.of(), Set.of(KEY));
            }
            case UNLIMITED -> {
                var _ = measureBesideGreedy(each, cluster, folder, figures);
            }
        }
    }

    /// @return the greedy client's write rate, in MB/s per broker
    private double measureBesideGreedy(Case each, WeirlogContender cluster, Path folder, Figures figures)
            throws IOException, InterruptedException {
        // The topic is deleted afterwards, so that its data do not burden the next case.
        var topic = "greedy-" + System.nanoTime();
        var bounds = Map.of("retention.bytes", "256000000", "segment.bytes", "64000000", "durability", durability);
        cluster.client().admin().createTopic(new NewTopic(topic, 2 * nodeCount, nodeCount, bounds));
        var output = folder.resolve("greedy.out");
        var greedy = start(cluster.address(), topic, output);
        double written;
        try {
            greedy.awaitLine(GreedyClient.WRITTEN, START_SECONDS_MAX);
            // A quota lets a new client begin with a burst.
            TimeUnit.SECONDS.sleep(Math.min(warmUpSeconds, BURST_SECONDS));
            var before = Progress.last(output);
            add(each, write(cluster), figures);
            written = Progress.last(output).since(before) / nodeCount / 1e6;
        } finally {
            greedy.kill();
        }
        figures.add("greedy client, MB/s on each broker", each.title(), written);
        cluster.client().admin().deleteTopic(topic);
        return written;
    }

    /// @return latencies in microseconds
    private Histogram write(WeirlogContender cluster) {
        return new Workload(cluster, MODEST, RECORD_BYTES)
                .latency(
                        new Writing("all", Compression.NONE, Duration.ZERO, BATCH_BYTES, true),
                        rate,
                        Duration.ofSeconds(warmUpSeconds),
                        Duration.ofSeconds(seconds));
    }

    private static void add(Case each, Histogram micros, Figures figures) {
        figures.add("p50 ms", each.title(), micros.getValueAtPercentile(50) / 1e3);
        figures.add("p99 ms", each.title(), micros.getValueAtPercentile(99) / 1e3);
    }

    private static NodeProcess start(String address, String topic, Path output) throws IOException {
        var command = NodeProcess.java(List.of("-Xmx512m"), GreedyClient.class, address, topic);
        return NodeProcess.start(command, Map.of(), output);
    }

    /// The greedy client's last progress line.
    private record Progress(long nanos, long bytes) {
        static Progress last(Path output) throws IOException {
            return Files.readAllLines(output).stream()
                    .filter(line -> line.matches(GreedyClient.WRITTEN + "-?\\d+ \\d+"))
                    .map(line -> line.split(" ", -1))
                    .map(parts -> new Progress(Long.parseLong(parts[1]), Long.parseLong(parts[2])))
                    .reduce((_, later) -> later)
                    .orElseThrow();
        }

        /// Returns the rate in bytes per second.
        double since(Progress earlier) {
            return (bytes - earlier.bytes) / ((nanos - earlier.nanos) / 1e9);
        }
    }
}
