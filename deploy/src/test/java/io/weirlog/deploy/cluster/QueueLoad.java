package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueFigures;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.Worker;
import io.weirlog.client.WorkerOptions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/// Puts numbers into a queue, whose worker settles them in transactions. Each must end as one result or as one dead
/// letter, and none may come before it is due.
final class QueueLoad extends SteppedLoad {
    private static final String QUEUE = "jobs";
    private static final String DEAD_TOPIC = "jobs.dead";
    private static final String RESULTS = "results";

    /// About a node's restart, so that one version delivers jobs that the other has stored.
    private static final Duration DELAY = Duration.ofSeconds(8);

    private enum Fate {
        DONE,
        DELAYED,
        RETRIED,
        BURIED,
        EXHAUSTED;

        static Fate of(int number) {
            return values()[number % values().length];
        }

        boolean isDead() {
            return this == BURIED || this == EXHAUSTED;
        }
    }

    private final WeirlogClient operator;
    private final Worker worker;
    private final Map<Integer, Instant> due = new ConcurrentHashMap<>();
    private final Set<Integer> early = ConcurrentHashMap.newKeySet();

    QueueLoad(FullCluster cluster) {
        super(cluster, Duration.ofSeconds(2), Fate.values().length);
        operator = cluster.operator();
        List.of(QUEUE, DEAD_TOPIC, RESULTS).forEach(topic -> cluster.createTopic(topic, 2, Map.of()));
        var settings = QueueSettings.builder()
                .lease(Duration.ofSeconds(15))
                .maxAttempts(5)
                .backoff(Duration.ofMillis(100))
                .deadTopic(DEAD_TOPIC);
        operator.queues().create(QUEUE, Map.of(QUEUE, 0), settings.build());
        worker = client.worker(WorkerOptions.builder(QUEUE).concurrency(4).build(), this::work);
    }

    @Override
    void step(int number) {
        worker.ended().getNow(null);
        var jobs = List.of(ProducerRecord.of(QUEUE, Integer.toString(number)));
        if (Fate.of(number) == Fate.DELAYED) {
            var time = Instant.now().plus(DELAY).truncatedTo(ChronoUnit.MILLIS);
            due.put(number, time);
            client.queues().put(jobs, time);
        } else {
            client.queues().put(jobs);
        }
    }

    private JobResult work(Job job) {
        int number = Integer.parseInt(job.text());
        if (Instant.now().isBefore(due.getOrDefault(number, Instant.MIN))) {
            early.add(number);
        }
        var done = JobResult.doneWith(List.of(ProducerRecord.of(RESULTS, job.text())));
        return switch (Fate.of(number)) {
            case DONE, DELAYED -> done;
            case RETRIED -> job.attempt() == 1 ? JobResult.retry("once") : done;
            case BURIED -> JobResult.bury("at once");
            case EXHAUSTED -> JobResult.retry("always");
        };
    }

    @Override
    String check(int steps) {
        await(() -> steps + " jobs are finished: " + figures(), () -> {
            var now = figures();
            return now.unfinished() == 0 && now.done() + now.dead() == steps;
        });
        int done = checkTopic(
                RESULTS,
                IntStream.range(0, steps).filter(number -> !Fate.of(number).isDead()));
        int dead = checkTopic(
                DEAD_TOPIC,
                IntStream.range(0, steps).filter(number -> Fate.of(number).isDead()));
        assertEquals(Set.of(), early, "jobs that came early");
        return "%d jobs, %d of them delayed: %d results, %d dead letters".formatted(steps, due.size(), done, dead);
    }

    private int checkTopic(String topic, IntStream jobs) {
        var expected = jobs.boxed().toList();
        // The queue may get the marker of a transaction before the topic does.
        await(() -> topic + " has only " + numbers(topic), () -> numbers(topic).size() >= expected.size());
        assertEquals(expected, numbers(topic).stream().sorted().toList(), topic);
        return expected.size();
    }

    private QueueFigures figures() {
        return operator.queues().describe(QUEUE).figures();
    }
}
