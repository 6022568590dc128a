package io.weirlog.server.grpc.queue;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static io.weirlog.server.fixture.SomeRequests.initRequest;
import static io.weirlog.server.fixture.SomeRequests.partitionsRequest;
import static io.weirlog.server.fixture.SomeRequests.transactionalAppend;
import static io.weirlog.server.fixture.SomeRequests.writeRequest;
import static io.weirlog.server.fixture.TestQueue.settings;
import static io.weirlog.server.fixture.TestQueue.texts;
import static io.weirlog.server.fixture.TestQueue.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.Uuids;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.server.queue.routing.SettingsMessages;
import io.weirlog.v1.AbortTransactionRequest;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.Compression;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.KickQueueRequest;
import io.weirlog.v1.QueuePartition;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.QueueSettings;
import io.weirlog.v1.QueueTopic;
import io.weirlog.v1.Record;
import io.weirlog.v1.RecordList;
import io.weirlog.v1.SeekQueueRequest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The unary calls of queues on one node.
@Timeout(120)
class QueueServiceTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();

    private TestQueue queue(String name, QueueSettings.Builder settings, String... values) {
        return TestQueue.withJobs(node, SHARED.name(name), values).create(settings);
    }

    @Test
    void aHeldJobHoldsUpNoOther() {
        var queue = queue("loop", settings(), "slow", "b", "c");
        assertEquals(3, queue.figures().getReady());
        var slow = queue.takeOne();
        var second = queue.takeOne();
        var third = queue.take(queue.request().addDone(second.getReceipt())).getFirst();
        assertEquals(List.of("slow", "b", "c"), texts(List.of(slow, second, third)));
        assertEquals(List.of(), queue.done(third));
        var figures = queue.figures();
        assertTrue(figures.hasOldestAge());
        assertEquals(List.of(0L, 1L, 2L), List.of(figures.getReady(), figures.getLeased(), figures.getDone()));
        assertEquals(0, queue.describe().getPartitions(0).getStartOffset());
        queue.done(slow);
        assertEquals(3, queue.describe().getPartitions(0).getStartOffset());
    }

    @Test
    void aRetryCountsAsAnAttemptAndAReleaseDoesNot() {
        var queue = queue("attempts", settings(), "a");
        queue.settle(JobOutcome.JOB_OUTCOME_RELEASE, queue.take(1));
        var first = queue.takeOne();
        queue.settle(JobOutcome.JOB_OUTCOME_RETRY, List.of(first));
        var second = queue.takeOne();
        assertEquals(List.of(1, 2), List.of(first.getAttempt(), second.getAttempt()));
        queue.alter(AlterQueueRequest.newBuilder().setSettings(settings().setBackoff(ProtoTimes.duration(600_000))));
        queue.settle(JobOutcome.JOB_OUTCOME_RETRY, List.of(second));
        assertEquals(List.of(), queue.poll());
        assertEquals(1, queue.figures().getWaiting());
    }

    @Test
    void aRepeatedTakeGetsTheSameJobs() {
        var queue = queue("repeated", settings(), "a", "b");
        var request = queue.request().setRequestId(Uuids.bytes(UUID.randomUUID()));
        var first = queue.take(request);
        assertEquals(List.of("a"), texts(first));
        assertEquals(first, queue.take(request));
    }

    @Test
    void aRepeatedTakeDoesNotGiveBackJobsThatItsOtherCallHasDelivered() {
        var queue = queue("overtaken", settings(), "a", "b");
        var request = queue.request().setMaxJobs(2).setRequestId(Uuids.bytes(UUID.randomUUID()));
        var running = queue.take(request);
        assertEquals(List.of("a", "b"), texts(running));
        // This call has no room for the second job, and treats it like one that it cannot read.
        assertEquals(List.of("a"), texts(queue.take(request.setMaxBytes(1))));
        assertEquals(List.of(), texts(queue.poll()));
        assertEquals(List.of(), queue.settle(JobOutcome.JOB_OUTCOME_DONE, running));
        assertEquals(2, queue.figures().getDone());
    }

    @Test
    void aQueueFromTheLatestMissesNothingAfterItsCreation() {
        var queue = queue("latest", settings().setStart(SettingsMessages.position(Start.LATEST)), "old");
        node.append(queue.name(), 0, "new");
        assertEquals("new", value(queue.takeOne()));
        node.admin().createPartitions(partitionsRequest(queue.name(), 2));
        node.append(queue.name(), 1, "grown");
        assertEquals("grown", value(queue.takeOne()));
    }

    @Test
    void markersAreNoJobs() {
        var queue = queue("markers", settings());
        for (var value : List.of("a", "b")) {
            node.transactions().write(writeRequest(Uuids.bytes(UUID.randomUUID()), queue.name(), value));
        }
        assertEquals(List.of("a", "b"), texts(queue.take(2)));
        await(() -> queue.figures().getReady() == 0);
        assertEquals(0, queue.figures().getGone());
    }

    @Test
    void undecidedAndAbortedRecordsAreNoJobs() {
        var queue = queue("aborted", settings());
        var id = queue.name();
        var producer = node.transactions().initTransactions(initRequest(id));
        node.producer().append(transactionalAppend(id, TestNode.records("aborted"), id, producer));
        node.append(id, 0, "plain");
        assertEquals(List.of(), queue.poll());
        node.transactions()
                .abortTransaction(AbortTransactionRequest.newBuilder()
                        .setTransactionalId(id)
                        .build());
        var job = queue.takeOne();
        assertEquals("plain at 1", value(job) + " at " + job.getRecord().getOffset());
    }

    @Test
    void jobsOfOneKeyKeepTheirOrder() {
        var queue = queue("ordered", settings().setOrderByKey(true));
        var records = RecordList.newBuilder();
        for (var value : List.of("a1", "a2", "b1")) {
            records.addRecords(Record.newBuilder()
                    .setKey(ByteString.copyFromUtf8(value.substring(0, 1)))
                    .setValue(ByteString.copyFromUtf8(value)));
        }
        node.producer()
                .append(AppendRequest.newBuilder()
                        .setTopic(queue.name())
                        .setCompression(Compression.COMPRESSION_ZSTD)
                        .setRecords(records)
                        .build());
        var first = queue.take(2);
        assertEquals(List.of("a1", "b1"), texts(first));
        assertEquals(List.of(), queue.poll());
        assertEquals(1, queue.describe().getBlockingJob().getWaitingJobs());
        queue.done(first.getFirst());
        assertEquals("a2", value(queue.takeOne()));
    }

    @Test
    void theHigherPriorityGoesFirst() {
        var queue = queue("low", settings(), "low");
        var urgent = SHARED.name("urgent");
        node.create(urgent, 1);
        node.append(urgent, 0, "urgent");
        queue.alter(AlterQueueRequest.newBuilder()
                .addSetTopics(QueueTopic.newBuilder().setTopic(urgent).setPriority(1)));
        await(() -> queue.describe().getPartitionsList().stream()
                        .filter(QueuePartition::hasOldestAge)
                        .count()
                == 2);
        assertEquals(List.of("urgent", "low"), texts(List.of(queue.takeOne(), queue.takeOne())));
    }

    @Test
    void compressedJobsBeyondTheBytesOfAResponseLoseNoAttempt() {
        var queue = queue("bytes", settings());
        var large = "x".repeat(10_000);
        node.producer()
                .append(appendOf(queue.name(), TestNode.records(large, large, large, large))
                        .setCompression(Compression.COMPRESSION_ZSTD)
                        .build());
        assertEquals(
                2, queue.take(queue.request().setMaxJobs(4).setMaxBytes(25_000)).size());
        assertEquals(1, queue.take(queue.request().setMaxJobs(4).setMaxBytes(1)).size());
        var last = queue.takeOne();
        assertEquals(3, last.getRecord().getOffset());
        assertEquals(1, last.getAttempt());
    }

    @Test
    void aSeekRepeatsJobsAndVoidsReceipts() {
        var queue = queue("seek", settings(), "a", "b");
        var jobs = queue.take(2);
        queue.done(jobs.getFirst());
        var seek = SeekQueueRequest.newBuilder()
                .setQueue(queue.name())
                .addSeeks(QueueSeek.newBuilder()
                        .setPosition(SettingsMessages.position(new Start.Time(Long.MAX_VALUE / 2))));
        assertEquals(
                2,
                queue.stub()
                        .seekQueue(seek.setValidateOnly(true).build())
                        .getPositions(0)
                        .getOffset());
        assertEquals(1, queue.figures().getLeased());
        queue.stub()
                .seekQueue(seek.setValidateOnly(false)
                        .addSeeks(QueueSeek.newBuilder().setPosition(SettingsMessages.position(Start.EARLIEST)))
                        .build());
        assertEquals(List.of(ErrorReason.ERROR_REASON_STALE_RECEIPT), queue.done(jobs.getLast()));
        assertEquals(List.of("a", "b"), texts(queue.take(2)));
    }

    @Test
    @Tag("slow")
    void aQueueDeletesOnlyWhatItHasFinished() {
        var name = SHARED.name("retained");
        node.create(name, 1, Map.of("retention.queue", name, "retention.ms", "1"));
        node.write(name, 0, 0, 4);
        var queue = new TestQueue(node.channel, name).create(settings());
        var jobs = queue.take(4);
        queue.done(jobs.get(0), jobs.get(1), jobs.get(3));
        await(() -> node.fetch(name, 0, 4).getLogStartOffset() == 2);
        queue.done(jobs.get(2));
        await(() -> node.fetch(name, 0, 4).getLogStartOffset() == 4);
        node.append(name, 0, "later");
        queue.done(queue.takeOne());
        await(() -> node.fetch(name, 0, 5).getLogStartOffset() == 5);
        assertEquals(0, queue.figures().getGone());
    }

    @Test
    void aQueueSkipsNoRecordThatItsRetentionWouldDelete() {
        var name = SHARED.name("backlog");
        node.create(name, 1, Map.of("retention.queue", name));
        node.append(name, 0, "old");
        var queue =
                new TestQueue(node.channel, name).create(settings().setStart(SettingsMessages.position(Start.LATEST)));
        node.append(name, 0, "new");
        assertEquals("old", value(queue.takeOne()));
    }

    @Test
    void aKickLeavesTheOtherRecordsOfASharedDeadTopic() {
        var dead = SHARED.name("shared.dead");
        node.create(dead, 1);
        var queues = List.of(
                queue("one", settings().setDeadTopic(dead), "a"),
                queue("two", settings().setDeadTopic(dead), "b"));
        for (var queue : queues) {
            queue.settle(JobOutcome.JOB_OUTCOME_BURY, queue.take(1));
            await(() -> queue.figures().getDeadLetters() == 1);
            node.append(dead, 0, "stray");
        }
        for (var queue : queues) {
            queue.stub()
                    .kickQueue(
                            KickQueueRequest.newBuilder().setQueue(queue.name()).build());
        }
        assertEquals(
                List.of("a", "b"), texts(queues.stream().map(TestQueue::takeOne).toList()));
    }

    @Test
    @Tag("slow")
    void aTakeWithManyReceiptsWaitsUnlessTheyAreRefused() throws Exception {
        var queue = queue("many", settings());
        node.write(queue.name(), 0, 0, 100);
        var request = queue.request().setMaxWait(ProtoTimes.duration(60_000));
        queue.take(100).forEach(job -> request.addDone(job.getReceipt()));
        var stub = QueueServiceGrpc.newFutureStub(node.channel);
        var waiting = stub.take(request.build());
        queue.awaitIdleWorkers(1);
        assertEquals(100, queue.figures().getDone());
        node.append(queue.name(), 0, "late");
        assertEquals(List.of("late"), texts(waiting.get().getJobsList()));
        request.clearDone().addDone(ByteString.copyFrom(new byte[100_000]));
        assertEquals(1, stub.take(request.build()).get(30, TimeUnit.SECONDS).getRefusedCount());
    }
}
