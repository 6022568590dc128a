package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Futures;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionImport;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.common.OffsetGaps;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.log.ContiguousBatches;
import io.weirlog.record.CopiedMarker;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.ErrorReason;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A topic that is copied from elsewhere: who may write, and who reads it afterwards.
class ImportTest {
    private static final int BROKERS = 3;
    /// This time is recent, because retention would delete older records while a test runs.
    private static final long NOW = System.currentTimeMillis() - 3_600_000;

    @TempDir
    private static Path folder;

    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = KafkaSetup.cluster(folder, BROKERS).startAll();
    }

    private static PartitionRef importing(String topic) {
        cluster.node(1).client().admin().createTopic(new NewTopic(topic, 1, BROKERS, Map.of("importing", "true")));
        return new PartitionRef(topic, 0);
    }

    private static void open(String topic) {
        cluster.node(1).client().admin().alterTopic(topic, Map.of(), Set.of("importing"));
    }

    /// Ten offsets with three records.
    private static void append(PartitionImport copy) {
        var base = copy.position();
        copy.append(ImportedBatches.of(base, base + 10, NOW, base + 1, base + 2, base + 8));
    }

    @Test
    void othersWriteOnlyOnceItIsOpen() throws Exception {
        var partition = importing("closed");
        var client = cluster.node(1).client();
        try (var producer = client.producer();
                var kafka = KafkaClients.producer(cluster.node(2), Map.of())) {
            var refused = assertInstanceOf(
                    WeirlogException.class,
                    assertThrows(
                                    CompletionException.class,
                                    () -> producer.send("closed", "x").join())
                            .getCause());
            assertEquals(ErrorReason.ERROR_REASON_POLICY_VIOLATION, refused.reason());
            assertEquals(Map.of("topic", "closed", "config", "importing"), refused.metadata());
            var failure = assertThrows(
                    ExecutionException.class,
                    () -> kafka.send(new ProducerRecord<>("closed", "x")).get());
            assertInstanceOf(PolicyViolationException.class, failure.getCause());
            assertTrue(String.valueOf(failure.getMessage()).contains("closed to writers"), failure::toString);

            try (var copy = client.importTo(partition, 0)) {
                append(copy);
                copy.flush();
            }
            open("closed");
            assertEquals(10, producer.send("closed", "x").join().offset().orElseThrow());
            assertEquals(
                    11, kafka.send(new ProducerRecord<>("closed", "x")).get().offset());
            try (var copy = client.importTo(partition, 12)) {
                append(copy);
                var late = assertThrows(WeirlogException.class, copy::flush);
                assertEquals(ErrorReason.ERROR_REASON_POLICY_VIOLATION, late.reason());
            }
        }
    }

    /// Kafka's consumer ends an aborted range at the producer's next abort marker, and ignores commit markers.
    @Test
    void aMarkerOfAPromotionAbortsCommittedTransactions() throws Exception {
        var configs = Map.of("importing", "true", "mirror", "copy/0/other/" + new UUID(1, 2));
        var client = cluster.node(1).client();
        client.admin().createTopic(new NewTopic("late", 1, BROKERS, configs));
        try (var copy = client.importTo(new PartitionRef("late", 0), 0)) {
            var batches = new ContiguousBatches(0, copy::append);
            for (var outcome : List.of(Outcome.COMMIT, Outcome.COMMIT, Outcome.ABORT, Outcome.COMMIT)) {
                long base = batches.end();
                batches.add(RecordBatch.of(ImportedBatches.of(base, base + 1, NOW, base)), 0, OptionalLong.of(7));
                batches.add(new CopiedMarker(7, outcome, 2, OptionalLong.empty()), base + 1, NOW);
            }
            batches.add(new CopiedMarker(7, Outcome.ABORT, 2, OptionalLong.of(2)), 8, NOW);
            batches.add(new CopiedMarker(7, Outcome.ABORT, 2, OptionalLong.of(6)), 9, NOW);
            batches.add(RecordBatch.of(ImportedBatches.of(10, 11, NOW, 10)), 0, OptionalLong.of(7));
            batches.add(new CopiedMarker(7, Outcome.COMMIT, 2, OptionalLong.empty()), 11, NOW);
            batches.finish(12);
            copy.flush();
        }

        for (var fetchBytes : List.of("1", "100000")) {
            var settings = Map.<String, Object>of(
                    "isolation.level", "read_committed", "max.partition.fetch.bytes", fetchBytes);
            try (var consumer = KafkaClients.consumer(cluster.node(2), settings)) {
                var partition = new TopicPartition("late", 0);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 0);
                var offsets = new ArrayList<Long>();
                Await.await(() -> {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
                    return offsets.contains(10L);
                });
                assertEquals(List.of(0L, 10L), offsets);
            }
        }
    }

    @Test
    void aStandbySaysSoAndHidesItsMark() throws Exception {
        var configs = Map.of("importing", "true", "mirror", "copy/0/other/" + new UUID(1, 2));
        cluster.node(1).client().admin().createTopic(new NewTopic("copy", 1, BROKERS, configs));
        try (var kafka = KafkaClients.producer(cluster.node(2), Map.of());
                var admin = Admins.of(cluster.node(2))) {
            var failure = assertThrows(
                    ExecutionException.class,
                    () -> kafka.send(new ProducerRecord<>("copy", "x")).get());
            assertInstanceOf(PolicyViolationException.class, failure.getCause());
            assertTrue(String.valueOf(failure.getMessage()).contains("standby"), failure::toString);

            var topic = new ConfigResource(ConfigResource.Type.TOPIC, "copy");
            admin.describeConfigs(List.of(topic))
                    .all()
                    .get()
                    .values()
                    .forEach(config -> assertNull(config.get("mirror")));
            var change = new AlterConfigOp(new ConfigEntry("mirror", "promoted/1"), AlterConfigOp.OpType.SET);
            assertThrows(
                    ExecutionException.class,
                    () -> admin.incrementalAlterConfigs(Map.of(topic, List.of(change)))
                            .all()
                            .get());
        }
    }

    @Test
    void theGapOfAFailoverIsNoLagOnAnIdlePartitionAndHidesNoRecord() throws Exception {
        var admin = cluster.node(1).client().admin();
        var partition = new TopicPartition("failed-over", 0);
        long end = 10L + OffsetGaps.UNIT;
        try (var copy = cluster.node(1).client().importTo(importing(partition.topic()), 0)) {
            append(copy);
            copy.append(ContiguousBatches.gap(10, end));
            copy.flush();
        }
        var gaps = OffsetGaps.NONE.with(OffsetGaps.Gap.after(List.of(10L), 0));
        admin.alterTopic(partition.topic(), Map.of("offset.gaps", gaps.text()), Set.of("importing"));

        try (var consumer = KafkaClients.consumer(cluster.node(2), Map.of("group.id", "idle"));
                var producer = KafkaClients.producer(cluster.node(2), Map.of())) {
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(10)));
            await(() -> committed(partition) == end);

            producer.send(new ProducerRecord<>(partition.topic(), "new")).get();
            assertEquals(10, committed(partition));
            consumer.seek(partition, 60);
            var offsets = new ArrayList<Long>();
            await(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> offsets.add(record.offset()));
                return !offsets.isEmpty();
            });
            assertEquals(List.of(end), offsets);
        }
    }

    private static long committed(TopicPartition partition) {
        try (var admin = Admins.of(cluster.node(3))) {
            var offsets =
                    Futures.getUnchecked(admin.listConsumerGroupOffsets("idle").partitionsToOffsetAndMetadata());
            return Objects.requireNonNull(offsets.get(partition)).offset();
        }
    }

    @Test
    void whatIsTakenByOtherBatchesIsRefused() {
        var partition = importing("taken");
        var client = cluster.node(1).client();
        try (var copy = client.importTo(partition, 0);
                var other = client.importTo(partition, 0)) {
            append(copy);
            copy.flush();
            other.append(ImportedBatches.of(0, 10, NOW, 5));
            var refused = assertThrows(WeirlogException.class, other::flush);
            assertEquals(ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET, refused.reason());
            assertThrows(IllegalArgumentException.class, () -> copy.append(ImportedBatches.of(11, 12, NOW, 11)));
        }
    }

    /// Batches under way when the leader goes are sent to the next one, whatever became of them.
    @Test
    @Tag("slow")
    void anImportOutlivesItsLeaders() throws Exception {
        var partition = importing("moving");
        var client = cluster.node(1).client();
        var batches = 3_000;
        var drained = OptionalInt.empty();
        try (var copy = client.importTo(partition, 0)) {
            for (var i = 0; i < batches; i++) {
                append(copy);
                if (i % 1_000 == 500) {
                    var leader = client.admin()
                            .describeTopic("moving")
                            .partitions()
                            .getFirst()
                            .leader()
                            .orElseThrow()
                            .broker();
                    drained.ifPresent(broker -> client.admin().cancelDrain(new BrokerId(broker)));
                    client.admin().drainBroker(leader);
                    drained = OptionalInt.of(leader.value());
                }
            }
            copy.flush();
        }
        drained.ifPresent(broker -> client.admin().cancelDrain(new BrokerId(broker)));
        assertTrue(
                client.admin().describeTopic("moving").partitions().getFirst().leaderEpoch() > 0);
        open("moving");

        var expected = new ArrayList<Long>();
        for (var base = 0L; base < 10L * batches; base += 10) {
            expected.add(base + 1);
            expected.add(base + 2);
            expected.add(base + 8);
        }
        var read = KafkaClients.read(cluster.node(2), "moving", expected.size());
        assertEquals(expected, read.stream().map(ConsumerRecord::offset).toList());
        assertEquals(NOW + 8, read.get(2).timestamp());
        assertEquals("8", read.get(2).key());
    }

    @Test
    void toolsCommitForGroupsWithTheirNotes() {
        var partition = importing("read");
        var client = cluster.node(1).client();
        try (var copy = client.importTo(partition, 0)) {
            append(copy);
            copy.flush();
        }
        var position = new GroupPosition(10, "a note");
        assertEquals(Map.of(), client.groups().commit("readers", Map.of(partition, position)));
        assertEquals(Map.of(partition, position), client.groups().committed("readers"));
        var beyond = client.groups().commit("readers", Map.of(partition, GroupPosition.of(11)));
        assertEquals(Set.of(partition), beyond.keySet());
        assertEquals(Map.of(partition, position), client.groups().committed("readers"));
    }
}
