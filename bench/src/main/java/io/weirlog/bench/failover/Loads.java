package io.weirlog.bench.failover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/// Loads that are no faults, so no broker may be demoted for them.
final class Loads {
    static final String LARGE_TOPIC = "large";

    private static final int SPINNERS_PER_PROCESSOR = 4;
    /// At this rate, the two copies of one batch take longer than a session or a probe may.
    private static final int NARROW_MEGABITS = 4;

    private static final int BATCH_BYTES = 900_000;

    private Loads() {}

    static <T> T withFullProcessors(Callable<T> work) throws Exception {
        var spinners = new ArrayList<Process>();
        try {
            for (int i = 0; i < SPINNERS_PER_PROCESSOR * Runtime.getRuntime().availableProcessors(); i++) {
                // A spinner ends by itself if the benchmark is interrupted.
                spinners.add(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done").start());
            }
            return work.call();
        } finally {
            spinners.forEach(Process::destroyForcibly);
        }
    }

    /// Narrows a node's cable, and writes one large batch to each partition at once, again and again.
    static void writeOverNarrowLink(Stage stage, int node, Duration length) throws Exception {
        var value = new byte[BATCH_BYTES];
        new Random(0).nextBytes(value);
        Map<String, Object> config = stage.cluster.kafkaClient(stage.kafkaAddresses);
        stage.network.narrow(node, NARROW_MEGABITS);
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            long begun = System.currentTimeMillis();
            int batches = 0;
            while (System.currentTimeMillis() < begun + length.toMillis()) {
                var sends = IntStream.range(0, Clients.KEYS.size())
                        .mapToObj(partition -> producer.send(new ProducerRecord<>(LARGE_TOPIC, partition, null, value)))
                        .toList();
                for (var send : sends) {
                    send.get();
                    batches++;
                }
            }
            System.err.printf(
                    "%d batches of %d kB in %d s, with %d Mbit/s at node %d%n",
                    batches, BATCH_BYTES / 1000, (System.currentTimeMillis() - begun) / 1000, NARROW_MEGABITS, node);
        } finally {
            stage.network.widen(node);
        }
    }
}
