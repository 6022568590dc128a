package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.tools.consumer.group.ShareGroupCommand;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Share consumers on three nodes, where the leaders and the two coordinators of a group are different brokers.
@Tag("slow")
@Timeout(180)
class ShareClusterTest {
    private static final int PARTITIONS = 6;
    private static final int ROUND = 600;

    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 3, 3, KafkaSetup::in).startAll();
    }

    /// Each node restarts in turn while members of both modes work.
    @Test
    void noRecordIsLostAndNoConfirmedOneReturns() throws Exception {
        cluster.createTopic("jobs", PARTITIONS);
        ShareClients.configure(
                cluster.node(2),
                "workers",
                "share.auto.offset.reset=earliest",
                "share.record.lock.duration.ms=5000",
                "share.delivery.count.limit=100");
        var seen = ConcurrentHashMap.<String>newKeySet();
        var confirmed = ConcurrentHashMap.<String>newKeySet();
        var stops = new AtomicBoolean();
        var threads = Executors.newCachedThreadPool();
        var workers = Stream.of("batch_optimized", "record_limit", "record_limit")
                .map(mode -> ShareClients.consumer(
                        cluster.node(3),
                        "workers",
                        "jobs",
                        Map.of("share.acquire.mode", mode, "max.poll.records", 3, "default.api.timeout.ms", 5_000)))
                .map(consumer -> threads.submit(() -> work(consumer, seen, confirmed, stops)))
                .toList();
        try {
            for (int id = 1; id <= 3; id++) {
                int end = id * ROUND;
                KafkaClients.write(cluster.node(id), "jobs", PARTITIONS, end - ROUND, end);
                await(() -> seen.size() > end - ROUND);
                cluster.restart(id);
                await(() -> seen.size() + " records were delivered", () -> seen.size() == end);
            }
            try (var admin = Admins.of(cluster.node(1))) {
                await(() -> ShareClients.lag(admin, "workers") == 0);
            }
            await(() -> ShellCommand.run(
                            cluster.node(2), ShareGroupCommand::main, "--describe", "--group", "workers", "--state")
                    .matches("(?s).*Stable +3\\s*"));
            assertEquals(
                    1,
                    ShellCommand.run(cluster.node(3), ShareGroupCommand::main, "--list")
                            .lines()
                            .filter("workers"::equals)
                            .count());
        } finally {
            stops.set(true);
            threads.close();
            assertAll(workers.stream().map(worker -> worker::get));
        }
    }

    private static void work(
            ShareConsumer<String, String> consumer, Set<String> seen, Set<String> confirmed, AtomicBoolean stops) {
        try (consumer) {
            while (!stops.get()) {
                var records = consumer.poll(Duration.ofMillis(100));
                records.forEach(record -> seen.add(record.value()));
                commit(consumer).forEach((partition, error) -> {
                    if (error.isEmpty()) {
                        records.records(partition.topicPartition())
                                .forEach(record -> assertTrue(confirmed.add(record.value()), record::toString));
                    }
                });
            }
        }
    }

    /// Kafka's client reports a timeout either for each partition or for the whole call. Neither confirms a record.
    private static Map<TopicIdPartition, Optional<KafkaException>> commit(ShareConsumer<String, String> consumer) {
        try {
            return consumer.commitSync();
        } catch (TimeoutException _) {
            return Map.of();
        }
    }

    /// The lock outlasts the test.
    @Test
    void recordsReturnWhenTheirPartitionMoves() throws Exception {
        try (var admin = Admins.of(cluster.node(1))) {
            Admins.create(admin, new NewTopic("moving", Map.of(0, List.of(1))));
            ShareClients.configure(admin, "movers", "share.record.lock.duration.ms=3600000")
                    .get();
            var partition = new TopicPartition("moving", 0);
            admin.alterShareGroupOffsets("movers", Map.of(partition, 0L)).all().get();
            KafkaClients.write(cluster.node(1), "moving", 1, 0, 1);
            try (var holder = new ShareWire(cluster.node(1), "movers", "moving");
                    var next = ShareClients.consumer(cluster.node(3), "movers", "moving", Map.of())) {
                assertEquals(1, holder.take(1).size());
                admin.alterPartitionReassignments(
                                Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(2)))))
                        .all()
                        .get();

                assertEquals(
                        Optional.of((short) 1),
                        ShareClients.poll(next).getFirst().deliveryCount());
                var redirect = holder.ask(holder.next(1));
                assertEquals(
                        Errors.NOT_LEADER_OR_FOLLOWER.code(),
                        ShareWire.partition(redirect).errorCode());
                assertEquals(
                        KafkaSide.of(cluster.node(2)).port(),
                        redirect.nodeEndpoints().find(2).port());
            }
        }
    }
}
