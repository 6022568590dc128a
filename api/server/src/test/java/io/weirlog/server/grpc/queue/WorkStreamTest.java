package io.weirlog.server.grpc.queue;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.TestQueue.texts;
import static io.weirlog.server.fixture.TestWorker.credit;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestLinks;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.fixture.TestWorker;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.RefusedReceipt;
import io.weirlog.v1.Replicas;
import io.weirlog.v1.Settlement;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkUpdate;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class WorkStreamTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();

    private TestQueue queue(String name, String... values) {
        return TestQueue.withJobs(node, SHARED.name(name), values).create(TestQueue.settings());
    }

    @Test
    void jobsFollowTheCreditAndTheLastSettlementIsAnswered() throws InterruptedException {
        var queue = queue("credit", "a", "b", "c", "d");
        try (var worker = new TestWorker(queue, credit(2))) {
            var first = worker.jobs();
            assertEquals(List.of("a", "b"), texts(first));
            worker.send(WorkUpdate.newBuilder()
                    .setUpdateId(7)
                    .setCredit(1)
                    .addDone(first.getFirst().getReceipt())
                    .addDone(ByteString.EMPTY));
            var settled = worker.settled();
            assertEquals(7, settled.getUpdateId());
            assertEquals(
                    List.of(ByteString.EMPTY),
                    settled.getRefusedList().stream()
                            .map(RefusedReceipt::getReceipt)
                            .toList());
            assertEquals(List.of("c"), texts(worker.jobs()));
            worker.send(WorkUpdate.newBuilder()
                    .setUpdateId(8)
                    .addDone(first.getLast().getReceipt()));
            worker.requests.onCompleted();
            assertEquals(8, worker.settled().getUpdateId());
            worker.responses.completion();
        }
        var figures = queue.figures();
        assertEquals(List.of(1L, 1L, 2L), List.of(figures.getReady(), figures.getLeased(), figures.getDone()));
    }

    @Test
    @Tag("slow")
    void aBrokenStreamKeepsItsLeasesAndGetsNoMore() throws InterruptedException {
        var queue = queue("broken", "a");
        Job held;
        try (var worker = new TestWorker(queue, credit(5))) {
            held = worker.jobs().getFirst();
            queue.awaitIdleWorkers(1);
        }
        queue.awaitIdleWorkers(0);
        node.append(queue.name(), 0, "b");
        assertEquals(List.of("b"), texts(queue.take(1)));
        assertEquals(List.of(), queue.done(held));
    }

    @Test
    void aResumeTokenReturnsOnlyTheJobsThatWereSentAfterIt() throws InterruptedException {
        var queue = queue("resumed", "received");
        try (var first = new TestWorker(queue, credit(2))) {
            var received = first.responses.next(WorkResponse::hasJobs);
            node.append(queue.name(), 0, "missed");
            first.jobs();
            try (var second = new TestWorker(queue, credit(2).setResumeToken(received.getResumeToken()))) {
                var jobs = second.jobs();
                assertEquals(List.of("missed"), texts(jobs));
                assertEquals(1, jobs.getFirst().getAttempt());
                assertEquals(List.of(), queue.done(received.getJobs().getJobs(0)));
            }
        }
    }

    @Test
    void aTokenThatCouldNameTheTakesOfOtherClientsIsRefused() throws InterruptedException {
        var queue = queue("foreign", "a");
        for (var id : List.of(new UUID(0, 0), new UUID(Long.MIN_VALUE, Long.MIN_VALUE))) {
            try (var worker = new TestWorker(queue, credit(0).setResumeToken(Uuids.bytes(id)))) {
                assertEquals(
                        "`resume_token` is not from a Work stream: " + id,
                        worker.responses.failure().getMessage());
            }
        }
    }

    @Test
    void cancelledCreditLeavesJobsToOthers() throws InterruptedException {
        var queue = queue("cancelled", "a");
        try (var worker = new TestWorker(queue, credit(5))) {
            worker.jobs();
            worker.send(WorkUpdate.newBuilder().setUpdateId(1).setCancelCredit(true));
            worker.settled();
            node.append(queue.name(), 0, "b");
            assertEquals(1, queue.takeOne().getAttempt());
        }
    }

    @Test
    void aJobThatIsHeldTooLongReturns() throws InterruptedException {
        var queue = queue("hold", "a");
        try (var worker = new TestWorker(
                queue, credit(1).setLease(ProtoTimes.duration(60)).setMaxHold(ProtoTimes.duration(60)))) {
            worker.jobs();
            assertEquals(2, queue.takeOne().getAttempt());
        }
    }

    @Test
    @Tag("slow")
    void leasesLastAsLongAsTheStream() throws InterruptedException {
        var queue = queue("extended", "adopted", "own", "clock");
        // The stream extends a lease after a third of it, so this one outlasts a pause of five seconds.
        var lease = ProtoTimes.duration(8_000);
        var adopted = queue.take(queue.request().setLease(lease)).getFirst();
        try (var worker = new TestWorker(queue, credit(1).setLease(lease))) {
            worker.jobs();
            worker.send(WorkUpdate.newBuilder()
                    .addSettlements(Settlement.newBuilder()
                            .setReceipt(adopted.getReceipt())
                            .setOutcome(JobOutcome.JOB_OUTCOME_EXTEND)));
            // A longer lease that began later ends first.
            queue.take(queue.request().setLease(ProtoTimes.duration(11_000)));
            assertEquals(List.of("clock"), texts(queue.take(1)));
            assertEquals(1, queue.figures().getExpired());
        }
        await(() -> queue.figures().getExpired() == 3);
    }

    @Test
    void mistakesEndTheStream() throws InterruptedException {
        var queue = queue("mistakes", "a");
        try (var early = new TestWorker(queue);
                var negative = new TestWorker(queue, credit(-1));
                var cut = new TestWorker(queue, credit(0).setResumeToken(ByteString.copyFromUtf8("short")));
                var vague = new TestWorker(queue, credit(0));
                var lost = new TestWorker(new TestQueue(node.channel, "nowhere"), credit(1))) {
            early.send(WorkUpdate.newBuilder());
            vague.send(WorkUpdate.newBuilder().addSettlements(Settlement.getDefaultInstance()));
            assertEquals(
                    ErrorReason.ERROR_REASON_INITIAL_EXPECTED,
                    early.responses.failure().getReason());
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    negative.responses.failure().getReason());
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    vague.responses.failure().getReason());
            assertEquals(
                    "`resume_token` must have 16 bytes, not 5",
                    cut.responses.failure().getMessage());
            assertEquals(
                    ErrorReason.ERROR_REASON_UNKNOWN_QUEUE,
                    lost.responses.failure().getReason());
        }
    }

    @Test
    @Tag("slow")
    void streamsThatLackMemoryGetTheirJobsLaterAndLoseNoAttempt(@TempDir Path folder) throws Exception {
        try (var small = NodeSetup.in(folder)
                .with(RequestKeys.MAX_REQUEST_BYTES, "1200000")
                .with(RequestKeys.REQUEST_MEMORY_BYTES, "1500000")
                .start()) {
            small.create("empty", 1);
            small.create("large", 1);
            var queue = new TestQueue(small.channel, "empty").create(TestQueue.settings());
            var workers = Stream.generate(() -> new TestWorker(queue, credit(1)))
                    .limit(12)
                    .toList();
            workers.forEach(_ -> small.append("large", 0, "x".repeat(900_000)));
            queue.awaitIdleWorkers(workers.size());
            queue.alter(AlterQueueRequest.newBuilder()
                    .addSetTopics(QueueTopic.newBuilder().setTopic("large")));
            for (var worker : workers) {
                assertEquals(1, worker.jobs().getFirst().getAttempt());
            }
            workers.forEach(TestWorker::close);
        }
    }

    @Test
    @Tag("slow")
    void aStoppingBrokerGivesBackALeaseThatArrivesAfterItsWorkerHasLeft(@TempDir Path folder) throws Exception {
        // The long session keeps the coordinator in place while it is silent.
        var cluster = new TestCluster(folder, 3, 1)
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "120000")
                .with(RequestKeys.SHUTDOWN_GRACE, "60s");
        try (var links = new TestLinks(cluster, 3);
                cluster) {
            var topic = CreateTopicRequest.newBuilder().setName("jobs").putConfigs("min.insync.replicas", "1");
            for (int id = 1; id <= 3; id++) {
                topic.addReplicas(Replicas.newBuilder().addBrokerIds(id));
            }
            cluster.startAll().node(1).admin().createTopic(topic.build());
            at(cluster, 1).create(TestQueue.settings());
            int coordinator = at(cluster, 1).coordinator();
            int stopping = coordinator == 2 ? 3 : 2;
            var queue = at(cluster, coordinator);

            CompletableFuture<Void> stopped;
            try (var worker = new TestWorker(at(cluster, stopping), credit(1))) {
                queue.awaitIdleWorkers(1);
                links.silenceBroker(coordinator);
                cluster.node(coordinator).append("jobs", coordinator - 1, "job");
                stopped = CompletableFuture.runAsync(
                        () -> cluster.stopBeforeItsClients(stopping),
                        task -> Thread.ofPlatform().start(task));
                worker.responses.next(WorkResponse::hasDraining);
                // The libraries cancel their stream now. A broker that does not wait for its take then stops at once.
            }
            stopped.copy().completeOnTimeout(null, 3, TimeUnit.SECONDS).join();
            links.heal();
            stopped.join();

            var job = queue.takeOne();
            assertEquals("job", TestQueue.value(job));
            assertEquals(1, job.getAttempt());
        }
    }

    private static TestQueue at(TestCluster cluster, int broker) {
        return new TestQueue(cluster.node(broker).channel, "jobs");
    }
}
