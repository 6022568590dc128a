package io.weirlog.bench.load;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.MirrorMakerProcess;
import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures `weirlog mirror run` as a process between two clusters.
@Command(
        name = "bench/mirror",
        description = "Measure the copying of a cluster, beside MirrorMaker 2.",
        showDefaultValues = true)
public final class MirrorLoad extends Benchmark {
    static final String WEIRLOG = "weirlog mirror";
    static final String MIRROR_MAKER = "MirrorMaker 2";
    private static final long DEMOTION_SECONDS_MAX = 120;

    private enum Case {
        COPY,
        DISTANCE
    }

    @Option(names = "--case", split = ",", paramLabel = "CASE", description = "Of copy and distance.")
    private List<Case> cases = List.of(Case.values());

    @Option(names = "--alone", description = "Leave MirrorMaker out.")
    private boolean alone;

    @Option(names = "--rounds", description = "copy: six are the fewest that give a ratio its interval.")
    private int rounds = 6;

    @Option(names = "--warm-up-rounds", description = "copy: the rounds after the first copy that do not count.")
    private int warmUpRounds = 2;

    @Option(names = "--mebibytes", description = "copy: the backlog of one round and one size of records.")
    private int mebibytes = 96;

    @Option(names = "--topics", description = "distance: each topic has ten partitions.")
    private int topics = 100;

    @Option(names = "--nodes", description = "distance: the brokers of the source.")
    private int nodes = 3;

    @Option(names = "--rate", description = "distance: records of 1 KiB per second.")
    private int rate = 2_000;

    @Option(names = "--seconds", description = "distance: how long to watch after the first checkpoint.")
    private int seconds = 90;

    public static void main(String[] arguments) {
        System.exit(new MirrorLoad().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        if (cases.contains(Case.COPY) && !alone && !Files.isDirectory(MirrorMakerProcess.jars())) {
            throw new IOException("MirrorMaker is missing: run deploy/programs/fetch, or add --alone");
        }
        System.out.println("Medians (lowest–highest), ×: of the last column (95 % confidence).");
        for (var one : cases) {
            var names = one == Case.COPY && !alone ? List.of(WEIRLOG, MIRROR_MAKER) : List.of(WEIRLOG);
            var figures = Figures.comparedByRounds(names, names.getLast());
            try (var folder = TemporaryDirectory.create()) {
                switch (one) {
                    case COPY ->
                        new MirrorCopies(figures, folder.path(), mebibytes).measure(names, warmUpRounds, rounds);
                    case DISTANCE ->
                        new DistantMirror(figures, folder.path(), topics, rate)
                                .measure(nodes, Duration.ofSeconds(seconds));
                }
            }
            System.out.printf("%n## %s%n%n", one.name().toLowerCase(Locale.ROOT));
            figures.print(System.out);
        }
    }

    static void demote(WeirlogNodes target, Path folder) throws IOException, InterruptedException {
        var command = List.of("mirror", "demote", "--yes", "-b", target.addresses());
        WeirlogNodes.tool(command, "", folder.resolve("demote.out")).awaitEnd(DEMOTION_SECONDS_MAX);
    }

    /// @param skipped a regular expression
    static NodeProcess follow(WeirlogNodes source, WeirlogNodes target, String skipped, String javaOptions, Path folder)
            throws IOException {
        var command = List.of(
                "mirror",
                "run",
                "--from=" + source.addresses(),
                "--bootstrap-server=" + target.addresses(),
                "--skip-topic=" + skipped,
                "--metrics-port=0");
        return WeirlogNodes.tool(command, javaOptions, folder.resolve("mirror.out"));
    }

    static void requireAlive(NodeProcess process) throws IOException {
        if (!process.isAlive()) {
            throw new IOException("the copying process has ended:\n" + process.output());
        }
    }
}
