package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.refusal;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.TrashRestore;
import io.weirlog.server.Uuids;
import io.weirlog.server.mover.MoverScenarios;
import io.weirlog.server.mover.SomeQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The scenarios on three nodes, and those with outages and quotas.
@Tag("slow")
@VirtualTime
class MoversClusterTest extends MoverScenarios {
    private VirtualCluster cluster;

    @BeforeEach
    void start() {
        cluster = new VirtualCluster(3, 3).startAll();
    }

    @Override
    protected SomeQueue queue(String name) {
        return SomeQueue.create(cluster.node(1), name);
    }

    private void awaitInSync() {
        await("all replicas are in sync", () -> metric("weirlog_cluster_partitions_under_replicated", 1, 2, 3) == 0);
    }

    private long metric(String name, int... nodes) {
        long sum = 0;
        for (int node : nodes) {
            sum += cluster.node(node)
                    .metrics()
                    .lines()
                    .filter(line -> line.replaceFirst("node=\"\\d+\",?", "").startsWith(name))
                    .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
        return sum;
    }

    @Test
    void unavailableAndDeletedTopicsHoldUpNoOther() {
        // The internal topics get their replicas while all nodes run.
        var first = queue("first");
        first.put(first.request(1, "a"));
        first.awaitValues("first", "a");
        var queue = queue("outage");
        var away = CreateTopicRequest.newBuilder().setName("away");
        IntStream.range(0, SomeQueue.PARTITIONS)
                .forEach(_ -> away.addReplicasBuilder().addBrokerIds(3));
        queue.node().admin().createTopic(away.build());
        queue.node().createTopic("deleted", 1, Map.of());
        awaitInSync();
        cluster.stop(3);
        queue.put(queue.request(3_600_000, "a", "b", "c").setTopic("deleted"));
        queue.node().client().admin().deleteTopic("deleted");
        queue.node().createTopic("deleted", 1, Map.of());
        queue.put(queue.request(500, "d", "e").setTopic("away"));
        queue.put(queue.request(500, "f"));
        queue.awaitValues("outage", "f");
        await(() -> metric("weirlog_delayed_overdue_jobs", 1, 2) == 2);
        await(() -> metric("weirlog_delayed_jobs{topic=\"away\"", 1, 2) == 2);
        cluster.start(3);
        queue.awaitValues("away", "d", "e");
        await(() -> metric("weirlog_delayed_dropped_jobs", 1, 2, 3) == 3);
        assertEquals(List.of(), queue.node().values("deleted", 0));
    }

    @Test
    void theTrashKeepsDelayedRecordsOutsideTheirQuota() {
        var queue = queue("trashed");
        var client = queue.node().client();
        var access = client.admin().access();
        var subject = new CapacitySubject.Topics("trashed");
        access.alterCapacityQuota(subject, Map.of(CapacityKey.STORED_BYTES, 1L << 30), Set.of(), Optional.empty());
        LongSupplier used =
                () -> access.listCapacityQuotas().getLast().used().getOrDefault(CapacityKey.STORED_BYTES, -1L);
        var jobs = "weirlog_delayed_jobs{topic=\"trashed\"";
        queue.put(queue.request(MONTH_MILLIS, "a", "b"));
        await(() -> used.getAsLong() > 0 && metric(jobs, 1, 2, 3) == 2);

        client.admin().deleteTopic("trashed");
        await(() -> used.getAsLong() == 0 && metric(jobs, 1, 2, 3) == 0);

        assertEquals(
                List.of(),
                client.trash()
                        .restore(TrashRestore.of("trashed"), Duration.ofMinutes(1), _ -> {})
                        .problems());
        await(() -> used.getAsLong() > 0 && metric(jobs, 1, 2, 3) == 2);
    }

    /// A large batch is older than a millisecond when it reaches a leader on another node.
    @Test
    void recordsThatTheirLeaderRefusesHoldUpNoOther() {
        var queue = queue("refused");
        var large = "x".repeat(900_000);
        queue.alterTopic(queue.results(), "message.timestamp.before.max.ms", "0");
        for (int partition = 0; partition < SomeQueue.PARTITIONS; partition++) {
            queue.put(queue.request(500, large).setTopic(queue.results()).setPartition(partition));
        }
        queue.put(queue.request(500, "behind"));
        queue.awaitValues(queue.name(), "behind");
        await(() -> metric("weirlog_delayed_overdue_jobs", 1, 2, 3) > 0);
        queue.alterTopic(queue.results(), "message.timestamp.before.max.ms", "3600000");
        await(() -> metric("weirlog_delayed_overdue_jobs", 1, 2, 3) == 0);
        for (int partition = 0; partition < SomeQueue.PARTITIONS; partition++) {
            int number = partition;
            await(() -> queue.node().values(queue.results(), number).contains(large));
        }
    }

    @Test
    void delayedRecordsFillTheirQuotaAndStillArrive() {
        var queue = queue("limited");
        queue.node().limitStoredBytes("limited", 1_000_000);
        for (int partition = 0; partition < SomeQueue.PARTITIONS; partition++) {
            queue.put(queue.request(6_000, "due").setPartition(partition));
        }
        var large = queue.request(MONTH_MILLIS, "x".repeat(400_000)).setRequestId(Uuids.bytes(UUID.randomUUID()));
        queue.put(large);
        // Each broker measures the use for itself, and refuses appends by its own figure.
        for (int id = 1; id <= 3; id++) {
            var access = cluster.node(id).client().admin().access();
            await(() -> access.listCapacityQuotas().stream()
                    .anyMatch(quota -> quota.used().getOrDefault(CapacityKey.STORED_BYTES, 0L) > 1_200_000));
        }
        queue.awaitValues("limited", "due", "due", "due");
        assertEquals(
                ErrorReason.ERROR_REASON_QUOTA_FULL, refusal(() -> queue.put(queue.request(MONTH_MILLIS, "more"))));
        assertTrue(queue.put(large).getRepeated());
        for (int partition = 0; partition < SomeQueue.PARTITIONS; partition++) {
            var write = queue.finishing(List.of(), "more").clearReceipts();
            write.getRecordsBuilder(0).setPartition(partition);
            assertEquals(ErrorReason.ERROR_REASON_QUOTA_FULL, refusal(() -> queue.write(write)));
        }
    }

    @Test
    void deliveredRecordsGiveTheirRoomBack() {
        var queue = queue("room");
        for (int i = 0; i < 40; i++) {
            queue.put(queue.request(500, "x".repeat(1_000_000)));
        }
        queue.awaitFigures(figures -> figures.getReady() >= 40 && figures.getDelayed() == 0);
        var size = "weirlog_topic_size_bytes{topic=\"__delayed\"";
        await(() -> metric(size, 1) + " bytes stay", () -> metric(size, 1) > 0 && metric(size, 1) < 20_000_000);
    }

    @Test
    void nextLeadersResumeDelayedAndDyingJobs() {
        var queue = queue("failover");
        var values = IntStream.range(0, 60).mapToObj(Integer::toString).toArray(String[]::new);
        queue.node().client().admin().deleteTopic(queue.deadTopic());
        queue.put(queue.request(0, values));
        queue.settle(queue.take(values.length), JobOutcome.JOB_OUTCOME_BURY, "");
        for (int i = 0; i < values.length; i++) {
            queue.put(queue.request(1 + 200L * i, values[i]).setTopic(queue.results()));
        }
        for (int node = 1; node <= 3; node++) {
            awaitInSync();
            cluster.restart(node);
        }
        var after = new SomeQueue(cluster.node(1), queue.name());
        after.awaitFigures(figures -> figures.getDying() == values.length);
        after.node().createTopic(after.deadTopic(), SomeQueue.PARTITIONS, Map.of());
        after.awaitFigures(figures -> figures.getDead() == values.length && figures.getDying() == 0);
        after.awaitValues(after.deadTopic(), values);
        after.awaitValues(after.results(), values);
        assertEquals(25, after.kick(25));
        after.take(25);
        assertEquals(35, after.kick(0));
        after.take(35);
    }
}
