package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.putRequest;
import static io.weirlog.server.fixture.SomeRequests.quotaRequest;
import static io.weirlog.server.grpc.auth.Callers.rule;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Futures;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.AccessServiceGrpc;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DescribeQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.JobPage;
import io.weirlog.v1.JobReceipts;
import io.weirlog.v1.JobState;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.QueuePosition;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.QuotaSubject;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.StartPosition;
import io.weirlog.v1.TransactionServiceGrpc;
import io.weirlog.v1.WriteRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// The rights to topics that requests about a queue do not name, and the quota on reading jobs.
@Timeout(120)
@Tag("slow")
class QueueRightsTest {
    private static final AclResourceType TOPIC = AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
    private static final ErrorReason DENIED = ErrorReason.ERROR_REASON_NOT_ALLOWED;

    @TempDir
    private Path folder;

    @Test
    void aHoldNeedsTheRightToAlterOrCreateTheTopic() throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            for (var topic : List.of("mail", "other")) {
                AdminServiceGrpc.newBlockingStub(node.admin())
                        .createTopic(
                                CreateTopicRequest.newBuilder().setName(topic).build());
                node.allow(rule("eve", AclOperation.ACL_OPERATION_READ, TOPIC, topic));
            }
            node.allow(rule("eve", AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "mail"));
            var queue = new TestQueue(node.as("eve"), "mail");
            var settings = TestQueue.settings().setDeadTopic("");
            var refused = assertThrows(StatusRuntimeException.class, () -> queue.create(settings));
            assertTrue(refused.toString().contains("--no-hold"), refused::toString);

            // A share group needs no right, but must not become a holding queue.
            queue.create(settings.clone().putShareConfigs("kafka.resource", "group"));
            var plain = QueueSettings.newBuilder().putShareConfigs("kafka.resource", "");
            assertEquals(
                    DENIED,
                    refusal(() -> queue.alter(AlterQueueRequest.newBuilder().setSettings(plain))));
            queue.alter(AlterQueueRequest.newBuilder().setSettings(plain.setHold(false)));
            assertEquals(ErrorReason.ERROR_REASON_QUEUE_EXISTS, refusal(() -> queue.create(settings)));

