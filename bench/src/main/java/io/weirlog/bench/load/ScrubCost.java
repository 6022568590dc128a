package io.weirlog.bench.load;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.bench.load.Contender.Writing;
import io.weirlog.client.NewTopic;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures what the scrubber costs at its default rate.
///
/// One node has closed segments that take half of its `scrub.interval` to read, so its scrubber works and rests by
/// turns. A second node without a scrubber would share the disk with the first, and its JVM would differ by more than
/// the cost. A round counts only if the node's checkpoint shows that one turn lay between two passes, and the other
/// within a pass.
@Command(
        name = "bench/scrub",
        description = "Measure throughput while the scrubber reads at its default rate, beside that while it rests.")
public final class ScrubCost extends Benchmark {
    private static final String RESTING = "scrubber rests";
    private static final String READING = "scrubber reads";
    private static final String PRODUCE = "produce, records/s";
    private static final String CONSUME = "consume, records/s";
    private static final double LEAST = 0.97;

    private static final long INTERVAL_MILLIS = 6_000;
    /// The scrubber reads this much in three seconds at its default rate.
    private static final int OLD_BYTES = 12 << 20;
    private static final int OLD_SEGMENT_BYTES = 2 << 20;
    /// After this delay a scrub pass has listed its partitions, so it does not include the measurement's new topic.
    private static final long PASS_BEGUN_MILLIS = 50;
    private static final long PRODUCE_MILLIS = 1_200;
    private static final int STEP_BYTES = 32 << 20;
    private static final int PARTITIONS = 6;
    private static final Writing WRITING = new Writing("all", Compression.NONE, Duration.ofMillis(5), 256 * 1024, true);
    private static final Pattern FINISHED = Pattern.compile("version=0\nbegan=(\\d+)\ncompleted=(\\d+)\n");

    @Option(names = "--rounds", defaultValue = "22", description = "Of 6 s each; default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--warm-up-seconds", defaultValue = "25", description = "Default ${DEFAULT-VALUE}.")
    private int warmUpSeconds;

    @Option(names = "--record-bytes", defaultValue = "1024", description = "Default ${DEFAULT-VALUE}.")
    private int recordBytes;

    @Option(names = "--durability", defaultValue = "fsync", description = "Or page-cache; default ${DEFAULT-VALUE}.")
    private String durability = "fsync";

    @Option(names = "--directory", description = "Where the node's data go; default: a temporary folder.")
    private Optional<Path> directory = Optional.empty();

    private int turns;

    /// @param endMillis the end of the measurement, in epoch milliseconds
    private record Turn(Measured produced, Measured consumed, long endMillis) {
        void addTo(Figures figures, String name) {
            figures.add(PRODUCE, name, produced.recordsPerSecond());
            figures.add(CONSUME, name, consumed.recordsPerSecond());
        }
    }

    /// A finished pass, with times in epoch milliseconds.
    private record Pass(long beganMillis, long endMillis) {}

    public static void main(String[] arguments) {
        System.exit(new ScrubCost().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        var figures = Figures.comparedByRounds(List.of(RESTING, READING), RESTING);
        var settings = Map.of("scrub.interval", INTERVAL_MILLIS + "ms");
        int counted;
        try (var folder = TemporaryDirectory.in(directory);
                var node = new WeirlogContender(
                        WeirlogNodes.started(folder.path(), 1, settings, WeirlogNodes.Extras.NONE), durability)) {
            prepare(node);
            counted = measure(node, folder.path().resolve("node-1/partitions/scrub-checkpoint"), figures);
        }
        System.out.printf(
                "%d B, 1 node, %d partitions, %s; medians of the %d of %d rounds whose turns fitted (lowest–highest); ×: of"
                        + " the resting scrubber in the same round, median (95 %% confidence)%n%n",
                recordBytes, PARTITIONS, durability, counted, rounds);
        if (counted > 0) {
            figures.print(System.out);
            System.out.println();
            new Goals()
                    .atLeast(LEAST, PRODUCE, READING)
                    .atLeast(LEAST, CONSUME, READING)
                    .print(figures, System.out);
        }
    }

    private void prepare(WeirlogContender node) throws Exception {
        node.client()
                .admin()
                .createTopic(new NewTopic("old", 1, 1, Map.of("segment.bytes", Integer.toString(OLD_SEGMENT_BYTES))));
        new Workload(node, "old", recordBytes).produce(WRITING, OLD_BYTES / recordBytes);
        var endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
        while (System.nanoTime() - endNanos < 0) {
            var _ = turn(node);
        }
    }

    /// Returns the number of rounds that count.
    private int measure(Contender node, Path checkpoint, Figures figures) throws Exception {
        var counted = 0;
        var pass = awaitPass(checkpoint, System.currentTimeMillis());
        for (var round = 1; round <= rounds; round++) {
            var dueMillis = pass.beganMillis() + INTERVAL_MILLIS;
            var resting = turn(node);
            awaitMillis(dueMillis + PASS_BEGUN_MILLIS);
            var readingMillis = System.currentTimeMillis();
            var reading = turn(node);
            pass = awaitPass(checkpoint, pass.endMillis());
            var fits = resting.endMillis() <= pass.beganMillis()
                    && pass.beganMillis() <= readingMillis
                    && reading.endMillis() <= pass.endMillis();
            System.err.printf(
                    "round %d of %d: a pass of %d ms%s%n",
                    round, rounds, pass.endMillis() - pass.beganMillis(), fits ? "" : "; left out");
            if (fits) {
                resting.addTo(figures, RESTING);
                reading.addTo(figures, READING);
                counted++;
            }
        }
        return counted;
    }

    private Turn turn(Contender node) throws Exception {
        var topic = "scrub-" + ++turns;
        node.createTopic(topic, PARTITIONS, 1);
        var workload = new Workload(node, topic, recordBytes);
        long step = STEP_BYTES / recordBytes;
        var endMillis = System.currentTimeMillis() + PRODUCE_MILLIS;
        var produced = workload.produce(WRITING, step);
        var records = step;
        while (System.currentTimeMillis() < endMillis) {
            produced = produced.plus(workload.produce(WRITING, step));
            records += step;
        }
        var turn = new Turn(produced, workload.consume(records), System.currentTimeMillis());
        node.deleteTopic(topic);
        node.nodes().awaitGone(topic);
        return turn;
    }

    /// Waits until the latest pass has ended after this time.
    private static Pass awaitPass(Path checkpoint, long afterMillis) throws IOException {
        var deadlineMillis = System.currentTimeMillis() + 10 * INTERVAL_MILLIS;
        while (System.currentTimeMillis() < deadlineMillis) {
            var fields = FINISHED.matcher(Files.exists(checkpoint) ? Files.readString(checkpoint) : "");
            if (fields.matches() && Long.parseLong(fields.group(2)) > afterMillis) {
                return new Pass(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)));
            }
            awaitMillis(System.currentTimeMillis() + PASS_BEGUN_MILLIS);
        }
        throw new IllegalStateException("the scrubber finished no pass within a minute");
    }

    private static void awaitMillis(long dueMillis) {
        Workload.awaitNanos(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(dueMillis - System.currentTimeMillis()));
    }
}
