package io.weirlog.deploy.kafka;

import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.apache.kafka.common.IsolationLevel.READ_UNCOMMITTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

/// A worker of Kafka Connect in distributed mode keeps its connectors, their places and their states in topics.
/// It copies a file into a topic and from there into another file, and goes on after a restart or a death.
@Tag("side-by-side")
@Needs(Tool.KAFKA_JARS)
@ExtendWith(SharedNodes.class)
@ResourceLock(value = SharedNodes.LOCK, mode = ResourceAccessMode.READ)
@Tag("long")
class ConnectTest {
    private static final int HALF = 1_000;
    private static final int PARTITIONS = 3;

    private static KafkaNodes nodes;

    @BeforeAll
    static void take(KafkaNodes shared) {
        nodes = shared;
    }

    @TempDir
    private Path folder;

    @Test
    void copiesAFileOnceThroughARestart() throws Exception {
        var input = Files.createFile(folder.resolve("input"));
        var output = folder.resolve("output");
        var connect = new ConnectWorker(nodes, folder, "workers", "");
        append(input, 0);
        try (var worker = connect.start()) {
            // The worker makes the topic, as the configuration says.
            connect.configure(worker, "source", """
                {"connector.class": "FileStreamSource", "tasks.max": "1", "file": "%s", "topic": "lines",
                 "topic.creation.default.partitions": "1", "topic.creation.default.replication.factor": "3"}\
                """.formatted(input));
            connect.configureSink(worker, "lines", output);
            awaitCopied(worker, output, HALF);
            worker.stop();
        }
        append(input, HALF);
        try (var worker = connect.start()) {
            awaitCopied(worker, output, 2 * HALF);
        }
    }

    @Test
    void anExactlyOnceSourceWritesEachLineOnceThroughADeath() throws Exception {
        var topic = "numbered-lines";
        nodes.create(topic, PARTITIONS);
        var input = Files.createFile(folder.resolve("input"));
        try (var lines = NumberedLines.start(input)) {
            // The first worker commits only when its task stops, so the kill cannot miss the second transaction.
            var first = new ConnectWorker(
                    nodes, folder, "exact-workers", ConnectWorker.EXACTLY_ONCE + "offset.flush.interval.ms=3600000");
            try (var worker = first.start()) {
                first.configureExactSource(worker, input, topic);
                Programs.awaitWhileAlive(worker, () -> ends(topic, READ_UNCOMMITTED) > 0);
                first.restartSourceTask(worker);
                Programs.awaitWhileAlive(worker, () -> ends(topic, READ_COMMITTED) > 0);
                // The committed transaction looks open until each partition has its marker. Records beyond these
                // markers belong to the second transaction.
                var withMarkers = ends(topic, READ_UNCOMMITTED) + PARTITIONS;
                Programs.awaitWhileAlive(worker, () -> ends(topic, READ_UNCOMMITTED) > withMarkers);
                worker.kill();
            }
            var open = ends(topic, READ_UNCOMMITTED) - ends(topic, READ_COMMITTED);
            assertTrue(open > 0, "the kill has missed the open transaction");
            try (var worker = new ConnectWorker(nodes, folder, "exact-workers", ConnectWorker.EXACTLY_ONCE).start()) {
                var count = lines.finish();
                nodes.assertEachOnce(topic, PARTITIONS, count, worker::output);
                System.out.println(count + " lines, each once; " + open + " were in the open transaction");
            }
        }
    }

    private static long ends(String topic, IsolationLevel isolation) throws ExecutionException, InterruptedException {
        return nodes.ends(topic, PARTITIONS, isolation);
    }

    private static List<String> lines(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> "line " + number).toList();
    }

    private static void append(Path file, int from) throws IOException {
        Files.write(file, lines(from, from + HALF), StandardOpenOption.APPEND);
    }

    private static void awaitCopied(Run worker, Path output, int count) throws IOException, InterruptedException {
        Programs.awaitWhileAlive(worker, () -> {
            var text = Files.exists(output) ? Files.readString(output) : "";
            return text.endsWith("\n") && text.lines().count() >= count;
        });
        assertEquals(lines(0, count), Files.readAllLines(output));
    }
}
