package io.weirlog.bench.load;

import static io.weirlog.bench.load.LibraryGoals.MILLIS;
import static io.weirlog.bench.load.LibraryServers.RELEASE;
import static io.weirlog.bench.load.LibraryServers.WEIRLOG;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.Release;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.bench.load.LibraryJob.Language;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures everyday jobs of the three libraries and the commands, beside other products' clients in the same language.
@Command(
        name = "bench/libraries",
        description = "Measure single calls, workers and writers in each library, beside peers.")
public final class Libraries extends Benchmark {
    /// A turn has at most this many times the count of the one before, whose rate may have been luck.
    private static final int GROWTH_MAX = 20;

    private static final int COUNT_MAX = 500_000;
    private static final int TURN_BYTES_MAX = 256 << 20;

    @Option(
            names = "--job",
            split = ",",
            defaultValue =
                    "work,work_16,ordered,put,write_id,put_id,handover,delayed,send,keyed,wide,read,command,restart",
            description = "Of ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}.",
            paramLabel = "JOB")
    private List<LibraryJob> jobs = List.of();

    @Option(names = "--language", split = ",", description = "Of ${COMPLETION-CANDIDATES}; default: all.")
    private List<Language> languages = List.of(Language.values());

    @Option(names = "--without", split = ",", description = "Leave these contenders out.", paramLabel = "CONTENDER")
    private List<String> without = new ArrayList<>();

    @Option(
            names = "--release",
            description = "The deploy/target/weirlog of another version, for its nodes, libraries and commands.",
            paramLabel = "FOLDER")
    private Optional<Release> release = Optional.empty();

    @Option(names = "--rounds", defaultValue = "3", description = "Default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--warm-up-rounds", defaultValue = "2", description = "Default ${DEFAULT-VALUE}.")
    private int warmUpRounds;

    @Option(names = "--seconds", defaultValue = "0.5", description = "About how long a turn takes; default 0.5.")
    private double seconds;

    @Option(
            names = "--scale",
            split = ",",
            defaultValue = "1",
            description = "Measure with each of these multiples of a turn's size; default 1.",
            paramLabel = "FACTOR")
    private List<Integer> scales = List.of();

    @Option(names = "--record-bytes", defaultValue = "100", description = "Default ${DEFAULT-VALUE}.")
    private int recordBytes;

    @Option(names = "--nodes", defaultValue = "1", description = "Of Weirlog and Kafka; default ${DEFAULT-VALUE}.")
    private int nodeCount;

    @Option(names = "--tls", description = "Encrypt the connections of Weirlog and Kafka.")
    private boolean tls;

    @Option(names = "--kafka-port", description = "Let Kafka's clients use Weirlog's brokers instead of Kafka's.")
    private boolean kafkaPort;

    @Option(names = "--directory", description = "Where the nodes' data go; default: a temporary folder.")
    private Optional<Path> directory = Optional.empty();

    private record Client(Language language, String contender) {}

    private record Turn(LibraryJob job, Client client) {}

    private final Map<Client, LibraryProgram> programs = new HashMap<>();
    private final Map<Turn, Integer> nextCounts = new HashMap<>();
    private final Map<Turn, Exception> failures = new HashMap<>();

