package io.weirlog.deploy.library;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.NewTopic;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.KeyHash;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.cluster.ServerProcesses;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// 64 threads or tasks write through one producer while each broker is killed in turn, first the only one whose address
/// they were given. Each record is stored once, where its acknowledgement says, and in its writer's order.
@Tag("long")
@Tag("side-by-side")
@Timeout(600)
@Needs({Tool.PYTHON_GRPC, Tool.NODE_LIBRARY})
class LibraryWritersTest {
    private static final int NODES = 3;
    private static final int PARTITIONS = 3;
    private static final int WRITERS = 64;
    /// More than a writer has in flight.
    private static final int RECORDS_BETWEEN = 20;
    private static final String PYTHON = "env PYTHONPATH=api/python/src /usr/bin/python3 api/python/tests/writers.py ";
    /// By topic. Each prints `ack PARTITION OFFSET WRITER:NUMBER` or `fail OUTCOME WRITER:NUMBER` for a record.
    private static final Map<String, String> PROGRAMS = Map.of(
            "python-threads", PYTHON + "threads",
            "python-tasks", PYTHON + "tasks",
            "node", "node api/node/test/writers.js");

    private final Map<String, Run> programs = new TreeMap<>();

    @Test
    void eachRecordIsStoredOnceAndInOrder(@TempDir Path folder) throws Exception {
        try (var servers = ServerProcesses.onLoopback(folder, NODES);
                var client = servers.client()) {
            servers.startAll();
            PROGRAMS.forEach((topic, program) -> {
                client.admin().createTopic(new NewTopic(topic, PARTITIONS, NODES, Map.of("min.insync.replicas", "2")));
                // The writers never rest, and must leave a restarting node the processor.
                var command = "exec nice %s %s %s %d".formatted(program, servers.address(1), topic, WRITERS);
                programs.put(topic, Run.shell(command, Repository.ROOT));
            });
            for (var victim = 1; victim <= NODES; victim++) {
                await(
                        "all replicas are in sync",
                        () -> servers.areInSync(client, PROGRAMS.keySet().toArray(String[]::new)));
                awaitProgress();
                servers.run(victim).kill();
                awaitProgress();
                if (victim < NODES) {
                    servers.start(victim);
                }
            }
            programs.values().forEach(program -> program.input(""));
            for (var program : programs.entrySet()) {
                check(client, program.getKey(), program.getValue().success());
            }
        } finally {
            programs.values().forEach(Run::close);
        }
    }

    private void awaitProgress() {
        programs.forEach((topic, program) -> {
            var before = program.lines().size();
            await("each writer of " + topic + " gets acknowledgements", () -> {
                assertTrue(program.isAlive(), program::output);
                var counts = program.lines().stream()
                        .skip(before)
                        .filter(line -> line.startsWith("ack "))
                        .map(line -> line.substring(line.lastIndexOf(' '), line.lastIndexOf(':')))
                        .collect(Collectors.groupingBy(writer -> writer, Collectors.counting()));
                return counts.values().stream()
                                .filter(count -> count >= RECORDS_BETWEEN)
                                .count()
                        == WRITERS;
            });
        });
    }

    private static void check(WeirlogClient client, String topic, List<String> output) {
        assertEquals(
                List.of(),
                output.stream()
                        .filter(line -> line.startsWith("fail "))
                        .limit(10)
                        .toList(),
                topic);
        var unread = new HashSet<>(output);
        unread.removeIf(line -> !line.startsWith("ack "));
        System.out.println(topic + ": " + unread.size() + " records acknowledged");
        var counts = new HashMap<String, Integer>();
        var options = ConsumerOptions.builder().topic(topic).start(StartAt.earliest());
        try (var consumer = client.consumer(options.build())) {
            while (!consumer.caughtUp()) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    var value = record.valueText().orElseThrow();
                    var writer = value.substring(0, value.indexOf(':'));
                    assertEquals(writer + ":" + (counts.merge(writer, 1, Integer::sum) - 1), value, topic);
                    var partition = record.partitionRef().partition();
                    assertEquals(KeyHash.partition(writer.getBytes(StandardCharsets.UTF_8), PARTITIONS), partition);
                    var line = "ack " + partition + " " + record.offset() + " " + value;
                    assertTrue(unread.remove(line), () -> topic + " did not print " + line);
                }
            }
        }
        assertEquals(List.of(), unread.stream().limit(10).toList(), topic + " lacks acknowledged records");
    }
}
