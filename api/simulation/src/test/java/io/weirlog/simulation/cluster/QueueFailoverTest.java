package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.replicas;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static io.weirlog.server.fixture.TestQueue.settings;
import static io.weirlog.server.fixture.TestQueue.texts;
import static io.weirlog.server.fixture.TestQueue.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.fixture.TestWorker;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.ControlQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.ElectLeadersRequest;
import io.weirlog.v1.ElectionKind;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Job;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.ListQueuesRequest;
import io.weirlog.v1.PartitionRef;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.WorkResponse;
import io.weirlog.v1.WorkUpdate;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Brokers stop and return under a queue.
@Tag("slow")
@VirtualTime
class QueueFailoverTest {
    private static final String NAME = "jobs";
    private static final String STREAMED = "streamed";
    private static final long PACE_NANOS = 50_000_000;

    /// Workers run at full speed only then. Each of their calls costs processor time.
    private boolean brokerIsStopping;

    private static TestQueue at(VirtualCluster cluster, int broker) {
        return new TestQueue(cluster.node(broker).channel, NAME);
    }

    @Test
    void leasesAndWaitsOutliveTheirCoordinator() throws Exception {
        var cluster = VirtualCluster.ofThree(NAME, 1);
        assertEquals(
                0,
                at(cluster, 1)
                        .stub()
                        .listQueues(ListQueuesRequest.getDefaultInstance())
                        .getQueuesCount());
        assertThrows(StatusRuntimeException.class, at(cluster, 1)::poll);
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                cluster.node(1).fetch(InternalTopics.QUEUES, 0, 0).getProblem().getReason());