    public static void main(String[] arguments) {
        System.exit(new Libraries().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        if (!LibraryServers.ALL.containsAll(without) || without.contains(WEIRLOG)) {
            var others = LibraryServers.ALL.subList(1, LibraryServers.ALL.size());
            throw new IllegalArgumentException("--without takes some of " + String.join(", ", others));
        }
        var turns = turns();
        var contenders = LibraryServers.ALL.stream()
                .filter(name -> isChosen(name) && (name.equals(WEIRLOG) || name.equals(RELEASE) || has(turns, name)))
                .toList();
        var figures = Figures.comparedByRounds(contenders, WEIRLOG);
        // An interruption or a failure must not lose the rounds so far.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> print(figures)));
        try (var folder = TemporaryDirectory.in(directory)) {
            if (release.isPresent() && languages.contains(Language.NODE)) {
                requireNodeLibrary(release.get());
            }
            if (!turns.isEmpty()) {
                takeAll(turns, contenders, folder.path(), figures);
            }
            if (jobs.contains(LibraryJob.RESTART)) {
                restart(folder.path(), figures);
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException("these turns have failed, and are missing from the tables: " + failures);
        }
    }

    private static void requireNodeLibrary(Release other) throws IOException {
        var library = other.checkout().resolve("api/node");
        if (!Files.isDirectory(library.resolve("dist"))) {
            throw new IOException("the release's library for Node is not built: run `npm ci` in " + library);
        }
    }

    private boolean isChosen(String contender) {
        return !without.contains(contender) && (release.isPresent() || !contender.startsWith(RELEASE));
    }

    private static boolean has(List<Turn> turns, String contender) {
        return turns.stream().anyMatch(turn -> turn.client().contender().equals(contender));
    }

    /// Returns the turns of one round. Those that are compared follow each other.
    private List<Turn> turns() {
        var turns = new ArrayList<Turn>();
        for (var job : jobs) {
            for (var language : languages) {
                job.contenders(language).stream()
                        .filter(this::isChosen)
                        .forEach(contender -> turns.add(new Turn(job, new Client(language, contender))));
            }
        }
        return turns;
    }

    private void takeAll(List<Turn> turns, List<String> contenders, Path folder, Figures figures) throws Exception {
        var setup = new Clusters.Setup(tls, false, false, release, cluster -> {
            if (nodeCount > 1) {
                cluster.shareJvm();
            }
            cluster.watchSyncs();
        });
        var clusters = new Contenders(nodeCount, Optional.of(folder), setup);
        try (var servers = new LibraryServers(clusters, kafkaPort, recordBytes)) {
            servers.start(contenders, folder);
            for (var client : turns.stream().map(Turn::client).distinct().toList()) {
                start(client, servers);
            }
            for (var round = 1 - warmUpRounds; round <= rounds; round++) {
                System.err.println(round < 1 ? "warm-up" : "round " + round + " of " + rounds);
                var kept = round < 1 ? Figures.comparedByRounds(contenders, WEIRLOG) : figures;
                for (int scale : round < 1 ? List.of(1) : scales) {
                    for (var turn : round % 2 == 0 ? turns : turns.reversed()) {
                        takeUnlessFailed(turn, scale, servers, folder, kept);
                    }
                }
            }
        } finally {
            programs.values().forEach(LibraryProgram::close);
        }
    }

    /// A failure ends only this job of this contender. Its program may be in any state, and is replaced.
    private void takeUnlessFailed(Turn turn, int scale, LibraryServers servers, Path folder, Figures figures)
            throws Exception {
        try {
            if (!failures.containsKey(turn)) {
                take(turn, scale, servers, folder, figures);
            }
        } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
            System.err.println("FAILED: " + turn + ": " + e);
            failures.put(turn, e);
            start(turn.client(), servers);
        }
    }

    private void start(Client client, LibraryServers servers) throws Exception {
        Optional.ofNullable(programs.remove(client)).ifPresent(LibraryProgram::close);
        if (client.language() != Language.TOOLS) {
            var name = client.contender() + " in " + client.language();
            programs.put(client, new LibraryProgram(name, command(client, servers)));
        }
    }

    private Optional<Release> versionOf(String contender) {
        return release.filter(_ -> contender.startsWith(RELEASE));
    }

    private List<String> command(Client client, LibraryServers servers) throws IOException {
        var contender = client.contender();
        var version = versionOf(contender);
        var root = WeirlogNodes.launcher().toAbsolutePath().resolveSibling(".");
        var classPath = version.isPresent() ? version.get().classPath() : System.getProperty("java.class.path");
        var command = new ArrayList<>(
                switch (client.language()) {
                    case JAVA -> NodeProcess.java(List.of("-Xmx256m"), classPath, JavaLibraries.class);
                    case PYTHON -> List.of("/usr/bin/python3", root + "/bench/programs/libraries.py");
                    case NODE -> List.of("node", root + "/bench/programs/libraries.mjs");
                    case TOOLS -> throw new IllegalArgumentException("the tools have no program");
                });
        command.addAll(List.of(
                contender.equals(RELEASE) ? WEIRLOG : contender.replace(RELEASE + " ", ""),
                servers.addresses(contender),
                Integer.toString(recordBytes),
                version.map(Release::checkout).orElse(root).toString(),
                servers.authority(contender)));
        return command;
    }

    private void take(Turn turn, int scale, LibraryServers servers, Path folder, Figures figures) throws Exception {
        var job = turn.job();
        var contender = turn.client().contender();
        var language = turn.client().language();
        var nodes = servers.nodes(contender);
        int base = Math.min(nextCounts.getOrDefault(turn, job.action().countMin()), TURN_BYTES_MAX / recordBytes);
        var count = base * scale;
        var answer = servers.serve(contender, job, count, name -> {
            var program = programs.get(turn.client());
            var syncsBefore = nodes.syncs();
            var cpuBefore = nodes.cpu().minus(nodes.compilersCpu());
            var own = program != null
                    ? program.ask(job, name, count)
                    : new ToolJobs(folder, versionOf(contender)).run(job, servers, contender, name, count, recordBytes);
            var cpu = nodes.cpu().minus(nodes.compilersCpu()).minus(cpuBefore);
            // The servers' figures include the work before the clock.
            var served = count + job.action().lead();
            var syncs = (double) (nodes.syncs() - syncsBefore) / nodes.count();
            figures.add(job.row(language, scale, LibraryGoals.SYNCS), contender, syncs / served);
            figures.add(
                    job.row(language, scale, "servers' µs of CPU for each"), contender, cpu.toNanos() / 1e3 / served);
            return own;
        });
        var rate = count / answer.seconds();
        if (job.action() != LibraryJob.Action.DELIVER) {
            figures.add(job.row(language, scale, LibraryGoals.RATE), contender, rate);
        }
        if (job == LibraryJob.COMMAND || answer.medianSeconds().isPresent()) {
            figures.add(
                    job.row(language, scale, MILLIS),
                    contender,
                    1e3 * answer.medianSeconds().orElse(1 / rate));
        }
        answer.cpuSeconds()
                .ifPresent(cpu -> figures.add(
                        job.row(language, scale, "client's µs of CPU for each"), contender, 1e6 * cpu / count));
        System.err.printf("%s: %,d in %.2f s%n", job.row(language, scale, contender), count, answer.seconds());
        if (job.action().followsRate()) {
            var fitting = Math.min((long) (rate * seconds), (long) GROWTH_MAX * base);
            nextCounts.put(turn, Math.clamp(fitting, job.action().countMin(), COUNT_MAX));
        }
    }

    /// Each version has its own three nodes, while nothing else runs.
    private void restart(Path folder, Figures figures) throws IOException, InterruptedException {
        var libraries = languages.stream().filter(one -> one != Language.TOOLS).toList();
        for (var contender : List.of(WEIRLOG, RELEASE)) {
            if (isChosen(contender) && !libraries.isEmpty()) {
                System.err.println("restarts of all nodes: " + contender);
                var waits = new ToolJobs(folder, versionOf(contender)).restart(libraries, rounds);
                for (var i = 0; i < libraries.size(); i++) {
                    figures.add(LibraryJob.RESTART.row(libraries.get(i), 1, MILLIS), contender, 1e3 * waits.get(i));
                }
            }
        }
    }

    private void print(Figures figures) {
        System.out.printf(
                "%d B, nodes=%d, tls=%s; medians of the rounds (lowest–highest); ×: of weirlog in the same round%n%n",
                recordBytes, nodeCount, tls);
        figures.print(System.out);
        System.out.println();
        LibraryGoals.of(jobs, scales).print(figures, System.out);
    }
}
