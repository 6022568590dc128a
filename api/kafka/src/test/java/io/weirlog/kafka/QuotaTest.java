package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupPosition;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.fixture.Await;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own clients, beyond their quotas.
@Timeout(60)
class QuotaTest {
    private static final String VALUE = "v".repeat(100_000);

    @AutoClose
    private static TestNode node;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder).start();
        node.create("orders", 1);
    }

    private static void limit(String clientId, QuotaKey key, double value) {
        var subject = new QuotaSubject(Optional.empty(), Optional.of(QuotaSubject.Part.named(clientId)));
        node.client().admin().access().alterQuota(subject, Map.of(key, value), Set.of());
    }

    private static double longest(String metric, Map<MetricName, ? extends Metric> metrics) {
        return metrics.entrySet().stream()
                .filter(each -> each.getKey().name().equals(metric))
                .mapToDouble(each -> (double) each.getValue().metricValue())
                .max()
                .orElseThrow();
    }

    /// One record is worth 100 seconds, so even a slow machine exceeds the quotas.
    @Test
    void clientsReportThatTheyAreThrottled() throws Exception {
        node.create("dear", 1);
        limit("writer", QuotaKey.BYTES_WRITTEN_PER_SECOND, 1_000);
        try (var producer = KafkaClients.producer(node, Map.of("client.id", "writer"))) {
            producer.send(new ProducerRecord<>("dear", VALUE)).get();
            assertEquals(70_000, longest("produce-throttle-time-max", producer.metrics()), 31_000);
        }
        limit("fetcher", QuotaKey.BYTES_READ_PER_SECOND, 1_000);
        var consumer = KafkaClients.consumer(node, Map.of("client.id", "fetcher"));
        try {
            consumer.assign(List.of(new TopicPartition("dear", 0)));
            assertEquals(1, KafkaClients.poll(consumer, 1).size());
            assertEquals(70_000, longest("fetch-throttle-time-max", consumer.metrics()), 31_000);
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    @Test
    void clientsWithQuotasAdvanceInSmallSteps() throws Exception {
        limit("loader", QuotaKey.BYTES_WRITTEN_PER_SECOND, 500_000);
        try (var producer = KafkaClients.producer(node, Map.of("client.id", "loader"))) {
            for (int i = 0; i < 8; i++) {
                producer.send(new ProducerRecord<>("orders", 0, null, VALUE)).get();
            }
            var millis = longest("produce-throttle-time-max", producer.metrics());
            assertTrue(millis < 2_000, () -> millis + " ms");
        }
        limit("reader", QuotaKey.BYTES_READ_PER_SECOND, 400_000);
        try (var consumer = KafkaClients.consumer(node, Map.of("client.id", "reader"))) {
            consumer.assign(List.of(new TopicPartition("orders", 0)));
            assertEquals(8, KafkaClients.poll(consumer, 8).size());
            assertTrue(longest("fetch-size-max", consumer.metrics()) <= 400_000, "more than a second's worth at once");
            var millis = longest("fetch-throttle-time-max", consumer.metrics());
            assertTrue(millis < 2_000, () -> millis + " ms");
        }
    }

    @Test
    void aConsumerThatWaitsForItsQuotaStaysInItsGroupAndCommits() throws Exception {
        node.create("slow", 1);
        try (var producer = KafkaClients.producer(node, Map.of())) {
            producer.send(new ProducerRecord<>("slow", VALUE)).get();
        }
        limit("member", QuotaKey.BYTES_READ_PER_SECOND, 100);
        var configs = Map.<String, Object>of("client.id", "member", "group.id", "slow", "heartbeat.interval.ms", "50");
        var consumer = KafkaClients.consumer(node, configs);
        try {
            consumer.subscribe(List.of("slow"));
            assertEquals(1, KafkaClients.poll(consumer, 1).size());
            assertTrue(longest("fetch-throttle-time-max", consumer.metrics()) > 600_000);
            var before = longest("heartbeat-total", consumer.metrics());
            Await.await("it sends no heartbeats", () -> {
                consumer.poll(Duration.ofMillis(50));
                return longest("heartbeat-total", consumer.metrics()) >= before + 3;
            });
            consumer.commitSync(Duration.ofSeconds(20));
            assertEquals(
                    List.of(1L),
                    node.client().groups().committed("slow").values().stream()
                            .map(GroupPosition::nextOffset)
                            .toList());
        } finally {
            // By default it waits 30 seconds to close its fetch session over the throttled connection.
            consumer.close(CloseOptions.timeout(Duration.ofMillis(200)));
        }
    }

    @Test
    void partitionsBeyondTheQuotaAreRefused() throws Exception {
        limit("creator", QuotaKey.PARTITIONS_CREATED_PER_MINUTE, 5);
        var configs =
                Map.<String, Object>of("bootstrap.servers", KafkaSide.of(node).address(), "client.id", "creator");
        // The first is told to wait before it asks for anything else, and does.
        try (var first = Admin.create(configs);
                var second = Admin.create(configs)) {
            Admins.create(first, new NewTopic("first", 10, (short) 1));
            var refused = assertThrows(
                    ExecutionException.class,
                    () -> second.createTopics(
                                    List.of(new NewTopic("second", 1, (short) 1)),
                                    new CreateTopicsOptions().retryOnQuotaViolation(false))
                            .all()
                            .get());
            var throttled = assertInstanceOf(ThrottlingQuotaExceededException.class, refused.getCause());
            assertTrue(throttled.throttleTimeMs() > 30_000, () -> throttled.throttleTimeMs() + " ms");
        }
    }
}
