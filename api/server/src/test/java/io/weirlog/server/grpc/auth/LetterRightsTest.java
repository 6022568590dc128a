package io.weirlog.server.grpc.auth;

import static io.weirlog.server.grpc.auth.Callers.rule;
import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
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
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(120)
class LetterRightsTest {
    private static final AclResourceType TOPIC = AclResourceType.ACL_RESOURCE_TYPE_TOPIC;

    @Test
    void lettersAreCopiedOnlyWithTheRightsOfWhoeverSetTheDeadTopic(@TempDir Path folder) throws Exception {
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
            admin.stub()
                    .put(PutRequest.newBuilder()
                            .setTopic("pay")
                            .addAllRecords(TestNode.records("a", "b").getRecordsList())
                            .build());
            admin.settle(JobOutcome.JOB_OUTCOME_BURY, admin.take(1));
            await(() -> admin.figures().getDead() == 1);

            var redrive = ControlQueueRequest.newBuilder()
                    .setQueue("pay")
                    .setRedrive(ControlQueueRequest.Redrive.getDefaultInstance());
            assertEquals(
                    ErrorReason.ERROR_REASON_NOT_ALLOWED,
                    Callers.refusal(() -> eve.stub().controlQueue(redrive.build())));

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
}
