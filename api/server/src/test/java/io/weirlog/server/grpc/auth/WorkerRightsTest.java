package io.weirlog.server.grpc.auth;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.putRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.fixture.TestWorker;
import io.weirlog.v1.AclOperation;
import io.weirlog.v1.AclResourceType;
import io.weirlog.v1.AclRule;
import io.weirlog.v1.AdminServiceGrpc;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.WorkUpdate;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A worker is offered only the jobs that it may read, and is not ended by the others.
@Tag("slow")
@Timeout(120)
class WorkerRightsTest {
    @AutoClose
    private final Callers node;

    private final TestQueue owner;
    private final TestQueue eve;

    WorkerRightsTest(@TempDir Path folder) throws Exception {
        node = new Callers(Callers.setup(folder, "on").start());
        for (var topic : List.of("mail", "pay", "dead")) {
            AdminServiceGrpc.newBlockingStub(node.admin()).createTopic(topicRequest(topic, 1));
        }
        owner = new TestQueue(node.admin(), "mail")
                .create(TestQueue.settings().setMaxAttempts(1).setDeadTopic("dead"));
        node.allow(
                Callers.rule("eve", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_GROUP, "mail"),
                read("mail"));
        eve = new TestQueue(node.as("eve"), "mail");
    }

    private static AclRule read(String topic) {
        return Callers.rule("eve", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, topic);
    }

    private void addPay() {
        owner.alter(AlterQueueRequest.newBuilder()
                .addSetTopics(QueueTopic.newBuilder().setTopic("pay").setPriority(9)));
    }

    private void put(String topic) {
        owner.stub().put(putRequest(topic, topic));
    }

    private CompletableFuture<List<Job>> waitingTake() {
        var jobs = CompletableFuture.supplyAsync(
                () -> eve.take(eve.request().setLease(ProtoTimes.duration(1))), Thread::startVirtualThread);
        owner.awaitIdleWorkers(1);
        return jobs;
    }

    @Test
    void aWaitingTakeFollowsTheTopicsOfItsQueueAndItsRights() {
        var jobs = waitingTake();
        addPay();
        put("pay");
        put("mail");
        assertEquals(List.of("mail"), TestQueue.texts(jobs.join()));

        jobs = waitingTake();
        assertTrue(owner.findings().contains(FindingKind.FINDING_KIND_QUEUE_TOPIC_FORBIDDEN));
        node.allow(read("pay"));
        assertEquals(List.of("pay"), TestQueue.texts(jobs.join()));

        jobs = waitingTake();
        node.withdraw(read("pay"));
        put("mail");
        put("pay");
        assertEquals(List.of("mail"), TestQueue.texts(jobs.join()));
        assertEquals(
                List.of(),
                eve.take(eve.request().setLease(ProtoTimes.duration(1)).setMaxWait(ProtoTimes.duration(200))));
        var spared = owner.takeOne();
        assertEquals(List.of("pay", 1), List.of(spared.getTopic(), spared.getAttempt()));
    }

    @Test
    void aShortLeaseTurnsNoForbiddenJobIntoALetter() {
        node.allow(read("dead"));
        node.withdraw(read("mail"));
        for (int i = 0; i < 10; i++) {
            put("mail");
            assertEquals(
                    List.of(),
                    eve.take(eve.request().setLease(ProtoTimes.duration(1)).setMaxWait(ProtoTimes.duration(20))));
        }
        var figures = owner.figures();
        assertEquals(List.of(10L, 0L, 0L), List.of(figures.getReady(), figures.getDying(), figures.getDead()));
        assertTrue(owner.take(10).stream().allMatch(job -> job.getAttempt() == 1));
    }

    @Test
    void aStreamOutlivesKickedJobsAndAWithdrawnRight() throws Exception {
        put("mail");
        owner.settle(JobOutcome.JOB_OUTCOME_BURY, owner.take(1));
        await(() -> owner.figures().getDeadLetters() == 1);
        owner.stub().kickQueue(KickQueueRequest.newBuilder().setQueue("mail").build());
        addPay();
        node.allow(read("pay"));
        try (var worker = new TestWorker(eve, TestWorker.credit(10))) {
            put("pay");
            var held = worker.jobs().getFirst();
            node.withdraw(read("pay"));
            worker.send(WorkUpdate.newBuilder().setUpdateId(1).addDone(held.getReceipt()));
            assertEquals(1, worker.settled().getRefusedCount());
            put("pay");
            put("mail");
            assertEquals(
                    List.of("mail"), worker.jobs().stream().map(Job::getTopic).toList());
            assertEquals(0, owner.figures().getDone());

            node.withdraw(read("mail"));
            assertEquals(
                    ErrorReason.ERROR_REASON_NOT_ALLOWED,
                    worker.responses.failure().getReason());
        }
    }
}
