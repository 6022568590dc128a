package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DescribeReplicasRequest;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.JobOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Queues meet `retention.queue` and compaction.
@Tag("slow")
@VirtualTime
class QueueRetentionTest {
    private static final int JOBS = 40;
    private static final int KEYS = 2;

    /// Each job fills a segment.
    private static final int JOB_BYTES = 3_000;

    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "segment.bytes", "4096", "min.cleanable.dirty.ratio", "0.01");

    @Test
    void recordsFromBeforeTheQueueStayUntilAnOperatorDeletesThem() {
        var node = new VirtualCluster(1, 1).startAll().node(1);
        node.create("mail", 2);
        node.write("mail", 0, 0, 100);
        var queue = new TestQueue(node.channel, "mail")
                .create(TestQueue.settings().setStart(SettingsMessages.position(Start.LATEST)));
        for (int partition : List.of(0, 1)) {
            node.append("mail", partition, "new");
            queue.done(queue.takeOne());
        }
        node.client().admin().alterTopic("mail", Map.of("retention.queue", "mail"), Set.of());
        // The second partition shows that a round of deletions has passed.
        await(() -> node.fetch("mail", 1, 1).getLogStartOffset() == 1);
        assertEquals(0, node.fetch("mail", 0, 101).getLogStartOffset());
        assertEquals(List.of(FindingKind.FINDING_KIND_QUEUE_RETENTION_HELD), queue.findings());
        awaitNotice(node, "records from before their queue began: mail.");

        node.client().admin().deleteRecords(Map.of(new PartitionRef("mail", 0), 100L));
        await(() -> node.fetch("mail", 0, 101).getLogStartOffset() == 101);
        await(() -> retentionNotices(node).isEmpty());
    }

    @Test
    void healthNamesTopicsThatWaitForAQueueWhichDoesNotWorkThem() {
        var node = new VirtualCluster(1, 1).startAll().node(1);
        node.create("mail", 1, Map.of("retention.queue", "mail"));
        node.create("dead", 1, Map.of("retention.queue", "mail"));
        awaitNotice(node, "does not work them: dead, mail.");
        new TestQueue(node.channel, "mail").create(TestQueue.settings().setDeadTopic("dead"));
        awaitNotice(node, "does not work them: dead.");
    }

    private static void awaitNotice(VirtualNode node, String part) {
        await(() -> retentionNotices(node).toString().contains(part));
    }

    private static List<String> retentionNotices(VirtualNode node) {
        return node.client().admin().health().notices().stream()
                .filter(notice -> notice.contains("retention.queue"))
                .toList();
    }

    @Test
    void noReplicaCompactsTheJobsOfItsRetentionQueueAndLaterQueuesCountThem() {
        var cluster = new VirtualCluster(2, 1);
        var node = cluster.with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "50")
                .startAll()
                .node(1);
        fill(node, "held", Map.of("retention.queue", "held"));
        fill(node, "plain", Map.of());
        awaitStoredJobs(cluster, "plain", KEYS + 1);
        assertEquals(List.of(JOBS, JOBS), storedJobs(cluster, "held"));

        var held = new TestQueue(node.channel, "held").create(TestQueue.settings());
        held.settle(JobOutcome.JOB_OUTCOME_DONE, held.take(JOBS / 2));
        awaitStoredJobs(cluster, "held", KEYS + JOBS / 2);
        assertEquals(JOBS / 2, held.take(JOBS / 2).getFirst().getRecord().getOffset());
        assertEquals(0, held.figures().getGone());

        var plain = new TestQueue(node.channel, "plain").create(TestQueue.settings());
        plain.take(KEYS + 1);
        assertEquals(JOBS - KEYS - 1, plain.figures().getGone());
        assertEquals(JOBS - KEYS - 1, plain.figures().getGoneBy().getCompaction());
    }

    @Test
    void noReplicaCompactsTheJobsOfAHoldingQueue() {
        var cluster = new VirtualCluster(2, 1);
        var node = cluster.with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "50")
                .startAll()
                .node(1);
        create(node, "held", Map.of());
        var held = new TestQueue(node.channel, "held").create(TestQueue.settings());
        fill(node, "held");
        cluster.runFor(Duration.ofSeconds(15));
        assertEquals(List.of(JOBS, JOBS), storedJobs(cluster, "held"));

        held.settle(JobOutcome.JOB_OUTCOME_DONE, held.take(JOBS / 2));
        awaitStoredJobs(cluster, "held", KEYS + JOBS / 2);
        assertEquals(0, held.figures().getGone());
    }

    private static void fill(VirtualNode node, String topic, Map<String, String> configs) {
        create(node, topic, configs);
        fill(node, topic);
    }

    private static void create(VirtualNode node, String topic, Map<String, String> configs) {
        node.admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(1)
                        .setReplicationFactor(2)
                        .putAllConfigs(COMPACTED)
                        .putAllConfigs(configs)
                        .putConfigs("compression.type", "uncompressed")
                        .build());
    }

    private static void fill(VirtualNode node, String topic) {
        var producer = node.client().producer();
        for (int i = 0; i < JOBS; i++) {
            producer.send(ProducerRecord.of(topic, "key " + i % KEYS, "x".repeat(JOB_BYTES - 100)))
                    .join();
        }
    }

    private static void awaitStoredJobs(VirtualCluster cluster, String topic, int jobs) {
        await(() -> storedJobs(cluster, topic).equals(List.of(jobs, jobs)));
    }

    private static List<Integer> storedJobs(VirtualCluster cluster, String topic) {
        var request = DescribeReplicasRequest.newBuilder();
        request.addPartitionsBuilder().setTopic(topic);
        return Stream.of(1, 2)
                .map(id -> cluster.node(id)
                        .admin()
                        .describeReplicas(request.build())
                        .getReplicas(0))
                .map(replica -> Math.round((float) replica.getSizeBytes() / JOB_BYTES))
                .toList();
    }
}