            var hold = AlterQueueRequest.newBuilder()
                    .setSettings(QueueSettings.newBuilder().setHold(true));
            assertEquals(DENIED, refusal(() -> queue.alter(hold)));
            node.allow(rule("eve", AclOperation.ACL_OPERATION_CREATE, TOPIC, "mail"));
            queue.alter(hold);
            var more = AlterQueueRequest.newBuilder()
                    .addSetTopics(QueueTopic.newBuilder().setTopic("other"));
            assertEquals(DENIED, refusal(() -> queue.alter(more)));
            node.allow(rule("eve", AclOperation.ACL_OPERATION_ALTER_CONFIGS, TOPIC, "other"));
            queue.alter(more);
            assertTrue(queue.describe().getSummary().getHolds());
        }
    }

    @Test
    void anExportHasProgressOnlyInTheTopicsThatTheCallerMayRead() throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            AdminServiceGrpc.newBlockingStub(node.admin())
                    .createTopic(CreateTopicRequest.newBuilder().setName("mail").build());
            var queue = new TestQueue(node.admin(), "mail").create(TestQueue.settings());
            queue.stub().put(putRequest("mail", "a"));
            queue.takeOne();
            node.allow(
                    rule("eve", AclOperation.ACL_OPERATION_DESCRIBE, TOPIC, "mail"),
                    rule("eve", AclOperation.ACL_OPERATION_DESCRIBE, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "mail"));
            var export = DescribeQueueRequest.newBuilder()
                    .setQueue("mail")
                    .setExport(true)
                    .build();
            var eve = QueueServiceGrpc.newBlockingStub(node.as("eve"));

            assertTrue(eve.describeQueue(export).getPartitionsList().stream()
                    .allMatch(one -> one.getProgress().isEmpty()));

            node.allow(rule("eve", AclOperation.ACL_OPERATION_READ, TOPIC, "mail"));
            assertTrue(eve.describeQueue(export).getPartitionsList().stream()
                    .anyMatch(one -> !one.getProgress().isEmpty()));
        }
    }

    @Test
    void neitherConcurrentChangesNorAMissingTopicGiveAReaderAHold() throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            var admin = AdminServiceGrpc.newBlockingStub(node.admin());
            admin.createTopic(CreateTopicRequest.newBuilder().setName("mail").build());
            node.allow(
                    rule("eve", AclOperation.ACL_OPERATION_READ, TOPIC, "mail"),
                    rule("eve", AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "mail"));
            var noHold = TestQueue.settings().setDeadTopic("").setHold(false);
            var queue = new TestQueue(node.as("eve"), "mail").create(noHold);
            var hold = AlterQueueRequest.newBuilder().setQueue("mail");
            hold.getSettingsBuilder().setHold(true);
            var add = AlterQueueRequest.newBuilder().setQueue("mail");
            add.addSetTopicsBuilder().setTopic("mail");

            var stub = QueueServiceGrpc.newFutureStub(queue.channel());
            for (int round = 0; round < 20; round++) {
                queue.alter(AlterQueueRequest.newBuilder().setSettings(noHold).addRemoveTopics("mail"));
                Futures.successfulAsList(stub.alterQueue(add.build()), stub.alterQueue(hold.build()))
                        .get();
                var summary = queue.describe().getSummary();
                assertNotEquals(summary.getHolds(), summary.getTopicsCount() > 0, summary::toString);
            }

            queue.alter(add.setSettings(noHold));
            admin.deleteTopic(DeleteTopicRequest.newBuilder().setName("mail").build());
            assertEquals(DENIED, refusal(() -> queue.alter(hold)));
        }
    }

    @Test
    void theRightsToAQueueOpenNoneOfItsTopics() throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            for (var topic : List.of("mail", "dead", "own")) {
                AdminServiceGrpc.newBlockingStub(node.admin())
                        .createTopic(
                                CreateTopicRequest.newBuilder().setName(topic).build());
            }
            var owner = new TestQueue(node.admin(), "mail")
                    .create(TestQueue.settings().setDeadTopic("dead"));
            owner.stub().put(putRequest("mail", "a", "b".repeat(500_000), "c"));
            var held = owner.takeOne();
            node.allow(
                    rule("eve", AclOperation.ACL_OPERATION_ALL, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "mail"),
                    rule("eve", AclOperation.ACL_OPERATION_ALL, TOPIC, "own"));
            var queue = new TestQueue(node.as("eve"), "mail");
            var everything = QueueSeek.newBuilder()
                    .setPosition(StartPosition.newBuilder().setOffset(0));
            for (var call : List.<Executable>of(
                    queue::takeOne,
                    () -> queue.done(held),
                    () -> queue.stub()
                            .controlQueue(ControlQueueRequest.newBuilder()
                                    .setQueue("mail")
                                    .setDropJob(QueuePosition.newBuilder().setTopic("mail"))
                                    .build()),
                    () -> queue.stub()
                            .controlQueue(ControlQueueRequest.newBuilder()
                                    .setQueue("mail")
                                    .setPause(ControlQueueRequest.Pause.getDefaultInstance())
                                    .build()),
                    () -> queue.stub()
                            .controlQueue(ControlQueueRequest.newBuilder()
                                    .setQueue("mail")
                                    .setRetryAll(ControlQueueRequest.RetryAll.getDefaultInstance())
                                    .build()),
                    () -> finishByWrite(queue, held),
                    () -> queue.alter(AlterQueueRequest.newBuilder()
                            .setSettings(TestQueue.settings().setDeadTopic("own"))),
                    () -> queue.stub()
                            .seekQueue(SeekQueueRequest.newBuilder()
                                    .setQueue("mail")
                                    .addSeeks(everything)
                                    .build()),
                    () -> queue.stub()
                            .kickQueue(KickQueueRequest.newBuilder()
                                    .setQueue("mail")
                                    .build()))) {
                assertEquals(DENIED, refusal(call));
            }
            var seen = queue.describe();
            assertEquals(0, seen.getPartitionsCount() + seen.getSummary().getTopicsCount());
            assertFalse(seen.getSettings().hasDeadTopic());
            var jobs = DescribeQueueRequest.newBuilder().setQueue("mail");
            jobs.getJobsBuilder().addTopics("mail").addTopics("dead").addStates(JobState.JOB_STATE_LEASED);
            assertEquals(
                    JobPage.getDefaultInstance(),
                    queue.stub().describeQueue(jobs.build()).getJobs());

            node.grant("workers", "eve", rule("eve", AclOperation.ACL_OPERATION_READ, TOPIC, "mail"));
            assertEquals(1, queue.stub().describeQueue(jobs.build()).getJobs().getJobsCount());
            jobs.getJobsBuilder().addStatesValue(99);
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    refusal(() -> queue.stub().describeQueue(jobs.build())));
            assertEquals(
                    DENIED,
                    refusal(() -> queue.alter(AlterQueueRequest.newBuilder()
                            .addSetTopics(QueueTopic.newBuilder().setTopic("own")))));
            AccessServiceGrpc.newBlockingStub(node.admin())
                    .alterQuota(quotaRequest(QuotaSubject.newBuilder().setUser("eve"), "bytes_read_per_second", 1024));
            var large = queue.takeOne();
            assertEquals(1, large.getAttempt());
            assertEquals(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, refusal(queue::takeOne));
            assertEquals(List.of(), queue.done(large));
            finishByWrite(queue, held);
            await(() -> owner.figures().getDone() == 2);

            owner.settle(JobOutcome.JOB_OUTCOME_BURY, owner.take(1));
            await(() -> owner.figures().getDeadLetters() == 1);
            var findings = ExplainServiceGrpc.newBlockingStub(queue.channel())
                    .explain(ExplainRequest.newBuilder().setQueue("mail").build())
                    .toString();
            assertTrue(findings.contains("kept in a topic that you may not see"), findings);
            var kick = ControlQueueRequest.newBuilder().setQueue("mail");
            kick.getKickJobBuilder().setTopic("dead");
            assertEquals(DENIED, refusal(() -> queue.stub().controlQueue(kick.build())));
        }
    }

    private static void finishByWrite(TestQueue queue, Job job) {
        var request = WriteRequest.newBuilder();
        request.addRecordsBuilder()
                .setTopic("own")
                .addAllRecords(TestNode.records("result").getRecordsList());
        TransactionServiceGrpc.newBlockingStub(queue.channel())
                .write(request.setRequestId(Uuids.bytes(UUID.randomUUID()))
                        .setReceipts(
                                JobReceipts.newBuilder().setQueue(queue.name()).addDone(job.getReceipt()))
                        .build());
    }

    @Test
    void eachHttpRouteNeedsALoginAndBothOfItsRights() throws Exception {
        try (var node = new Callers(Callers.setup(folder, "on").start())) {
            AdminServiceGrpc.newBlockingStub(node.admin())
                    .createTopic(CreateTopicRequest.newBuilder().setName("mail").build());
            var owner = new TestQueue(node.admin(), "mail").create(TestQueue.settings());
            var read = AclOperation.ACL_OPERATION_READ;

            post(
                    node,
                    "put",
                    "{'records': [{'value': 'a'}]}",
                    AclOperation.ACL_OPERATION_DESCRIBE,
                    AclOperation.ACL_OPERATION_WRITE);
            var job = post(node, "take", "{}", read, read)
                    .getAsJsonArray("jobs")
                    .get(0)
                    .getAsJsonObject();
            assertEquals(1, job.get("attempt").getAsInt());
            post(node, "settle", "{'done': [" + job.get("receipt") + "]}", read, read);

            assertEquals(1, owner.figures().getDone());
            assertEquals(List.of(), owner.poll());
        }
    }

    /// Posts as a user named after the route: without a login, with each right alone, and then with both.
    private static JsonObject post(Callers node, String route, String json, AclOperation onQueue, AclOperation onTopic)
            throws Exception {
        var path = "/v1/queues/mail/" + route;
        var body = json.replace('\'', '"');
        var login = "Bearer " + node.token(route);
        var queueRule = rule(route, onQueue, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "mail");
        var topicRule = rule(route, onTopic, TOPIC, "mail");
        assertEquals(401, node.http(path, "Bearer unknown", body).statusCode());
        node.allow(rule(route, AclOperation.ACL_OPERATION_DESCRIBE, TOPIC, "mail"));
        for (var only : List.of(queueRule, topicRule)) {
            node.allow(only);
            assertEquals(403, node.http(path, login, body).statusCode(), only::toString);
            node.withdraw(only);
        }
        node.allow(queueRule, topicRule);
        var answer = node.http(path, login, body);
        assertEquals(200, answer.statusCode(), answer::body);
        return JsonParser.parseString(answer.body()).getAsJsonObject();
    }
}
