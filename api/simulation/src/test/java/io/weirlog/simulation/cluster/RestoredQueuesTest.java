package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.ResourceType;
import io.weirlog.client.TrashRestore;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.server.restore.StoreScene;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A restored queue loses neither the jobs that it held nor those that it gives up.
@Tag("slow")
@VirtualTime
class RestoredQueuesTest {
    /// Longer than the retention of these tests, and a pass of it.
    private static final Duration EXPIRY = Duration.ofSeconds(75);

    private final FaultyStore store = new FaultyStore();
    private final StoreScene scene = new StoreScene(() -> store);

    private VirtualCluster cluster() {
        return new VirtualCluster(1, 1)
                .withArchive(store)
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "1000")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "2000");
    }

    /// Leaves ten jobs in the topic `mail`, which are older than its retention.
    private TestQueue withOverdueJobs(VirtualCluster cluster) throws IOException {
        var node = cluster.node(1);
        node.create("mail", 1, Map.of("retention.ms", "10000"));
        var queue = new TestQueue(node.channel, "mail").create(QueueSettings.newBuilder());
        scene.archive(node, "mail", 10);
        cluster.runFor(Duration.ofSeconds(15));
        return queue;
    }

    private static void assertBuriesTen(TestQueue queue) {
        queue.settle(JobOutcome.JOB_OUTCOME_BURY, queue.take(10));
        await(() -> queue.figures().getDeadLetters() == 10);
    }

    private VirtualNode restored(VirtualCluster cluster, RestoreOptions options) {
        var node = cluster.node(1);
        scene.backupOf(node.client());
        assertEquals(List.of(), restore(node.client(), options).problems());
        return node;
    }

    @Test
    void overdueJobsAndADeadTopicComeWithATopicOfAnotherCluster() throws IOException {
        RestoreOptions options;
        try (var old = cluster().startAll()) {
            withOverdueJobs(old);
            var backup = scene.backupName(old.node(1).client());
            options = new RestoreOptions(Optional.of(backup), Optional.of("mail"), Optional.empty(), true);
        }
        try (var next = cluster().startAll()) {
            next.runFor(EXPIRY);
            var node = restored(next, options);
            next.runFor(EXPIRY);
            assertBuriesTen(new TestQueue(node.channel, "mail"));
        }
    }

    @Test
    void overdueJobsComeBackWithTheirDeletedTopic() throws IOException {
        try (var cluster = cluster().startAll()) {
            var queue = withOverdueJobs(cluster);
            cluster.node(1).deleteTopic("mail");
            var report = restore(cluster.node(1).client(), RestoreOptions.deletedTopic("mail"));
            assertFalse(report.toString().contains("EXPIRED"), report::toString);
            cluster.runFor(EXPIRY);
            assertBuriesTen(queue);
        }
    }

    @Test
    void noRestoreRepeatsAFinishedJobOrForgetsAnAttempt() throws IOException {
        RestoreOptions options;
        try (var old = cluster().startAll()) {
            var node = old.node(1);
            node.create("mail", 1);
            var queue = new TestQueue(node.channel, "mail").create(TestQueue.settings());
            scene.archive(node, "mail", 10);
            var jobs = queue.take(10);
            queue.settle(JobOutcome.JOB_OUTCOME_DONE, jobs.subList(1, 10));
            queue.settle(JobOutcome.JOB_OUTCOME_RETRY, jobs.subList(0, 1));
            scene.awaitBackup(node.client(), "mail");
            options = RestoreOptions.cluster(scene.backupName(node.client()));
        }
        try (var next = cluster().startAll()) {
            var node = restored(next, options);
            var queue = new TestQueue(node.channel, "mail");
            assertOnlyJob(queue, 2);

            node.deleteTopic("mail");
            node.client().trash().restore(TrashRestore.of("mail"), Duration.ofMinutes(1), _ -> {});
            assertOnlyJob(queue, 3);
        }
    }

    private static void assertOnlyJob(TestQueue queue, int attempt) {
        var jobs = queue.take(queue.request().setMaxJobs(10));
        assertEquals(List.of(attempt), jobs.stream().map(Job::getAttempt).toList());
        assertEquals(List.of(), queue.poll());
    }

    @Test
    void overdueJobsStayUnderANameThatNoQueueHolds() throws IOException {
        try (var cluster = cluster().startAll()) {
            withOverdueJobs(cluster);
            cluster.node(1).deleteTopic("mail");
            var node = restored(cluster, RestoreOptions.deletedTopic("mail").as("post"));
            cluster.runFor(EXPIRY);
            assertEquals(10, records(node.client(), "post").size());
        }
    }

    @Test
    void theQueuesOfAnOlderBackupGetWhatTheRaiseWouldGiveThem() throws IOException {
        String backup;
        try (var old = cluster().withFeatureLevel(6).startAll()) {
            var node = old.node(1);
            // Only the public call creates the coordinators' topic.
            new TestQueue(node.channel, "first").create(QueueSettings.newBuilder());
            List.of("letters", "taken.dead").forEach(topic -> node.create(topic, 1));
            List.of("plain", "taken", "read").forEach(name -> LetterUpgradeTest.oldQueue(node, name));
            LetterUpgradeTest.oldQueue(
                    node, "python", QueueSettings.newBuilder().setDeadTopic("letters"));
            LetterUpgradeTest.oldQueue(
                    node, "shared", TestQueue.settings().setMaxAttempts(5).putShareConfigs(ConfigQueues.MARK, "group"));
            var rule = AccessRule.allow("bob", AccessOperation.READ, ResourceType.TOPIC, "read.dead");
            node.client().admin().access().alterRules(List.of(), List.of(rule), true);
            scene.archive(node, "plain", 10);
            backup = scene.backupName(node.client());
        }
        try (var next = cluster().startAll()) {
            var node = restored(next, RestoreOptions.cluster(backup));
            var settings = Stream.of("plain", "taken", "read", "python", "shared")
                    .map(name -> new TestQueue(node.channel, name).describe().getSettings())
                    .toList();
            assertEquals(
                    List.of("plain.dead", "", "", "letters", ""),
                    settings.stream().map(QueueSettings::getDeadTopic).toList());
            assertEquals(300, settings.getLast().getMaxAttempts());
            assertEquals(
                    "-1", node.image().topic("letters").orElseThrow().configs().get("retention.ms"));
            assertBuriesTen(new TestQueue(node.channel, "plain"));
        }
    }
}
