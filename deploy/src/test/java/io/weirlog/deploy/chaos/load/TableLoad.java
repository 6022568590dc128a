package io.weirlog.deploy.chaos.load;

import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Place;
import java.time.Duration;
import java.util.Map;

/// Writes each key of a compacted topic a few times and then never again, so that no later write hides a loss. Every
/// other key ends with a tombstone.
final class TableLoad extends Load {
    static final String TOPIC = "load-table";

    private static final int WRITES_PER_KEY = 3;
    /// So many keys take turns, which spreads the writes of each over segments.
    private static final int OPEN_KEYS = 20;

    private long written;

    TableLoad(Target target, Recorder recorder) {
        super(target, recorder);
    }

    @Override
    void create() {
        createTopic(
                TOPIC,
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.bytes",
                        "4096",
                        "min.cleanable.dirty.ratio",
                        "0.01",
                        "delete.retention.ms",
                        Long.toString(Duration.ofDays(365).toMillis())));
    }

    @Override
    void start() {
        var lane = recorder.lane("grpc-writer", Activity.WRITES, 0);
        writers.start(lane.client(), () -> {
            try (var producer = client.producer(Target.PRODUCER)) {
                writers.repeat(PAUSE, () -> write(producer, lane, TOPIC, item(written++)));
            }
        });
    }

    private static Item item(long number) {
        long round = number / OPEN_KEYS;
        boolean deletes = round % WRITES_PER_KEY == WRITES_PER_KEY - 1 && number % 2 == 0;
        return new Item("key-" + round / WRITES_PER_KEY + "-" + number % OPEN_KEYS, deletes ? "" : "value-" + number);
    }

    @Override
    void conclude() {
        recordAll(Place.INPUT, TOPIC);
    }
}
