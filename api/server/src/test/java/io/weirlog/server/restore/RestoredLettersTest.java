package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.restore;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.PartitionRef;
import io.weirlog.server.Positions;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.SeekQueueRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class RestoredLettersTest {
    private final RestoreScene scene;

    RestoredLettersTest(@TempDir Path folder) throws IOException {
        scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
    }

    @Test
    void aQueueThatIsRestoredAfterItsDeadTopicKeepsItsLetters() throws Exception {
        try (var node = scene.startNode("new")) {
            restoreAndKick(node, restoreOnlyTheDeadTopic(node));
        }
    }

    @Test
    void aQueueWaitsForTheRestoreThatCreatesItsDeadTopic() throws Exception {
        String backup;
        try (var old = scene.startNode("old")) {
            buryFourAndFinishTwo(old, Map.of("remote.storage.enable", "true", "local.retention.ms", "7200000"));
            backup = scene.backupName(old.client());
        }
        try (var node = scene.startNode("new")) {
            // This retention is below the dead topic's local one, so only that topic is refused.
            var request = RestoreRequest.newBuilder().setBackup(backup).putConfigs("retention.ms", "3600000");
            var answers = new StringBuilder();
            BackupServiceGrpc.newBlockingStub(node.channel)
                    .restore(request.build())
                    .forEachRemaining(answers::append);
            assertTrue(answers.toString().contains("its dead topic dead has failed"), answers::toString);

            restoreAndKick(node, RestoreOptions.cluster(backup));
        }
    }

    @Test
    void skippedLettersStaySkippedIfTheOnlyTopicIsRestoredAnew() throws Exception {
        try (var node = scene.startNode("new")) {
            var options = restoreOnlyTheDeadTopic(node);
            assertEquals(List.of(), restore(node.client(), options).problems());
            var queue = new TestQueue(node.channel, "mail");
            var skip = SeekQueueRequest.newBuilder().setQueue("mail");
            skip.addSeeksBuilder().setTopic("dead").setPosition(Positions.LATEST);
            queue.stub().seekQueue(skip.build());
            node.client().admin().deleteTopic("mail");
            var byName = new RestoreOptions(options.backup(), Optional.of("mail"), Optional.empty(), true);
            assertEquals(List.of(), restore(node.client(), byName).problems());
            assertEquals(0, kick(queue, 0));
        }
    }

    @Test
    void aQueueIsRestoredAfterItsDeadTopicWasTrimmed() throws Exception {
        try (var node = scene.startNode("new")) {
            var options = restoreOnlyTheDeadTopic(node);
            node.client().admin().deleteRecords(Map.of(new PartitionRef("dead", 0), 3L));

            assertEquals(List.of(), restore(node.client(), options).problems());
            var letters = RestoreScene.records(node.client(), "dead");
            assertEquals(Math.min(2, letters.size()), kick(new TestQueue(node.channel, "mail"), 0));
        }
    }

    @Test
    void aRestoredClusterKicksOnlyTheUnfinishedLetters() throws Exception {
        String backup;
        try (var old = scene.startNode("old")) {
            buryFourAndFinishTwo(old);
            backup = scene.backupOf(old.client()).name();
        }
        try (var node = scene.startNode("new")) {
            restoreAndKick(node, RestoreOptions.cluster(backup));
        }
    }

    @Test
    void aRestoredDeadTopicKeepsItsPosition() throws Exception {
        try (var node = scene.startNode("one")) {
            buryFourAndFinishTwo(node);
            node.client().admin().deleteTopic("dead");
            restoreAndKick(node, RestoreOptions.deletedTopic("dead"));
        }
    }

    @Test
    void aLetterAboveTheSizeLimitIsRestoredFetchedAndRedriven() throws Exception {
        try (var node = scene.startNode("one")) {
            node.create("mail", 1, TIERED);
            node.create("dead", 1, TIERED);
            var queue = new TestQueue(node.channel, "mail")
                    .create(TestQueue.settings().setDeadTopic("dead"));
            var bytes = new byte[1_048_400];
            new Random(1).nextBytes(bytes);
            var put = PutRequest.newBuilder().setTopic("mail");
            put.addRecordsBuilder().setValue(ByteString.copyFrom(bytes));
            queue.stub().put(put.build());
            queue.settle(JobOutcome.JOB_OUTCOME_BURY, queue.take(1));
            await(() -> queue.figures().getDead() == 1);
            scene.awaitBackup(node.client(), "dead");
            node.client().admin().deleteTopic("dead");

            assertEquals(
                    List.of(),
                    restore(node.client(), RestoreOptions.deletedTopic("dead")).problems());
            assertEquals(1, RestoreScene.records(node.client(), "dead").size());
            assertEquals(1, node.client().queues().redrive("mail", 9));
            assertEquals(
                    ByteString.copyFrom(bytes),
                    queue.take(1).getFirst().getRecord().getValue());
        }
    }

    /// The queue's topic fails, because its name is taken.
    private RestoreOptions restoreOnlyTheDeadTopic(TestNode node) throws Exception {
        RestoreOptions options;
        try (var old = scene.startNode("old")) {
            buryFourAndFinishTwo(old);
            options = RestoreOptions.cluster(scene.backupName(old.client()));
        }
        node.create("mail", 1, Map.of());
        RestoreScene.assertProblem("mail", restore(node.client(), options));
        node.client().admin().deleteTopic("mail");
        return options;
    }

    private void buryFourAndFinishTwo(TestNode node) throws IOException {
        buryFourAndFinishTwo(node, TIERED);
    }

    private void buryFourAndFinishTwo(TestNode node, Map<String, String> deadConfigs) throws IOException {
        node.create("mail", 1, TIERED);
        node.create("dead", 1, deadConfigs);
        var queue =
                new TestQueue(node.channel, "mail").create(TestQueue.settings().setDeadTopic("dead"));
        node.append("mail", 0, "a", "b", "c", "d");
        queue.settle(JobOutcome.JOB_OUTCOME_BURY, queue.take(4));
        await(() -> queue.figures().getDead() == 4);
        assertEquals(2, kick(queue, 2));
        queue.settle(JobOutcome.JOB_OUTCOME_DONE, queue.take(2));
        scene.awaitBackup(node.client(), "mail", "dead");
    }

    private static void restoreAndKick(TestNode node, RestoreOptions options) {
        assertEquals(List.of(), restore(node.client(), options).problems());
        var queue = new TestQueue(node.channel, "mail");
        assertEquals(2, kick(queue, 0));
        assertEquals(List.of("c", "d"), TestQueue.texts(queue.take(2)));
    }

    private static long kick(TestQueue queue, long jobsMax) {
        return queue.stub()
                .kickQueue(KickQueueRequest.newBuilder()
                        .setQueue(queue.name())
                        .setMaxJobs(jobsMax)
                        .build())
                .getKicked();
    }
}
