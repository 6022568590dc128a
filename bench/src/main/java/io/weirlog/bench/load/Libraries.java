package io.weirlog.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weirlog.bench.Benchmark;
import io.weirlog.bench.Figures;
import io.weirlog.bench.cluster.TemporaryDirectory;
import io.weirlog.bench.cluster.WeirlogNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Measures the libraries for Python and Node beside Kafka clients of these languages, on one cluster.
///
/// Each contender is a program in `bench/programs` with the arguments `LIBRARY ADDRESSES PARTITIONS RECORD_BYTES`. It
/// answers the lines `write TOPIC COUNT` and `read TOPIC COUNT` with elapsed seconds and processor seconds. One further
/// record comes before the clock starts, so connecting and joining a group do not count.
@Command(name = "bench/libraries", description = "Measure the libraries for Python and Node beside Kafka clients.")
public final class Libraries extends Benchmark {
    private static final int PARTITIONS = 6;
    private static final long ANSWER_SECONDS_MAX = 300;
    private static final double READ_GOAL = 3;
    private static final String RATE = ", records/s";

    @Option(names = "--rounds", defaultValue = "6", description = "Default ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--warm-up-rounds", defaultValue = "2", description = "Default ${DEFAULT-VALUE}.")
    private int warmUpRounds;

    @Option(names = "--records", defaultValue = "100000", description = "Of each turn; default ${DEFAULT-VALUE}.")
    private int records;

    @Option(names = "--record-bytes", defaultValue = "1024", description = "Default ${DEFAULT-VALUE}.")
    private int recordBytes;

    @Option(names = "--nodes", defaultValue = "3", description = "Default ${DEFAULT-VALUE}.")
    private int nodeCount;

    @Option(names = "--durability", defaultValue = "fsync", description = "Or page-cache; default ${DEFAULT-VALUE}.")
    private String durability = "fsync";

    @Option(names = "--language", split = ",", description = "Of ${COMPLETION-CANDIDATES}; default: both.")
    private List<Language> languages = List.of(Language.values());

    @Option(names = "--directory", description = "Where the nodes' data go; default: a temporary folder.")
    private Optional<Path> directory = Optional.empty();

    private enum Language {
        PYTHON,
        NODE;

        /// Returns Weirlog's library first, and the library that its goal is compared with last.
        List<String> libraries() {
            return switch (this) {
                case PYTHON -> List.of("weirlog-python", "confluent-kafka", "kafka-python");
                case NODE -> List.of("weirlog-node", "kafkajs");
            };
        }

        double writeGoal() {
            return switch (this) {
                case PYTHON -> 3;
                case NODE -> 2.5;
            };
        }

        List<String> command() {
            return switch (this) {
                case PYTHON -> List.of("/usr/bin/python3", "bench/programs/libraries.py");
                case NODE -> List.of("node", "bench/programs/libraries.mjs");
            };
        }
    }

    /// @param figures shared by the programs of one language
    private record Program(Language language, String library, Process process, Figures figures) {
        String ask(String command) throws Exception {
            process.outputWriter(UTF_8).append(command).append('\n').flush();
            var answer = new FutureTask<>(
                    () -> Optional.ofNullable(process.inputReader(UTF_8).readLine()));
            Thread.ofPlatform().daemon().start(answer);
            return answer.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                    .orElseThrow(() -> new IOException(library + " has ended; bench/README.md lists what it needs"));
        }
    }

    public static void main(String[] arguments) {
        System.exit(new Libraries().execute(arguments));
    }

    @Override
    protected void run() throws Exception {
        var programs = new ArrayList<Program>();
        try (var folder = TemporaryDirectory.in(directory);
                var nodes =
                        WeirlogNodes.started(folder.path(), nodeCount, Map.of(), new WeirlogNodes.Extras(true, ""));
                var cluster = new WeirlogContender(nodes, durability)) {
            for (var language : languages) {
                var figures = Figures.comparedByRounds(
                        language.libraries(), language.libraries().getLast());
                for (var library : language.libraries()) {
                    programs.add(new Program(language, library, start(language, library, nodes), figures));
                }
            }
            var order = new ArrayList<>(programs);
            for (var round = 1; round <= warmUpRounds + rounds; round++) {
                for (var program : order) {
                    turn(cluster, program, round);
                }
                Collections.reverse(order);
            }
        } finally {
            programs.forEach(program -> program.process().destroyForcibly());
        }
        System.out.printf(
                "%d B, %d nodes, %d partitions, %s, acks=all; medians of %d rounds (lowest–highest);"
                        + " from 6 rounds on, ratios have their 95 %% interval%n",
                recordBytes, nodeCount, PARTITIONS, durability, rounds);
        programs.stream().filter(program -> isWeirlog(program.library())).forEach(Libraries::print);
    }

    private static boolean isWeirlog(String library) {
        return library.startsWith("weirlog");
    }

    private Process start(Language language, String library, WeirlogNodes nodes) throws IOException {
        var command = new ArrayList<>(language.command());
        var addresses = isWeirlog(library) ? nodes.addresses() : nodes.kafkaAddresses();
        command.addAll(List.of(library, addresses, Integer.toString(PARTITIONS), Integer.toString(recordBytes)));
        var root = Path.of(System.getProperty("weirlog.launcher", "weirlog")).resolveSibling(".");
        var builder = new ProcessBuilder(command).directory(root.toFile());
        builder.environment().put("PYTHONPATH", "api/python/src");
        return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    private void turn(WeirlogContender cluster, Program program, int round) throws Exception {
        var topic = program.library() + "-" + round;
        cluster.createTopic(topic, PARTITIONS, Math.min(nodeCount, 3));
        for (var action : List.of("write", "read")) {
            var nodesBefore = cluster.nodes().cpu();
            var seconds = program.ask(action + " " + topic + " " + records).split(" ", 2);
            var nodesMicros = cluster.nodes().cpu().minus(nodesBefore).toNanos() / 1e3;
            var clientMicros = Double.parseDouble(seconds[1]) * 1e6;
            var rate = records / Double.parseDouble(seconds[0]);
            System.err.printf("round %d, %s, %s: %,.0f records/s%n", round, program.library(), action, rate);
            if (round > warmUpRounds) {
                program.figures().add(action + RATE, program.library(), rate);
                program.figures().add(action + ", client µs/record", program.library(), clientMicros / records);
                program.figures().add(action + ", nodes µs/record", program.library(), nodesMicros / records);
            }
        }
        cluster.deleteTopic(topic);
        cluster.nodes().awaitGone(topic);
    }

    private static void print(Program program) {
        System.out.println();
        program.figures().print(System.out);
        System.out.println();
        new Goals()
                .atLeast(program.language().writeGoal(), "write" + RATE, program.library())
                .atLeast(READ_GOAL, "read" + RATE, program.library())
                .print(program.figures(), System.out);
    }
}