        int coordinator = at(cluster, 1).create(settings()).coordinator();
        int other = coordinator % 3 + 1;
        var queue = at(cluster, other);
        cluster.node(1).append(NAME, 0, "done", "held");
        queue.done(queue.takeOne());
        var waiting = QueueServiceGrpc.newFutureStub(queue.channel());
        try (var worker = new TestWorker(at(cluster, coordinator), TestWorker.credit(1))) {
            var held = worker.jobs().getFirst();
            var next = waiting.take(
                    queue.request().setMaxWait(ProtoTimes.duration(60_000)).build());
            queue.awaitIdleWorkers(1);
            cluster.stopBeforeItsClients(coordinator);
            worker.responses.next(WorkResponse::hasDraining);
            cluster.node(other).append(NAME, 0, "later");
            assertEquals(List.of("later"), texts(next.get().getJobsList()));
            assertEquals(List.of(), queue.done(held));
            assertEquals(2, queue.figures().getDone());
        }
    }

    @Test
    void aPauseSuspectsAndTheBooksOutliveTheirCoordinator() throws Exception {
        var cluster = VirtualCluster.ofThree(NAME, 1);
        int coordinator = at(cluster, 1).create(settings().clearBackoff()).coordinator();
        var queue = at(cluster, coordinator % 3 + 1);
        cluster.node(1).append(NAME, 0, "crashed", "dropped", "sound", "marked", "last");
        queue.take(queue.request().setMaxJobs(2).setLease(ProtoTimes.duration(1)));
        await(() -> queue.figures().getSuspects() == 2);
        var control = ControlQueueRequest.newBuilder().setQueue(NAME);
        for (int offset : List.of(1, 3)) {
            control.getDropJobBuilder().setTopic(NAME).setOffset(offset);
            assertEquals(1, queue.stub().controlQueue(control.build()).getJobs());
        }
        queue.stub()
                .controlQueue(control.setPause(ControlQueueRequest.Pause.getDefaultInstance())
                        .build());
        var stored = queue.describe().getSettings();

        cluster.stopBeforeItsClients(coordinator);
        assertEquals(List.of(), queue.poll());
        assertEquals(stored, queue.describe().getSettings());
        queue.stub()
                .controlQueue(control.setResume(ControlQueueRequest.Resume.getDefaultInstance())
                        .build());
        assertEquals(List.of("crashed"), texts(queue.take(queue.request().setMaxJobs(5))));
        assertEquals(List.of("sound", "last"), texts(queue.take(2)));
        var jobs = queue.figures();
        assertEquals(
                List.of(5L, 3L, 2L),
                List.of(jobs.getPut(), jobs.getLeased(), jobs.getGoneBy().getOperator()));
    }

    /// Two workers call Take, and two use streams. Each pair has its own queue of the same topic.
    @Test
    void aRollingRestartDeliversNoJobTwiceAndStrandsNoLeaseOfAStream() throws Exception {
        var cluster = VirtualCluster.ofThree(NAME, 3);
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        at(cluster, 1)
                .create(settings())
                .stub()
                .createQueue(CreateQueueRequest.newBuilder()
                        .setQueue(STREAMED)
                        .addTopics(QueueTopic.newBuilder().setTopic(NAME))
                        .setSettings(settings())
                        .build());
        for (int partition = 0; partition < 3; partition++) {
            cluster.node(1)
                    .append(NAME, partition, Collections.nCopies(50_000, "").toArray(String[]::new));
        }
        var brokers = new CopyOnWriteArrayList<>(List.of(at(cluster, 1), at(cluster, 2), at(cluster, 3)));
        var handled = new ConcurrentLinkedQueue<String>();
        var streamed = new ConcurrentLinkedQueue<String>();
        var stop = new AtomicBoolean();
        var workers = IntStream.range(0, 4)
                .mapToObj(number -> threads.submit(() -> {
                    if (number < 2) {
                        work(brokers, handled, stop);
                    } else {
                        stream(brokers, number, streamed, stop);
                    }
                    return null;
                }))
                .toList();
        try {
            for (int id = 1; id <= 3; id++) {
                brokerIsStopping = true;
                cluster.stopBeforeItsClients(id);
                brokerIsStopping = false;
                cluster.start(id);
                brokers.set(id - 1, at(cluster, id));
                int before = handled.size();
                int streamedBefore = streamed.size();
                await(() -> handled.size() > before + 25
                        && streamed.size() > streamedBefore + 25
                        && isInSync(cluster, NAME)
                        && isInSync(cluster, InternalTopics.QUEUES));
            }
        } finally {
            stop.set(true);
        }
        for (var worker : workers) {
            worker.get();
        }
        assertDoneOnce(at(cluster, 1), handled);
        var resumed = new TestQueue(cluster.node(1).channel, STREAMED);
        assertDoneOnce(resumed, streamed);
        assertEquals(0, resumed.figures().getLeased());
        // Take has no resume token, so a lease that reached no worker runs out if the coordinator has changed.
        // Each stop can do this to the one call of each worker.
        assertTrue(at(cluster, 1).figures().getLeased() <= 3 * 2);
    }

    private static void assertDoneOnce(TestQueue queue, Collection<String> handled) {
        assertEquals(handled.size(), Set.copyOf(handled).size());
        var figures = queue.figures();
        assertEquals(handled.size(), figures.getDone());
        assertEquals(150_000 - handled.size(), figures.getReady() + figures.getLeased(), figures::toString);
    }

    /// Works on one job at a time. When its stream ends, it resumes at the next broker, and settles its job there.
    private void stream(List<TestQueue> brokers, int first, Collection<String> handled, AtomicBoolean stop)
            throws InterruptedException {
        var token = ByteString.EMPTY;
        var held = WorkUpdate.newBuilder();
        for (int streams = first, failures = 0; ; streams++) {
            var queue = new TestQueue(brokers.get(streams % brokers.size()).channel(), STREAMED);
            try (var worker = new TestWorker(queue, TestWorker.credit(0).setResumeToken(token))) {
                for (var next = worker.responses.nextUnlessFailed();
                        next.isPresent() && !next.get().hasDraining();
                        next = worker.responses.nextUnlessFailed()) {
                    var response = next.get();
                    token = response.getResumeToken().isEmpty() ? token : response.getResumeToken();
                    for (var job : response.getJobs().getJobsList()) {
                        handled.add(job.getPartition() + "@" + job.getRecord().getOffset());
                        held.addDone(job.getReceipt());
                    }
                    if (held.getDoneCount() > 0 && (response.hasInitial() || response.hasJobs())) {
                        worker.send(held.setUpdateId(held.getUpdateId() + 1));
                    } else if (response.hasInitial()
                            || (response.hasSettled() && response.getSettled().getUpdateId() == held.getUpdateId())) {
                        assertEquals(List.of(), response.getSettled().getRefusedList());
                        held.clearDone();
                        failures = 0;
                        if (stop.get()) {
                            return;
                        }
                        pace();
                        worker.send(WorkUpdate.newBuilder().setCredit(1));
                    }
                }
            }
            assertTrue(++failures < 10, "ten streams in a row have ended early");
        }
    }

    private void pace() {
        if (!brokerIsStopping) {
            LockSupport.parkNanos(PACE_NANOS);
        }
    }

    /// Repeats a failed request at another broker.
    private void work(List<TestQueue> brokers, Collection<String> handled, AtomicBoolean stop) {
        List<Job> jobs = List.of();
        var id = UUID.randomUUID();
        for (int calls = 0, failures = 0; !stop.get() || failures > 0; calls++) {
            pace();
            var queue = brokers.get(calls % brokers.size());
            try {
                var taken = queue.stub()
                        .take(queue.request()
                                .setRequestId(Uuids.bytes(id))
                                .addAllDone(jobs.stream().map(Job::getReceipt).toList())
                                .build());
                assertEquals(List.of(), taken.getRefusedList());
                jobs = taken.getJobsList();
                jobs.forEach(job ->
                        handled.add(job.getPartition() + "@" + job.getRecord().getOffset()));
                id = UUID.randomUUID();
                failures = 0;
            } catch (StatusRuntimeException e) {
                assertTrue(++failures < 10, e::toString);
            }
        }
        assertEquals(List.of(), brokers.getFirst().settle(JobOutcome.JOB_OUTCOME_DONE, jobs));
    }

    private static boolean isInSync(VirtualCluster cluster, String topic) {
        return cluster.node(1).describe(topic).getPartitionsList().stream()
                .allMatch(partition -> partition.getInSyncReplicasCount() == 3);
    }

    @Test
    void aLeaderlessPartitionFailsAloneAndItsTruncationIsCounted() {
        var cluster = new VirtualCluster(3, 1);
        cluster.start(1, 2, 3);
        var node = cluster.node(1);
        node.admin()
                .createTopic(topicRequest(NAME, Map.of("min.insync.replicas", "1"), replicas(2, 3), replicas(1, 3)));
        node.append(NAME, 0, "kept");
        cluster.stop(3);
        var queue = at(cluster, 1).create(settings());
        // The queue's own state must stay writable when only broker 1 is left.
        node.client().admin().alterTopic(InternalTopics.QUEUES, Map.of("min.insync.replicas", "1"), Set.of());
        node.append(NAME, 0, "lost");
        var jobs = queue.take(2);
        node.append(NAME, 0, "unread");
        queue.settle(JobOutcome.JOB_OUTCOME_RETRY, queue.take(1));
        cluster.stop(2);

        node.append(NAME, 1, "healthy");
        assertEquals("healthy", value(queue.takeOne()));
        assertTrue(queue.describe().getPartitions(0).hasProblem());

        cluster.start(3);
        node.admin()
                .electLeaders(ElectLeadersRequest.newBuilder()
                        .setKind(ElectionKind.ELECTION_KIND_UNCLEAN)
                        .addPartitions(PartitionRef.newBuilder().setTopic(NAME))
                        .build());
        // The coordinator may still lease the offset of "unread", which "second" has now.
        node.append(NAME, 0, "first", "second");
        assertEquals(List.of("first", "second"), texts(queue.take(2)));
        assertEquals(2, queue.figures().getGone());
        assertEquals(List.of(ErrorReason.ERROR_REASON_STALE_RECEIPT), queue.settle(JobOutcome.JOB_OUTCOME_DONE, jobs));
        assertEquals(1, queue.figures().getDone());
    }

    @Test
    void waitingTakesLeaveRoomForSettlements() {
        var cluster = new VirtualCluster(2, 1).with(RequestKeys.RELAY_MAX_IN_FLIGHT, "2");
        cluster.start(1, 2);
        cluster.node(1).create(NAME, 1);
        int coordinator = at(cluster, 1).create(settings()).coordinator();
        var near = at(cluster, coordinator);
        var far = at(cluster, 3 - coordinator);
        cluster.node(1).append(NAME, 0, "alone", "with a take");
        var jobs = near.take(2);
        for (int i = 0; i < 2; i++) {
            var _ = QueueServiceGrpc.newFutureStub(far.channel())
                    .take(far.request().setMaxWait(ProtoTimes.duration(60_000)).build());
        }
        near.awaitIdleWorkers(2);

        var refusal = assertThrows(StatusRuntimeException.class, far::takeOne);
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, refusal.getStatus().getCode());
        assertEquals(List.of(), far.done(jobs.getFirst()));
        assertEquals(List.of(), far.take(far.request().addDone(jobs.getLast().getReceipt())));
        assertEquals(2, far.figures().getDone());
    }
}
