package io.weirlog.cli.queue;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.Job;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueFigures;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.Queues;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.HttpCalls;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ErrorReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// One node for all tests of a class. Each test has queues of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
abstract class QueueNode {
    static final Duration WAIT = Duration.ofSeconds(30);

    @AutoClose
    TestNode node;

    WeirlogClient client;
    Queues queues;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        node = NodeSetup.in(folder)
                .with(NodeKeys.HTTP_PORT, "0")
                .with(NodeKeys.HTTP_RECORDS_ENABLE, "true")
                .with(NodeKeys.HTTP_RECORDS_MASK, "password")
                .with(TopicKeys.METRICS_GROUP_LAG_INTERVAL, "1s")
                .start();
        client = node.client();
        queues = client.queues();
    }

    /// Creates a queue that tries each job twice, without a wait.
    void create(String queue, String... jobs) {
        queues.create(
                queue,
                Map.of(),
                QueueSettings.builder().maxAttempts(2).backoff(Duration.ZERO).build());
        put(queue, jobs);
    }

    void put(String topic, String... jobs) {
        queues.put(Stream.of(jobs).map(job -> ProducerRecord.of(topic, job)).toList());
    }

    Job take(String queue) {
        return queues.take(queue, 1, WAIT).getFirst();
    }

    void awaitJobs(String queue, Predicate<QueueFigures> condition) {
        await(
                () -> queues.describe(queue).toString(),
                () -> condition.test(queues.describe(queue).figures()));
    }

    /// @param rest arguments after the options, which may contain spaces
    Console run(String input, String line, String... rest) {
        var arguments = new ArrayList<>(List.of(line.split(" ")));
        arguments.addAll(List.of("-b", node.clientAddress()));
        arguments.addAll(List.of(rest));
        return Console.runWithInput(input, arguments.toArray(String[]::new));
    }

    String done(String line, String... rest) {
        return run("", line, rest).succeeded().out().strip();
    }

    /// @param body empty for a GET
    String http(int status, String path, String body) throws Exception {
        return HttpCalls.body(status, HttpCalls.request(node.node, path), body);
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), () -> "no '" + part + "' in: " + text);
    }

    static void assertRefused(ErrorReason reason, Executable call) {
        var refusal = assertThrows(WeirlogException.class, call);
        assertEquals(reason, refusal.reason(), refusal::getMessage);
    }
}
