package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.putRequest;
import static io.weirlog.server.grpc.auth.Callers.rule;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.restore.RestoreScene;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.LetterObstacle;
import io.weirlog.v1.PutRequest;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class LetterRightsTest {
    private static final AclResourceType TOPIC = AclResourceType.ACL_RESOURCE_TYPE_TOPIC;

    @Test
    void lettersRevealNoForbiddenRecordToTheUserWhoSetTheDeadTopic(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            for (var topic : List.of("pay", "own")) {
                AdminServiceGrpc.newBlockingStub(node.admin())
                        .createTopic(
                                CreateTopicRequest.newBuilder().setName(topic).build());
            }
            var read = rule("eve", AclOperation.ACL_OPERATION_READ, TOPIC, "pay");
            node.allow(
                    read,
                    rule("eve", AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "pay"),
                    rule("eve", AclOperation.ACL_OPERATION_ALL, TOPIC, "own"));
            var admin = new TestQueue(node.admin(), "pay").create(TestQueue.settings());
            var eve = new TestQueue(node.as("eve"), "pay");
            var setDeadTopic = AlterQueueRequest.newBuilder()
                    .setSettings(QueueSettings.newBuilder().setDeadTopic("own"));
            eve.alter(setDeadTopic);
            admin.stub().put(putRequest("pay", "a", "b"));
            admin.settle(JobOutcome.JOB_OUTCOME_BURY, admin.take(1));
            await(() -> admin.figures().getDead() == 1);

            var redrive = ControlQueueRequest.newBuilder()
                    .setQueue("pay")
                    .setRedrive(ControlQueueRequest.Redrive.getDefaultInstance());
            assertEquals(
                    ErrorReason.ERROR_REASON_NOT_ALLOWED,
                    refusal(() -> eve.stub().controlQueue(redrive.build())));

            node.withdraw(read);
            admin.alter(AlterQueueRequest.newBuilder()
                    .setSettings(TestQueue.settings().setMaxAttempts(1)));
            admin.settle(JobOutcome.JOB_OUTCOME_BURY, admin.take(1));
            await(() -> admin.figures().getDead() > 1 || admin.describe().getLetterObstaclesCount() > 0);
            assertEquals(1, admin.figures().getDead());
            assertEquals(
                    LetterObstacle.Kind.KIND_FORBIDDEN,
                    admin.describe().getLetterObstacles(0).getKind());

            admin.alter(setDeadTopic);
            await(() -> admin.figures().getDead() == 2);
        }
    }

    @Test
    void lettersGoOnAfterTheQueuesCreatorHasLeft(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            for (var topic : List.of("pay", "dead")) {
                AdminServiceGrpc.newBlockingStub(node.admin())
                        .createTopic(
                                CreateTopicRequest.newBuilder().setName(topic).build());
            }
            var rules = List.of(
                    rule("installer", AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "pay"),
                    rule("installer", AclOperation.ACL_OPERATION_ALL, TOPIC, "pay"),
                    rule("installer", AclOperation.ACL_OPERATION_ALL, TOPIC, "dead"));
            rules.forEach(node::allow);
            new TestQueue(node.as("installer"), "pay")
                    .create(TestQueue.settings().setDeadTopic("dead"));
            rules.forEach(node::withdraw);

            var admin = new TestQueue(node.admin(), "pay");
            admin.stub().put(putRequest("pay", "a"));
            admin.settle(JobOutcome.JOB_OUTCOME_BURY, admin.take(1));
            await(() -> admin.figures().getDead() > 0 || admin.describe().getLetterObstaclesCount() > 0);
            assertEquals(1, admin.figures().getDead());
        }
    }

    @Test
    void aRedriveWritesOnlyToTopicsThatItsCallerMayWrite(@TempDir Path folder) throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            for (var topic : List.of("pay", "own", "dead")) {
                AdminServiceGrpc.newBlockingStub(node.admin())
                        .createTopic(
                                CreateTopicRequest.newBuilder().setName(topic).build());
            }
            node.allow(
                    rule("eve", AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "own"),
                    rule("eve", AclOperation.ACL_OPERATION_READ, TOPIC, "pay"),
                    rule("eve", AclOperation.ACL_OPERATION_ALL, TOPIC, "own"),
                    rule("eve", AclOperation.ACL_OPERATION_ALL, TOPIC, "dead"));
            var eve = new TestQueue(node.as("eve"), "own")
                    .create(TestQueue.settings().setDeadTopic("dead").setHold(false));
            var put = PutRequest.newBuilder().setTopic("dead");
            var letter = put.addRecordsBuilder();
            Map.of("queue", "own", "topic", "pay")
                    .forEach((name, value) -> letter.addHeadersBuilder()
                            .setKey("weirlog.dead." + name)
                            .setValue(ByteString.copyFromUtf8(value)));
            eve.stub().put(put.build());
            var redrive = ControlQueueRequest.newBuilder()
                    .setQueue("own")
                    .setRedrive(ControlQueueRequest.Redrive.getDefaultInstance())
                    .build();
            assertEquals(1, eve.stub().controlQueue(redrive).getJobs());
            await(() -> eve.figures().getDying() == 1);

            eve.alter(AlterQueueRequest.newBuilder()
                    .addSetTopics(QueueTopic.newBuilder().setTopic("pay")));
            await(() -> eve.figures().getDying() == 0
                    || eve.describe().getLetterObstaclesList().stream()
                            .anyMatch(one -> one.getKind() == LetterObstacle.Kind.KIND_FORBIDDEN));
            assertEquals(1, eve.figures().getDying());

            new TestQueue(node.admin(), "own").stub().controlQueue(redrive);
            assertEquals("pay", eve.take(1).getFirst().getTopic());
        }
    }

    @Test
    void aRestoredClusterKnowsWhoSetTheDeadTopic(@TempDir Path folder) throws Exception {
        var scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
        var read = rule("eve", AclOperation.ACL_OPERATION_READ, TOPIC, "pay");
        String backup;
        var old = scene.archiving(Callers.setup(Files.createDirectory(folder.resolve("old")), "on"))
                .start();
        try (var node = new Callers(old)) {
            backup = scene.backupName(old.client());
            for (var topic : List.of("pay", "own")) {
                AdminServiceGrpc.newBlockingStub(node.admin())
                        .createTopic(CreateTopicRequest.newBuilder()
                                .setName(topic)
                                .putAllConfigs(RestoreScene.TIERED)
                                .build());
            }
            node.allow(
                    read,
                    rule("eve", AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "pay"),
                    rule("eve", AclOperation.ACL_OPERATION_ALL, TOPIC, "own"));
            new TestQueue(node.as("eve"), "pay")
                    .create(TestQueue.settings().setDeadTopic("own").setHold(false));
            node.withdraw(read);
            scene.awaitBackup(old.client());
        }
        var fresh = scene.archiving(Callers.setup(folder, "on")).start();
        try (var node = new Callers(fresh)) {
            scene.backupName(fresh.client());
            assertEquals(
                    List.of(),
                    RestoreScene.restore(fresh.client(), RestoreOptions.cluster(backup))
                            .problems());
            RestoreScene.write(fresh.client(), "pay", 0, 1);
            var admin = new TestQueue(node.admin(), "pay");
            admin.settle(JobOutcome.JOB_OUTCOME_BURY, admin.take(1));
            await(() -> admin.figures().getDead() > 0 || admin.describe().getLetterObstaclesCount() > 0);
            assertEquals(0, admin.figures().getDead());
            node.allow(read);
            await(() -> admin.figures().getDead() == 1);
        }
    }
}
