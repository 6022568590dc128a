package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's consumer pays nothing for its quiet partitions.
@Tag("slow")
class WideFetchTest {
    private static final int PARTITIONS = 1_000;
    private static final int RECORDS = 50;

    @Test
    void aRecordCostsTheBytesOfOnePartition(@TempDir Path folder) throws Exception {
        // A fetch that missed a record would wait longer than the test does.
        Map<String, Object> configs = Map.of("fetch.max.wait.ms", 60_000, "request.timeout.ms", 90_000);
        try (var node = KafkaSetup.in(folder).start()) {
            node.create("wide", PARTITIONS);
            var consumer = KafkaClients.consumer(node, configs);
            try {
                var all = IntStream.range(0, PARTITIONS)
                        .mapToObj(number -> new TopicPartition("wide", number))
                        .toList();
                consumer.assign(all);
                all.forEach(consumer::position);
                double before = 0;
                for (int i = -3; i < RECORDS; i++) {
                    before = i == 0 ? bytes(consumer) : before;
                    int partition = Math.floorMod(i * 37, PARTITIONS);
                    node.append("wide", partition, "v".repeat(100));
                    assertEquals(
                            partition, KafkaClients.poll(consumer, 1).getFirst().partition());
                }
                double each = (bytes(consumer) - before) / RECORDS;
                assertTrue(each > 100 && each < 389, each + " bytes for each record; Kafka's broker needs 354");
            } finally {
                consumer.close(CloseOptions.timeout(Duration.ZERO));
            }
        }
    }

    private static double bytes(Consumer<?, ?> consumer) {
        return consumer.metrics().values().stream()
                .filter(metric -> metric.metricName().group().equals("consumer-metrics")
                        && metric.metricName().name().endsWith("ing-byte-total"))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }
}
