package io.weirlog.deploy.library;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.DevNode;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Repository;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One job among thousands kills each worker that runs it, while the worker holds others. A supervisor restarts the
/// worker, and only that job dies.
@Tag("long")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PoisonJobTest {
    private static final int JOBS = 3000;

    @AutoClose
    private DevNode node;

    @AutoClose
    private WeirlogClient client;

    @BeforeAll
    void start(@TempDir Path folder) throws InterruptedException {
        node = DevNode.start(folder);
        client = WeirlogClient.connect(node.address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"java", "java-fast"})
    void java(String queue) throws InterruptedException {
        supervise(
                queue,
                "'%s/bin/java' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '%s' %s"
                        .formatted(
                                System.getProperty("java.home"),
                                "deploy/target/weirlog/lib/*:deploy/target/test-classes",
                                CrashingWorker.class.getName()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"python", "python-fast"})
    @Needs(Tool.PYTHON_GRPC)
    void python(String queue) throws InterruptedException {
        supervise(queue, "env PYTHONPATH=api/python/src /usr/bin/python3 api/python/tests/crashing_worker.py");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node", "node-fast"})
    @Needs(Tool.NODE_LIBRARY)
    void node(String queue) throws InterruptedException {
        supervise(queue, "node api/node/test/crashing-worker.mjs");
    }

    private void supervise(String queue, String program) throws InterruptedException {
        var queues = client.queues();
        queues.create(
                queue,
                Map.of(),
                QueueSettings.builder().lease(Duration.ofSeconds(2)).build());
        var jobs = IntStream.range(0, JOBS)
                .mapToObj(i -> i == JOBS / 2 ? "poison" : "job-" + i)
                .toList();
        queues.put(jobs.stream().map(job -> ProducerRecord.of(queue, job)).toList());
        int crashesMax = queues.status(queue).maxCrashes().orElseThrow();
        var printed = new HashSet<String>();
        var kills = new ArrayList<String>();
        for (int runs = 0; !isFinished(queue); runs++) {
            assertTrue(runs <= crashesMax + 1, "the job has outlived its crash limit");
            try (var worker = Run.shell("exec %s %s %s".formatted(program, node.address, queue), Repository.ROOT)) {
                await(() -> queues.status(queue) + worker.output(), () -> !worker.isAlive() || isFinished(queue));
                worker.kill();
                assertEquals(CrashingWorker.KILLED, worker.exitCode(), worker::output);
                printed.addAll(worker.lines());
                worker.lines().stream()
                        .filter(line -> line.startsWith("killed"))
                        .forEach(kills::add);
            }
        }
        // Only a first delivery that was leased ahead does not count, and slow handlers get none.
        var counted = IntStream.rangeClosed(1, crashesMax)
                .mapToObj(i -> "killed in attempt " + i)
                .toList();
        var mayBeAhead = !queue.equals("python") && !queue.equals("node");
        if (mayBeAhead && kills.size() > crashesMax) {
            assertEquals(counted.getFirst(), kills.removeFirst());
        }
        assertEquals(counted, kills);
        var figures = queues.describe(queue).figures();
        assertEquals(List.of(JOBS - 1L, 1L, 0L), List.of(figures.done(), figures.dead(), figures.gone()));
        assertEquals(
                List.of("poison"),
                jobs.stream()
                        .filter(job -> !printed.contains("finished " + job))
                        .toList());
        assertEquals(1, queues.kick(queue, JOBS));
        assertEquals(
                "poison",
                queues.take(queue, 1, Duration.ofSeconds(30)).getFirst().text());
    }

    private boolean isFinished(String queue) {
        var figures = client.queues().describe(queue).figures();
        return figures.done() + figures.deadLetters() + figures.gone() >= JOBS;
    }
}
