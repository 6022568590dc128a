package io.weirlog.bench.load;

import io.weirlog.bench.cluster.NodeProcess;
import io.weirlog.bench.cluster.Release;
import io.weirlog.bench.cluster.WeirlogNodes;
import io.weirlog.bench.load.LibraryJob.Language;
import io.weirlog.bench.load.LibraryProgram.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;

/// The jobs of [Libraries] that need no program of a library.
///
/// @param release the version whose commands run; empty: this build
record ToolJobs(Path folder, Optional<Release> release) {
    private static final long SECONDS_MAX = 1800;
    /// A run of `bench/failover` that lasts this long counts as this long.
    private static final int RESTART_SECONDS_MAX = 120;

    /// Runs a command `count` times, or moves that many records with one command, or creates that many topics.
    Answer run(LibraryJob job, LibraryServers servers, String contender, String topic, int count, int recordBytes)
            throws Exception {
        if (job == LibraryJob.TOPICS) {
            return createTopics(servers, contender, topic, count);
        }
        var lines = folder.resolve("lines");
        if (job == LibraryJob.PRODUCE) {
            Files.write(lines, Collections.nCopies(count, "x".repeat(recordBytes)));
        }
        var arguments = new ArrayList<>(
                switch (job) {
                    case PRODUCE -> List.of("produce", topic, "--file", lines.toString());
                    case CONSUME -> List.of("consume", topic, "--max-records", Integer.toString(count));
                    default -> List.of("topic", "list");
                });
        arguments.addAll(List.of("-b", servers.addresses(contender)));
        if (!servers.authority(contender).isEmpty()) {
            arguments.addAll(List.of("--tls-ca", servers.authority(contender)));
        }
        var beganNanos = System.nanoTime();
        for (var left = job == LibraryJob.COMMAND ? count : 1; left > 0; left--) {
            WeirlogNodes.command(arguments, release.map(Release::option).orElse(""), folder.resolve("command.out"))
                    .awaitEnd(SECONDS_MAX);
        }
        return since(beganNanos);
    }

    /// The clock runs until all leaders answer, because Kafka answers the call before it has opened the logs.
    private static Answer createTopics(LibraryServers servers, String contender, String prefix, int count)
            throws Exception {
        var nodes = servers.nodes(contender);
        var replicas = (short) Math.min(nodes.count(), 3);
        var names = IntStream.range(0, count).mapToObj(i -> prefix + "-" + i).toList();
        var client = new KafkaContender(nodes, nodes.kafkaClientConfig(), Map.of());
        try (var admin = client.admin()) {
            admin.describeCluster().nodes().get(SECONDS_MAX, TimeUnit.SECONDS);
            var topics =
                    names.stream().map(name -> new NewTopic(name, 1, replicas)).toList();
            var beganNanos = System.nanoTime();
            admin.createTopics(topics).all().get(SECONDS_MAX, TimeUnit.SECONDS);
            client.awaitLeaders(names, 1);
            var answer = since(beganNanos);
            admin.deleteTopics(names).all().get(SECONDS_MAX, TimeUnit.SECONDS);
            return answer;
        }
    }

    private static Answer since(long beganNanos) {
        return new Answer((System.nanoTime() - beganNanos) / 1e9, OptionalDouble.empty(), OptionalDouble.empty());
    }

    /// Runs the fault `restart_of_all` of `bench/failover`, and returns each library's median in seconds.
    List<Double> restart(List<Language> languages, int runs) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(
                WeirlogNodes.launcher().resolveSibling("bench/failover").toString(),
                "--at=weirlog",
                "--only=restart_of_all",
                "--runs=" + runs,
                "--cap-seconds=" + RESTART_SECONDS_MAX));
        languages.forEach(language -> command.add("--clients=" + language.name().toLowerCase(Locale.ROOT)));
        release.ifPresent(other -> command.add("--release=" + other.home()));
        var failover = NodeProcess.start(command, Map.of("WEIRLOG_BENCH_BUILT", "1"), folder.resolve("failover.out"));
        failover.awaitEnd(SECONDS_MAX);
        return restartSeconds(failover.output(), languages);
    }

    /// Reads the table of goals. Its columns are the fault, its goal, and `median / maximum` for Java, Python and Node.
    static List<Double> restartSeconds(String tables, List<Language> languages) {
        var row = Pattern.compile("killed and started \\| \\d+ \\| (.*)").matcher(tables);
        var cells = row.results().findFirst().orElseThrow().group(1).split(" \\| ", -1);
        return languages.stream()
                .map(language ->
                        cells[List.of(Language.values()).indexOf(language)].split(" / ", -1)[0])
                .map(median -> median.equals("whole fault") ? RESTART_SECONDS_MAX : Double.parseDouble(median))
                .toList();
    }
}
