package io.weirlog.server.grpc.queue;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.refusal;
import static io.weirlog.server.fixture.SomeRequests.commitRequest;
import static io.weirlog.server.fixture.SomeRequests.deletionRequest;
import static io.weirlog.server.fixture.TestQueue.settings;
import static io.weirlog.server.fixture.TestQueue.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.fixture.TestQueue;
import io.weirlog.v1.AlterQueueRequest;
import io.weirlog.v1.CreateQueueRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.JobOutcome;
import io.weirlog.v1.QueueSeek;
import io.weirlog.v1.QueueServiceGrpc;
import io.weirlog.v1.SeekQueueRequest;
import io.weirlog.v1.Settlement;
import io.weirlog.v1.StartPosition;
import io.weirlog.wire.Problems;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Bad receipts, bad workers and topics that change under a queue: each gets a typed error or is counted.
@Timeout(120)
class BadQueueInputTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private static final ErrorReason STALE = ErrorReason.ERROR_REASON_STALE_RECEIPT;
    private static final ErrorReason INVALID = ErrorReason.ERROR_REASON_INVALID_REQUEST;

    private final TestNode node = SHARED.get();

    private TestQueue queue(String name, String... values) {
        return TestQueue.withJobs(node, SHARED.name(name), values)
                .create(settings().setMaxAttempts(3));
    }

    @Test
    void damagedAndForeignReceiptsFailAlone() {
        var queue = queue("receipts", "a");
        var job = queue.takeOne();
        var bad = new ArrayList<>(queue("other", "b").take(1));
        for (int at = 0; at < job.getReceipt().size(); at++) {
            var flipped = job.getReceipt().toByteArray();
            flipped[at] ^= 1;
            bad.add(job.toBuilder().setReceipt(ByteString.copyFrom(flipped)).build());
            bad.add(job.toBuilder()
                    .setReceipt(job.getReceipt().substring(0, at))
                    .build());
        }
        var expected = Collections.nCopies(bad.size(), ErrorReason.ERROR_REASON_INVALID_RECEIPT);
        bad.add(job);
        assertEquals(expected, queue.settle(JobOutcome.JOB_OUTCOME_DONE, bad));
        assertEquals(1, queue.figures().getDone());
    }

    @Test
    void theFirstSettlementCounts() {
        var queue = queue("twice", "a");
        var job = queue.takeOne();
        assertEquals(List.of(), queue.done(job, job));
        assertEquals(List.of(), queue.settle(JobOutcome.JOB_OUTCOME_RETRY, List.of(job)));
        assertEquals(List.of(STALE), queue.settle(JobOutcome.JOB_OUTCOME_EXTEND, List.of(job)));
        assertEquals(List.of(), queue.poll());
        assertEquals(1, queue.figures().getDone());
    }

    @Test
    void aJobThatNoWorkerSettlesDies() {
        var queue = queue("poison", "kills");
        var brief = queue.request().setLease(ProtoTimes.duration(1));
        var first = queue.take(brief).getFirst();
        assertEquals(2, queue.take(brief).getFirst().getAttempt());
        assertEquals(List.of(STALE), queue.done(first));
        assertEquals(3, queue.take(brief).getFirst().getAttempt());
        await(() -> queue.figures().getDead() == 1);
        assertEquals(List.of(), queue.poll());
    }

    @Test
    void aWorkerThatVanishesWhileItWaitsGetsNoLease() {
        var queue = queue("vanished");
        var waiting = QueueServiceGrpc.newFutureStub(node.channel)
                .take(queue.request().setMaxWait(ProtoTimes.duration(60_000)).build());
        queue.awaitIdleWorkers(1);
        waiting.cancel(true);
        queue.awaitIdleWorkers(0);
        node.append(queue.name(), 0, "a");
        assertEquals(1, queue.takeOne().getAttempt());
    }

    @Test
    void valuesBeyondTheirLimitsAreRefused() {
        var queue = queue("limits", "a");
        var days = ProtoTimes.duration(TimeUnit.DAYS.toMillis(8));
        var held =
                Settlement.newBuilder().setReceipt(queue.takeOne().getReceipt()).setDuration(days);
        for (var request : List.of(
                queue.request().setLease(days),
                queue.request().setLease(ProtoTimes.duration(0)),
                queue.request().setMaxWait(days),
                queue.request().setMaxWait(ProtoTimes.duration(-1)),
                queue.request().setMaxJobs(-1),
                queue.request().setMaxJobs(10_001),
                queue.request().setMaxBytes(-1),
                queue.request().setRequestId(ByteString.EMPTY),
                queue.request().addAllDone(Collections.nCopies(10_001, held.getReceipt())),
                queue.request().addSettlements(held),
                queue.request().addSettlements(held.setOutcome(JobOutcome.JOB_OUTCOME_EXTEND)),
                queue.request().addSettlements(held.setOutcome(JobOutcome.JOB_OUTCOME_RETRY)))) {
            assertEquals(INVALID, refusal(() -> queue.take(request)));
        }
        for (var settings : List.of(
                settings().setLease(days),
                settings().setMaxAttempts(0),
                settings().setBackoff(days),
                settings().setMaxOpenJobs(-1),
                settings().setDeadTopic(queue.name()),
                settings().setIsolationValue(9),
                settings().setOrderByKey(true),
                settings().setStart(StartPosition.newBuilder().setOffset(1)))) {
            assertEquals(
                    INVALID,
                    refusal(() -> queue.alter(AlterQueueRequest.newBuilder().setSettings(settings))),
                    settings::toString);
        }
        var seek = SeekQueueRequest.newBuilder().setQueue(queue.name());
        assertEquals(INVALID, refusal(() -> queue.stub().seekQueue(seek.build())));
        seek.addSeeks(
                QueueSeek.newBuilder().setPosition(StartPosition.newBuilder().setOffset(9)));
        assertEquals(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                refusal(() -> queue.stub().seekQueue(seek.build())));
        seek.getSeeksBuilder(0).setPartition(-1);
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_PARTITION,
                refusal(() -> queue.stub().seekQueue(seek.build())));
        assertEquals(1, queue.figures().getLeased());
    }

    @Test
    void badNamesAreRefused() {
        var queue = queue("names");
        var group = SHARED.name("group");
        node.groups().commitOffsets(commitRequest(group, queue.name()));
        for (var name : List.of("", "x".repeat(250), "a\nb", group)) {
            assertEquals(
                    ErrorReason.ERROR_REASON_INVALID_QUEUE,
                    refusal(() -> new TestQueue(node.channel, name).create(settings())));
        }
        var missing = new TestQueue(node.channel, SHARED.name("missing"));
        var ofMissingTopic = CreateQueueRequest.newBuilder().setQueue(missing.name());
        ofMissingTopic.addTopicsBuilder().setTopic(missing.name());
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_TOPIC,
                refusal(() -> missing.stub().createQueue(ofMissingTopic.build())));
        assertEquals(ErrorReason.ERROR_REASON_UNKNOWN_QUEUE, refusal(missing::poll));
        assertEquals(ErrorReason.ERROR_REASON_QUEUE_EXISTS, refusal(() -> queue.create(settings())));
        assertEquals(
                ErrorReason.ERROR_REASON_POLICY_VIOLATION,
                refusal(() -> missing.create(settings().setDeadTopic("__queues"))));
    }

    @Test
    void aLaterGroupOfTheSameNameDoesNotMoveTheQueue() {
        var queue = queue("both", "a");
        node.groups().commitOffsets(commitRequest(queue.name(), queue.name(), 1));
        assertEquals("a", value(queue.takeOne()));
    }

    @Test
    void deletedRecordsAreCountedAsGone() {
        var queue = queue("trimmed", "a", "b", "c");
        await(() -> queue.figures().hasOldestAge());
        node.admin().deleteRecords(deletionRequest(queue.name(), 2));
        assertEquals("c", value(queue.takeOne()));
        assertEquals(2, queue.figures().getGone());
    }

    @Test
    void aDeletedTopicsJobsAreGoneAndItsSuccessorIsRead() {
        var queue = queue("deleted", "a", "b");
        var held = queue.takeOne();
        node.deleteTopic(queue.name());
        await(() -> queue.describe().getMissingTopicsCount() == 1);
        assertEquals(2, queue.figures().getGone());
        node.create(queue.name(), 1);
        node.append(queue.name(), 0, "new");
        assertEquals("new", value(queue.takeOne()));
        assertEquals(List.of(STALE), queue.done(held));
    }

    @Test
    void aDeletedQueueEndsWaitsAndVoidsReceipts() {
        var queue = queue("dropped", "a");
        var held = queue.takeOne();
        var waiting = QueueServiceGrpc.newFutureStub(node.channel)
                .take(queue.request().build());
        queue.awaitIdleWorkers(1);
        queue.delete();
        assertEquals(
                ErrorReason.ERROR_REASON_UNKNOWN_QUEUE,
                Problems.fromThrowable(assertThrows(ExecutionException.class, waiting::get))
                        .getReason());
        assertEquals("a", value(queue.create(settings()).takeOne()));
        assertEquals(List.of(STALE), queue.done(held));
    }
}
