package io.weirlog.deploy.chaos.load;

import io.weirlog.client.Job;
import io.weirlog.client.JobResult;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.WeirlogException;
import io.weirlog.client.WorkerOptions;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Outcome;
import io.weirlog.deploy.chaos.judge.Event.Place;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Two workers share a queue that is ordered by key, and settle its jobs in transactions. A job's value names its fate.
final class OrderedQueueLoad extends Load {
    private static final String QUEUE = "load-jobs";
    private static final String RESULTS = "load-results";
    private static final String DEAD = "load-jobs.dead";
    private static final int KEYS = 7;
    private static final Duration DELAY = Duration.ofSeconds(5);

    private enum Fate {
        DONE,
        DELAYED,
        RETRIED,
        BURIED,
        EXHAUSTED
    }

    private final Set<Item> begun = ConcurrentHashMap.newKeySet();
    private int puts;

    OrderedQueueLoad(Target target, Recorder recorder) {
        super(target, recorder);
    }

    @Override
    void create() {
        createTopic(QUEUE, 2, Map.of());
        createTopic(RESULTS, 1, Map.of());
        createTopic(DEAD, 1, Map.of());
        var settings = QueueSettings.builder()
                .orderByKey(true)
                .lease(Duration.ofSeconds(10))
                .maxAttempts(4)
                .backoff(Duration.ofMillis(100))
                .deadTopic(DEAD);
        createQueue(QUEUE, settings.build());
    }

    @Override
    void start() {
        var putter = recorder.lane("grpc-putter", Activity.JOBS, 0);
        writers.start(putter.client(), () -> writers.repeat(Duration.ofSeconds(2), () -> put(putter, puts++)));
        var lane = recorder.lane("grpc-worker", Activity.JOBS, 0);
        for (var name : List.of("grpc-worker-1", "grpc-worker-2")) {
            readers.start(name, () -> {
                try (var worker = client.worker(
                        WorkerOptions.builder(QUEUE).concurrency(2).build(), job -> work(lane, job))) {
                    while (readers.goesOnAfter(PAUSE)) {
                        worker.ended().getNow(null);
                    }
                }
            });
        }
    }

    /// A second job with the same key follows at once, and would overtake the first one in a queue without order.
    private void put(Lane lane, int number) {
        var fate = Fate.values()[number % Fate.values().length];
        var key = "key-" + number % KEYS;
        var first = new Item(key, fate + "-" + number);
        var jobs =
                fate == Fate.DELAYED ? List.of(first) : List.of(first, new Item(key, Fate.DONE + "-after-" + number));
        var records = jobs.stream().map(job -> Rows.toGrpc(QUEUE, job)).toList();
        recorder.write(lane, jobs, () -> {
            try {
                if (fate == Fate.DELAYED) {
                    recorder.add(new Event.Delayed(first, recorder.now() + DELAY.toMillis()));
                    // A broker whose clock is ahead would turn a duration into a time after the run.
                    client.queues().put(records, Instant.now().plus(DELAY));
                } else {
                    client.queues().put(records);
                }
                return Outcome.WRITTEN;
            } catch (WeirlogException e) {
                return recorder.failed(lane.client(), e);
            }
        });
    }

    private JobResult work(Lane lane, Job job) {
        var item = Rows.of(job.record()).item();
        var fate = Arrays.stream(Fate.values())
                .filter(one -> item.value().startsWith(one.name()))
                .findFirst()
                .orElse(Fate.BURIED);
        boolean done = switch (fate) {
            case DONE, DELAYED -> true;
            case RETRIED -> job.attempt() > 1;
            case BURIED, EXHAUSTED -> false;
        };
        recorder.add(new Event.Worked(item, done));
        if (fate != Fate.DELAYED && begun.add(item)) {
            recorder.received(lane, item);
        }
        if (done) {
            return JobResult.doneWith(List.of(Rows.toGrpc(RESULTS, item)));
        }
        return fate == Fate.BURIED ? JobResult.bury("as planned") : JobResult.retry("as planned");
    }

    @Override
    void conclude() {
        await("all jobs to finish", () -> {
            var figures = client.queues().describe(QUEUE).figures();
            if (figures.unfinished() > 0 || figures.delayed().orElse(0) > 0) {
                return false;
            }
            var finished = new HashSet<>(Rows.items(readAll(RESULTS)));
            finished.addAll(Rows.items(readAll(DEAD)));
            return finished.containsAll(recorder.acknowledged()) && finished.containsAll(Rows.items(readAll(QUEUE)));
        });
        recordAll(Place.INPUT, QUEUE);
        recordAll(Place.OUTPUT, RESULTS);
        recordAll(Place.DEAD, DEAD);
    }
}
