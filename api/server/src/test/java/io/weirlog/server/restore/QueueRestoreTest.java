package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.queue.ConfigQueues;
import io.weirlog.v1.CommitOffsetsRequest;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.GroupsServiceGrpc;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Queues and delayed jobs meet restores.
@Tag("slow")
@Timeout(120)
class QueueRestoreTest {
    private final RestoreScene scene;

    QueueRestoreTest(@TempDir Path folder) throws IOException {
        scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkerGetsNoJobOfATopicUntilItsRestoreHasEnded(boolean begunAgain) throws Exception {
        try (var node = scene.startNode("node")) {
            var client = node.client();
            node.create("mail", 1, RestoreScene.TIERED);
            scene.archive(node, "mail", 100);
            var early = scene.files("", ".records");
            var queue = new TestQueue(node.channel, "mail").create(TestQueue.settings());
            queue.settle(JobOutcome.JOB_OUTCOME_DONE, queue.take(100));
            scene.archive(node, "mail", 1);
            client.admin().deleteTopic("mail");

            // A missing object stops the restore before it sets the queue's position.
            var last = scene.files("", ".records").stream()
                    .filter(file -> !early.contains(file))
                    .findFirst()
                    .orElseThrow();
            var hidden = Files.move(last, scene.root().resolveSibling("hidden"));
            RestoreScene.assertProblem(
                    "cannot be read", RestoreScene.restore(client, RestoreOptions.deletedTopic("mail")));
            assertEquals(
                    0,
                    queue.take(queue.request().setMaxWait(ProtoTimes.duration(1_500)))
                            .size());

            if (begunAgain) {
                client.admin().deleteTopic("mail");
                scene.awaitBackup(client);
            }
            Files.move(hidden, last);
            RestoreScene.restore(client, RestoreOptions.deletedTopic("mail"));
            assertEquals(100, queue.takeOne().getRecord().getOffset());
            assertEquals(0, queue.figures().getGoneBy().getSeek());
        }
    }

    @Test
    void delayedJobsWaitForTheRestoreOfTheirTopic() throws Exception {
        try (var node = scene.startNode("node")) {
            var client = node.client();
            var queues = new ArrayList<TestQueue>();
            Map.of("tiered", RestoreScene.TIERED, "compacted", RestoreScene.COMPACTED)
                    .forEach((topic, configs) -> {
                        node.create(topic, 1, configs);
                        RestoreScene.write(client, topic, 0, 1);
                        var queue = new TestQueue(node.channel, topic).create(TestQueue.settings());
                        queue.done(queue.takeOne());
                        queues.add(queue);
                    });
            scene.awaitBackup(client, "tiered", "compacted");
            for (var queue : queues) {
                client.queues().put(List.of(ProducerRecord.of(queue.name(), "key", "later")), Duration.ofSeconds(10));
                client.admin().deleteTopic(queue.name());
            }
            for (var queue : queues) {
                await(() -> queue.figures().getDelayedGone() == 1);
                RestoreScene.restore(client, RestoreOptions.deletedTopic(queue.name()));
            }
            for (var queue : queues) {
                assertEquals("later", TestQueue.value(queue.takeOne()));
                await(() -> queue.figures().getDelayedGone() == 0);
            }

            node.create("plain", 1);
            var plain = new TestQueue(node.channel, "plain").create(TestQueue.settings());
            client.queues().put(List.of(ProducerRecord.of("plain", "lost")), Duration.ofSeconds(8));
            client.admin().deleteTopic("plain");
            // This job follows the other one through the same step, so that has been dropped when it arrives.
            client.queues().put(List.of(ProducerRecord.of("tiered", "next")), Duration.ofSeconds(8));
            new TestQueue(node.channel, "tiered").takeOne();
            await(() -> plain.figures().getDelayedGone() == 1);
        }
    }

    @Test
    void delayedJobsOfARestoredTopicFollowItsArchiveToAnotherName() throws Exception {
        try (var node = scene.startNode("node")) {
            var client = node.client();
            node.create("mail", 1, RestoreScene.TIERED);
            scene.archive(node, "mail", 1);
            client.admin().deleteTopic("mail");
            RestoreScene.restore(client, RestoreOptions.deletedTopic("mail"));
            client.queues().put(List.of(ProducerRecord.of("mail", "later")), Duration.ofHours(1));

            client.admin().deleteTopic("mail");
            RestoreScene.restore(client, RestoreOptions.deletedTopic("mail").as("post"));
            var queue = new TestQueue(node.channel, "post").create(TestQueue.settings());
            await(() -> queue.figures().getDelayed() == 1);
        }
    }

    @Test
    void aNewClusterGetsThePauseTheSettingsTheBeginningAndAllWaitingJobs() throws Exception {
        RestoreOptions options;
        QueueSettings settings;
        try (var old = scene.startNode("old")) {
            old.create("mail", 1, RestoreScene.TIERED);
            old.write("mail", 0, 0, 5);
            var wanted = QueueSettings.newBuilder().setMaxCrashes(7).setOrderByKey(true);
            wanted.getStartBuilder().getLatestBuilder();
            var queue = new TestQueue(old.channel, "mail").create(wanted);
            old.client().queues().put(Collections.nCopies(1_000, ProducerRecord.of("mail", "one key", "job")));
            old.append("mail", 0, "without a key");
            // The cursor passes all jobs that wait for their key.
            var jobs = queue.take(2);
            var pause = ControlQueueRequest.newBuilder().setQueue("mail");
            pause.getPauseBuilder();
            queue.stub().controlQueue(pause.build());
            queue.settle(JobOutcome.JOB_OUTCOME_DONE, jobs);
            settings = queue.describe().getSettings();
            scene.awaitBackup(old.client(), "mail");
            options = RestoreOptions.cluster(scene.backupOf(old.client()).name());
        }
        try (var node = scene.startNode("new")) {
            assertEquals(List.of(), RestoreScene.restore(node.client(), options).problems());
            var restored = new TestQueue(node.channel, "mail").describe();
            assertTrue(restored.getSummary().getPaused());
            assertEquals(settings, restored.getSettings());
            assertEquals(5, restored.getPartitions(0).getFirstOffset());
            assertEquals(6, restored.getPartitions(0).getStartOffset());
            assertEquals(0, restored.getSummary().getFigures().getGone());
        }
    }

    @Test
    void aNewClusterGetsTheHoldsOfItsQueues() throws Exception {
        var holds = Map.of("held", true, "free", false);
        RestoreOptions options;
        try (var old = scene.startNode("old")) {
            holds.forEach((name, hold) -> {
                old.create(name, 1, RestoreScene.TIERED);
                old.write(name, 0, 0, 5);
                new TestQueue(old.channel, name).create(TestQueue.settings().setHold(hold));
            });
            scene.awaitBackup(old.client(), "held", "free");
            options = RestoreOptions.cluster(scene.backupOf(old.client()).name());
        }
        try (var node = scene.startNode("new")) {
            assertEquals(List.of(), RestoreScene.restore(node.client(), options).problems());
            holds.forEach((name, hold) -> {
                assertEquals(hold, node.client().queues().status(name).holds());
                assertEquals(hold, node.describe(name).getMayBeHeld());
            });
        }
    }

    @Test
    void aNewClusterGetsTheConfigsOfARestoredGroup() throws Exception {
        var configs = Map.of(ConfigQueues.MARK, ConfigQueues.MARK_CONFIGS, "consumer.session.timeout.ms", "60000");
        RestoreOptions options;
        try (var old = scene.startNode("old")) {
            old.create("mail", 1, RestoreScene.TIERED);
            old.write("mail", 0, 0, 5);
            var commit = CommitOffsetsRequest.newBuilder().setGroupId("readers");
            commit.addOffsetsBuilder().setTopic("mail").setNextOffset(3);
            GroupsServiceGrpc.newBlockingStub(old.channel).commitOffsets(commit.build());
            new TestQueue(old.channel, "readers")
                    .stub()
                    .createQueue(CreateQueueRequest.newBuilder()
                            .setQueue("readers")
                            .setSettings(QueueSettings.newBuilder().putAllShareConfigs(configs))
                            .build());
            scene.awaitBackup(old.client(), "mail");
            options = RestoreOptions.cluster(scene.backupOf(old.client()).name());
        }
        try (var node = scene.startNode("new")) {
            assertEquals(List.of(), RestoreScene.restore(node.client(), options).problems());
            assertEquals(
                    configs,
                    new TestQueue(node.channel, "readers")
                            .describe()
                            .getSettings()
                            .getShareConfigsMap());
        }
    }
}
