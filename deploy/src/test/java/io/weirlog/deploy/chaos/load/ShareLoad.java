package io.weirlog.deploy.chaos.load;

import io.weirlog.client.QueueSettings;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Place;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Kafka's share consumer works on a queue whose jobs never run out of attempts.
final class ShareLoad extends Load {
    private static final String QUEUE = "load-shares";

    private final Set<Item> worked = ConcurrentHashMap.newKeySet();

    ShareLoad(Target target, Recorder recorder) {
        super(target, recorder);
    }

    @Override
    void create() {
        createTopic(QUEUE, 1, Map.of());
        var settings = QueueSettings.builder()
                .lease(Duration.ofSeconds(10))
                .maxAttempts(1000)
                .maxCrashes(0)
                .maxBackoff(Duration.ofSeconds(1))
                .deadTopic("");
        createQueue(QUEUE, settings.build());
    }

    @Override
    void start() {
        var writer = recorder.lane("grpc-writer", Activity.WRITES, 0);
        writers.start(writer.client(), () -> {
            try (var producer = client.producer(Target.PRODUCER)) {
                writers.repeat(
                        Duration.ofMillis(1200),
                        () -> write(producer, writer, QUEUE, new Item("", "job-" + recorder.nextNumber())));
            }
        });
        var worker = recorder.lane("kafka-worker", Activity.JOBS, 0);
        readers.start(worker.client(), () -> work(worker));
    }

    private void work(Lane lane) {
        try (var consumer = target.kafkaShareConsumer(QUEUE)) {
            consumer.subscribe(List.of(QUEUE));
            // Each poll accepts the jobs of the one before.
            while (readers.goesOnAfter(PAUSE)) {
                consumer.poll(Target.POLL).forEach(record -> {
                    var job = Rows.of(record).item();
                    recorder.add(new Event.Worked(job, true));
                    if (worked.add(job)) {
                        recorder.received(lane, job);
                    }
                });
            }
        }
    }

    @Override
    void conclude() {
        var jobs = Rows.items(recordAll(Place.INPUT, QUEUE));
        await("the worker to get all jobs", () -> worked.containsAll(jobs));
    }
}
