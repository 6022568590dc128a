package io.weirlog.deploy.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Producer;
import io.weirlog.client.ProducerRecord;
import io.weirlog.deploy.Records;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Writes each key of a compacted topic a few times and then never again, so that no later write hides a loss. Every
/// other key ends with a tombstone.
final class CompactionLoad extends SteppedLoad {
    private static final String TOPIC = "prices";
    private static final int WRITES_PER_KEY = 3;
    private static final int ROUND = 2 * WRITES_PER_KEY;

    private final Producer producer;
    private final Map<String, Optional<String>> latest = new HashMap<>();

    CompactionLoad(FullCluster cluster) {
        super(cluster, Duration.ofMillis(500), ROUND);
        cluster.createTopic(
                TOPIC,
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.bytes",
                        "4096",
                        "min.cleanable.dirty.ratio",
                        "0.01",
                        "remote.storage.enable",
                        "true"));
        producer = client.producer();
    }

    @Override
    void step(int number) {
        var key = "key-" + number / WRITES_PER_KEY;
        var value = Optional.of(Integer.toString(number)).filter(_ -> number % ROUND != ROUND - 1);
        producer.send(ProducerRecord.of(
                        TOPIC,
                        key.getBytes(UTF_8),
                        value.map(text -> text.getBytes(UTF_8)).orElse(null)))
                .join();
        latest.put(key, value);
    }

    @Override
    String check(int steps) {
        var records = Records.committed(client, TOPIC);
        var found = new HashMap<String, Optional<String>>();
        records.forEach(record -> found.put(record.keyText().orElseThrow(), record.valueText()));
        assertEquals(latest, found);
        assertTrue(records.size() < steps, "nothing was compacted");
        return "%d writes of %d keys, compacted to %d".formatted(steps, latest.size(), records.size());
    }
}
