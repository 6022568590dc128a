package io.weirlog.simulation.cluster;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Retention stops at the oldest unfinished job of a queue.
@Tag("slow")
@VirtualTime
class QueueHoldsTest {
    /// Longer than the retention of these tests, two of its passes, and two rounds of the holds.
    private static final Duration EXPIRY = Duration.ofSeconds(150);

    private static final Map<String, String> BRIEF = Map.of("retention.ms", "10000");
    private static final QueueSettings.Builder DEFAULTS = QueueSettings.newBuilder();

    @Test
    void jobsOutliveTheRetentionAndExpireOnceTheyAreFinished() {
        var cluster = new VirtualCluster(1, 1).startAll();
        var node = cluster.node(1);
        node.create("mail", 1, BRIEF);
        var queue = new TestQueue(node.channel, "mail").create(DEFAULTS);
        node.write("mail", 0, 0, 99);
        queue.stub()
                .put(SomeRequests.putRequest("mail", "last").toBuilder()
                        .setRequestId(Uuids.bytes(UUID.randomUUID()))
                        .build());
        cluster.runFor(EXPIRY);
        assertTrue(queue.describe().getSettings().getHold());

        var jobs = queue.take(100);
        assertEquals(0, queue.figures().getGone());
        queue.settle(JobOutcome.JOB_OUTCOME_DONE, jobs);
        cluster.runFor(EXPIRY);
        assertEquals(101, start(node, "mail"), "the marker of the put expires too");
    }

    @Test
    void finishingAJobDeletesNothing() {
        var cluster = new VirtualCluster(1, 1).startAll();
        var node = cluster.node(1);
        var queue = new TestQueue(node.channel, "mail").create(DEFAULTS);
        node.write("mail", 0, 0, 100);
        queue.settle(JobOutcome.JOB_OUTCOME_DONE, queue.take(100));
        cluster.runFor(EXPIRY);
        assertEquals(100, node.values("mail", 0).size());
    }

    @Test
    void aHoldEndsWithItsSettingItsTopicAndItsQueueAlsoAcrossACrash() {
        var cluster = new VirtualCluster(1, 1).startAll();
        var node = cluster.node(1);
        var topics = List.of("altered", "removed", "deleted", "shared", "kept");
        topics.forEach(topic -> node.create(topic, 1, BRIEF));
        queue(node, "altered").alter(AlterQueueRequest.newBuilder().setSettings(noHold()));
        queue(node, "removed").alter(AlterQueueRequest.newBuilder().addRemoveTopics("removed"));
        var deleted = queue(node, "deleted");
        var group = new TestQueue(node.channel, "shared")
                .create(QueueSettings.newBuilder().putShareConfigs("kafka.resource", "group"));
        assertFalse(group.describe().getSettings().getHold());
        queue(node, "kept");
        topics.forEach(topic -> node.write(topic, 0, 0, 5));
        deleted.delete();

        cluster.crash(1);
        cluster.startAll().runFor(EXPIRY);
        assertEquals(
                List.of(5L, 5L, 5L, 5L, 0L),
                topics.stream().map(topic -> start(cluster.node(1), topic)).toList());
    }

    @Test
    void noReplicaDeletesWhileTheCoordinatorIsAwayButOtherTopicsExpire() {
        var cluster = new VirtualCluster(3, 1).startAll();
        var node = cluster.node(1);
        List.of("mail", "plain")
                .forEach(topic -> node.admin().createTopic(SomeRequests.topicRequestOn(topic, BRIEF, 1)));
        queue(node, "mail");
        List.of("mail", "plain").forEach(topic -> node.write(topic, 0, 0, 5));

        // One of three replicas of __queues commits nothing, so no coordinator loads after the restart.
        cluster.kill(2);
        cluster.kill(3);
        cluster.kill(1);
        cluster.start(1);
        cluster.runFor(EXPIRY);
        assertEquals(List.of(0L, 5L), List.of(start(cluster.node(1), "mail"), start(cluster.node(1), "plain")));
    }

    @Test
    void theArchiveKeepsJobsWhoseLocalCopiesGo() {
        var cluster = new VirtualCluster(1, 1)
                .withArchive(new FaultyStore())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "5000")
                .startAll();
        var node = cluster.node(1);
        node.create("mail", 1, Map.of("retention.ms", "10000", "remote.storage.enable", "true"));
        var queue = queue(node, "mail");
        node.write("mail", 0, 0, 5);
        cluster.runFor(EXPIRY);
        assertEquals(5, node.replicas("mail").getFirst().getLogStartOffset());
        assertEquals(0, start(node, "mail"));

        queue.settle(JobOutcome.JOB_OUTCOME_DONE, queue.take(5));
        cluster.runFor(EXPIRY);
        assertEquals(5, start(node, "mail"));
    }

    @Test
    void retentionQueueWaitsForEveryHold() {
        var cluster = new VirtualCluster(1, 1).startAll();
        var node = cluster.node(1);
        node.create("mail", 1, Map.of("retention.queue", "mail"));
        var owner = queue(node, "mail");
        var second = new TestQueue(node.channel, "audit");
        second.stub()
                .createQueue(CreateQueueRequest.newBuilder()
                        .setQueue("audit")
                        .addTopics(QueueTopic.newBuilder().setTopic("mail"))
                        .build());
        node.write("mail", 0, 0, 5);
        owner.settle(JobOutcome.JOB_OUTCOME_DONE, owner.take(5));
        second.settle(JobOutcome.JOB_OUTCOME_DONE, second.take(2));
        cluster.runFor(Duration.ofSeconds(15));
        assertEquals(2, start(node, "mail"));
    }

    @Test
    void aTopicThatIsCreatedAgainIsHeldAgain() {
        var cluster = new VirtualCluster(1, 1).startAll();
        var node = cluster.node(1);
        queue(node, "mail");
        node.deleteTopic("mail");
        node.create("mail", 1, BRIEF);
        await(() -> node.image().topic("mail").orElseThrow().configs().containsKey("retention.holds"));
        node.write("mail", 0, 0, 5);
        cluster.runFor(EXPIRY);
        assertEquals(0, start(node, "mail"));
    }

    private static QueueSettings.Builder noHold() {
        return QueueSettings.newBuilder().setHold(false);
    }

    private static TestQueue queue(VirtualNode node, String name) {
        return new TestQueue(node.channel, name).create(DEFAULTS);
    }

    private static long start(VirtualNode node, String topic) {
        return node.describe(topic).getPartitions(0).getLogStartOffset();
    }
}
