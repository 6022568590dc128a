package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueFigures;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.Queues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A queue that a release fills and pauses, and that has no worker until the feature level has risen. Each job has its
/// state as its value.
final class IdleQueue implements Holdover {
    private static final String QUEUE = "idle";
    private static final String DEAD_TOPIC = "idle.dead";
    private static final Duration LONG = Duration.ofHours(12);

    private final Queues queues;
    private final Job leased;

    IdleQueue(FullCluster cluster) {
        queues = cluster.operator().queues();
        List.of(QUEUE, DEAD_TOPIC).forEach(topic -> cluster.createTopic(topic, 1, Map.of()));
        var settings = QueueSettings.builder().lease(LONG).orderByKey(true).deadTopic(DEAD_TOPIC);
        queues.create(QUEUE, Map.of(QUEUE, 0), settings.build());
        leased = lease("leased");
        queues.put(List.of(ProducerRecord.of(QUEUE, "leased", "blocked")));
        queues.settle(lease("waiting"), JobResult.retry("busy", LONG));
        for (var name : List.of("done", "kicked", "dead")) {
            queues.settle(lease(name), JobResult.bury("by mistake"));
            await("the letter is written", () -> figures().dying() == 0);
        }
        assertEquals(2, queues.kick(QUEUE, 2));
        queues.settle(take("done"), JobResult.done());
        queues.pause(QUEUE);
    }

    /// Lets the jobs run, one cause at a time.
    @Override
    public void finish() {
        assertTrue(queues.status(QUEUE).paused());
        queues.resume(QUEUE);
        queues.settle(take("kicked"), JobResult.done());
        queues.settle(leased, JobResult.done());
        queues.settle(take("blocked"), JobResult.done());
        assertEquals(1, queues.retryAll(QUEUE));
        queues.settle(take("waiting"), JobResult.done());
        assertEquals(1, queues.kick(QUEUE, 10));
        queues.settle(take("dead"), JobResult.done());
        var end = figures();
        assertEquals(List.of(6L, 3L, 0L, 0L), List.of(end.done(), end.dead(), end.gone(), end.deadLetters()));
    }

    private Job lease(String name) {
        queues.put(List.of(ProducerRecord.of(QUEUE, name, name)));
        return take(name);
    }

    private Job take(String name) {
        var taken = new ArrayList<Job>();
        await(name + " is handed out", () -> taken.addAll(queues.take(QUEUE, 1, Duration.ofSeconds(1))));
        assertEquals(name, taken.getFirst().text());
        return taken.getFirst();
    }

    private QueueFigures figures() {
        return queues.describe(QUEUE).figures();
    }
}
