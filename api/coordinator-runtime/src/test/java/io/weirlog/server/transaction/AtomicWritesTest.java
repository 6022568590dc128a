package io.weirlog.server.transaction;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.SomeBrokers.relayTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.grpc.Status;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.ServerProblems;
import io.weirlog.server.Uuids;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.EndTransactionRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupOffsets;
import io.weirlog.v1.InitTransactionsRequest;
import io.weirlog.v1.OffsetCommit;
import io.weirlog.v1.Problem;
import io.weirlog.v1.Record;
import io.weirlog.v1.TopicRecords;
import io.weirlog.v1.TransactionOutcome;
import io.weirlog.v1.WriteRequest;
import io.weirlog.v1.WriteResponse;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Whole requests with a real coordinator, and logs that the test plays.
@Timeout(60)
class AtomicWritesTest {
    private static final Problem NO_LEADER = ServerProblems.opening("orders", 0);
    private static final Problem TOO_LARGE =
            Problems.problem(Status.Code.INVALID_ARGUMENT, ErrorReason.ERROR_REASON_BATCH_TOO_LARGE, "too large");

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong producerIds = new AtomicLong(50);
    private final AtomicInteger begun = new AtomicInteger();
    private final SomeLogs logs = new SomeLogs();
    private final SomeLeaders leaders = new SomeLeaders();
    private final Relay relay = relayTo(Optional.empty(), 1);
    private LoneBroker broker;
    private CoordinatorCalls<TransactionRequest, TransactionReply> calls;
    private WritePlans plans;
    private AtomicWrites writes;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LoneBroker(folder);
        broker.create("orders", 3);
        broker.create("bills", 1);
        broker.create(InternalTopics.TRANSACTIONS, 4);
        var coordinators = broker.coordinate(new TransactionKind(
                SomeConfigs.AMPLE,
                () -> CompletableFuture.completedFuture(producerIds.getAndIncrement()),
                new MarkerWriter(leaders, broker.executor(), timers)));
        var topics = broker.topics();
        calls = new CoordinatorCalls<>(
                topics,
                coordinators,
                new TopicCreation(
                        TransactionsTopic.TOPIC,
                        topics,
                        _ -> CompletableFuture.failedFuture(new AssertionError("all topics are there")),
                        _ -> {},
                        broker.executor()),
                relay,
                RelayedRpc.TRANSACTIONS,
                broker.executor());
        plans = new WritePlans(topics);
        writes = new AtomicWrites(topics, calls, relay, broker.executor());
    }

    @AfterEach
    void stop() {
        broker.close();
        relay.close();
        timers.shutdownNow();
    }

    private static TopicRecords.Builder records(String topic, String... values) {
        var records = TopicRecords.newBuilder().setTopic(topic);
        for (var value : values) {
            records.addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8(value)));
        }
        return records;
    }

    private static WriteRequest.Builder request(TopicRecords.Builder... records) {
        var request = WriteRequest.newBuilder().setRequestId(Uuids.bytes(UUID.randomUUID()));
        for (var some : records) {
            request.addRecords(some);
        }
        return request;
    }

    private WriteResponse write(WriteRequest.Builder request) throws Exception {
        var plan = assertInstanceOf(WritePlans.Read.Plan.class, plans.read(request.build()));
        return writes.write(plan.plan(), logs, begun::incrementAndGet).get(30, TimeUnit.SECONDS);
    }

    private Problem refusal(WriteRequest.Builder request) {
        var failure = assertThrows(ExecutionException.class, () -> write(request));
        return assertInstanceOf(ProblemException.class, failure.getCause()).problem();
    }

    private static Problem refusal(CompletableFuture<?> answer) {
        var failure = assertThrows(ExecutionException.class, answer::get);
        return assertInstanceOf(ProblemException.class, failure.getCause()).problem();
    }

    private Outcome ended() {
        return leaders.written.getFirst().marker().outcome();
    }

    @Test
    void recordsOfSeveralTopicsAreOneTransaction() throws Exception {
        var request = request(
                records("orders", "a", "b").setPartition(2),
                records("bills", "c"),
                records("orders", "d").setPartition(2));
        var response = write(request);
        assertEquals(1, begun.get());
        assertTrue(response.getVisible());
        assertEquals(
                List.of("orders 2: 3", "bills 0: 1"),
                response.getRecordsList().stream()
                        .map(one -> one.getTopic() + " " + one.getPartition() + ": " + one.getRecordCount())
                        .toList());
        var first = logs.appends.getFirst();
        assertTrue(first.getTransactionalId().startsWith("__write-"), first::toString);
        assertEquals(first.getProducer(), logs.appends.getLast().getProducer());
        assertEquals(
                List.of("a", "b", "d"),
                first.getRecords().getRecordsList().stream()
                        .map(record -> record.getValue().toStringUtf8())
                        .toList());
        assertEquals(Outcome.COMMIT, ended());
        // The same once more: nothing is written, and the answer says where it is.
        var again = write(request);
        assertTrue(again.getRepeated());
        assertEquals(response.getRecordsList(), again.getRecordsList());
        assertEquals(2, logs.appends.size());
    }

    /// The repetition names another id, and so finds the coordinator as if it had forgotten the id meanwhile.
    @Test
    void theRefusalOfACommitThatTheBrokerHasRepeatedLeavesItsOutcomeUnknown() throws Exception {
        var init = InitTransactionsRequest.newBuilder().setTransactionalId("billing");
        var producer = calls.call(TransactionRpcs.INIT, init.build(), 30_000).get();
        var commit = EndTransactionRequest.newBuilder()
                .setTransactionalId("billing")
                .setProducerId(producer.getProducerId())
                .setProducerEpoch(producer.getProducerEpoch())
                .setOutcome(TransactionOutcome.TRANSACTION_OUTCOME_COMMIT)
                .build();
        var forgotten = commit.toBuilder().setTransactionalId("forgotten").build();

        broker.faults().losesNextAnswer.set(true);
        var repeated = refusal(calls.call(TransactionRpcs.END.again(_ -> forgotten), commit, 30_000));
        assertEquals(ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID, repeated.getReason());
        assertEquals(Optional.of(AppendOutcome.APPEND_OUTCOME_UNKNOWN), Problems.outcome(repeated));
        assertEquals(Optional.empty(), Problems.outcome(refusal(calls.call(TransactionRpcs.END, forgotten, 30_000))));
    }

    @Test
    void offsetsAreCommittedInTheSameTransaction() throws Exception {
        var offsets = GroupOffsets.newBuilder()
                .setGroupId("readers")
                .addOffsets(OffsetCommit.newBuilder().setTopic("bills").setNextOffset(7));
        write(request(records("orders", "a")).setOffsets(offsets));
        var commit = logs.commits.getFirst();
        assertEquals("readers", commit.getGroupId());
        assertEquals(
                logs.appends.getFirst().getTransactionalId(),
                commit.getTransaction().getTransactionalId());
        logs.offsetProblems.add(TOO_LARGE);
        leaders.written.clear();
        assertEquals(
                ErrorReason.ERROR_REASON_BATCH_TOO_LARGE,
                refusal(request(records("orders", "a")).setOffsets(offsets)).getReason());
        await(() -> !leaders.written.isEmpty());
        assertEquals(Outcome.ABORT, ended());
    }

    @Test
    void whatMayPassIsTriedAgain() throws Exception {
        logs.problems.addAll(List.of(NO_LEADER, NO_LEADER));
        write(request(records("bills", "a")));
        assertEquals(3, logs.appends.size());
        assertEquals(
                1,
                logs.appends.stream()
                        .distinct()
                        .map(one -> one.getProducer())
                        .distinct()
                        .count());
    }

    @Test
    void nothingIsLeftOfARequestThatFails() throws Exception {
        logs.problems.add(TOO_LARGE);
        var request = request(records("bills", "a"), records("orders", "b"));
        assertEquals(ErrorReason.ERROR_REASON_BATCH_TOO_LARGE, refusal(request).getReason());
        await(() -> leaders.written.size() == 2);
        assertEquals(Outcome.ABORT, ended());
        // Under the same id it can be mended.
        assertEquals(false, write(request).getRepeated());
    }

    /// It may have been started again, and write the same records under another id.
    @Test
    void nothingIsCommittedForAClientThatIsGone() throws Exception {
        var request = request(records("bills", "a"));
        var call = Context.current().withCancellation();
        logs.onAppend = () -> call.cancel(null);
        assertEquals(
                Status.Code.CANCELLED.value(), call.call(() -> refusal(request)).getCode());
        await(() -> !leaders.written.isEmpty());
        assertEquals(Outcome.ABORT, ended());
        assertEquals(false, write(request).getRepeated());
    }

    @Test
    void anotherRequestUnderTheSameIdIsRefused() throws Exception {
        var request = request(records("bills", "a"));
        write(request);
        request.setRecords(0, records("bills", "b"));
        assertEquals(
                ErrorReason.ERROR_REASON_REQUEST_ID_REUSED, refusal(request).getReason());
    }

    /// The coordinator has committed, and its successor is asked.
    @Test
    void aLostAnswerOfTheCoordinatorIsFoundAgain() throws Exception {
        var request = request(records("bills", "a"));
        logs.problems.add(NO_LEADER);
        var writing = CompletableFuture.supplyAsync(() -> {
            try {
                return write(request);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        await(() -> !logs.appends.isEmpty());
        broker.faults().losesNextAnswer.set(true);
        assertEquals(1, writing.get(30, TimeUnit.SECONDS).getRecordsCount());
        assertEquals(false, broker.faults().losesNextAnswer.get());
        assertTrue(write(request).getRepeated());
    }

    @Test
    void badRequestsAreRefusedBeforeAnythingIsWritten() {
        var good = records("bills", "a");
        assertWrong(ErrorReason.ERROR_REASON_INVALID_REQUEST, request(good).clearRequestId());
        assertWrong(ErrorReason.ERROR_REASON_INVALID_REQUEST, request());
        assertWrong(ErrorReason.ERROR_REASON_INVALID_REQUEST, request(good, records("bills")));
        assertWrong(ErrorReason.ERROR_REASON_UNKNOWN_TOPIC, request(good, records("orders2", "a")));
        assertWrong(
                ErrorReason.ERROR_REASON_UNKNOWN_PARTITION,
                request(good, records("orders", "a").setPartition(3)));
        assertWrong(ErrorReason.ERROR_REASON_POLICY_VIOLATION, request(records(InternalTopics.OFFSETS, "a")));
        assertWrong(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                request(records("orders", "a").setCompressionValue(99)));
        assertWrong(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                request(good).setOffsets(GroupOffsets.newBuilder().setGroupId("readers")));
        for (var seconds : List.of(-1, 0, 61)) {
            assertWrong(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    request(good)
                            .setTimeout(
                                    com.google.protobuf.Duration.newBuilder().setSeconds(seconds)));
        }
    }

    private void assertWrong(ErrorReason reason, WriteRequest.Builder request) {
        var wrong = assertInstanceOf(WritePlans.Read.Wrong.class, plans.read(request.build()));
        assertEquals(reason, wrong.problem().getReason(), wrong::toString);
    }

    @Test
    void aRequestThatAnotherAttemptHasTakenOverCanBeSentAgain() {
        var offsets = GroupOffsets.newBuilder()
                .setGroupId("readers")
                .addOffsets(OffsetCommit.newBuilder().setTopic("bills").setNextOffset(7));
        for (var problem :
                List.of(ServerProblems.producerFenced((short) 2, (short) 1), ServerProblems.transactionNotOpen())) {
            for (var problems : List.of(logs.problems, logs.offsetProblems)) {
                problems.add(problem);
                var refusal = refusal(request(records("bills", "a")).setOffsets(offsets));
                assertEquals(ErrorReason.ERROR_REASON_TRANSACTION_ABORTED, refusal.getReason());
                assertTrue(refusal.hasRetryDelay(), refusal::toString);
                assertFalse(refusal.getMessage().contains("nothing was written"), refusal::toString);
            }
        }
    }

    /// It would abort the attempt that the client has sent to another broker meanwhile.
    @Test
    void nothingIsBegunForAClientThatIsGone() throws Exception {
        var call = Context.current().withCancellation();
        call.cancel(null);
        assertEquals(
                Status.Code.CANCELLED.value(),
                call.call(() -> refusal(request(records("bills", "a")))).getCode());
        assertEquals(List.of(), logs.appends);
    }

    @Test
    void aPartitionWithoutALeaderRefusesItsOwnWritersOnly() throws Exception {
        var before = request(records("orders", "a").setPartition(1));
        write(before);
        broker.depose("orders", 1);
        var refusal =
                refusal(request(records("bills", "b"), records("orders", "b").setPartition(1)));
        assertEquals(ErrorReason.ERROR_REASON_NO_LEADER, refusal.getReason());
        assertTrue(refusal.getMessage().contains("partition 1 of topic 'orders'"), refusal::toString);
        assertEquals(1, logs.appends.size());
        assertTrue(write(before).getRepeated());
        write(request(records("bills", "c"), records("orders", "c").setPartition(0)));
    }

    /// The metadata show nothing of this fault.
    @Test
    void aPartitionThatTakesNoMarkersRefusesItsOwnWritersOnly() throws Exception {
        var sick = new TopicPartition(
                broker.topics().image().topic("orders").orElseThrow().id(), 1);
        leaders.failing.put(sick, Integer.MAX_VALUE);
        await(() -> {
            var message = "";
            for (int i = 0; i < 8; i++) {
                logs.problems.add(TOO_LARGE);
                message = refusal(request(records("orders", "a").setPartition(1), records("bills", "a")))
                        .getMessage();
                logs.problems.clear();
            }
            return message.contains("yet to end in partition 1 of topic 'orders'");
        });
        await(() -> {
            try {
                return write(request(records("bills", "b"))).getVisible();
            } catch (Exception e) {
                return false; // The coordinator has yet to hear that this partition has its markers.
            }
        });
    }

    @Test
    void onlySoManyWritesWaitForOnePartition() {
        var image = broker.topics().image();
        var orders = image.topic("orders").orElseThrow().id();
        var slow = new TopicPartition(orders, 1);
        var admission = new WriteAdmission();
        var appended = new CompletableFuture<Void>();
        for (int i = 0; i < WriteAdmission.WAITING_MAX; i++) {
            assertEquals(Optional.empty(), admission.refusal(List.of(slow), image));
            var _ = admission.counted(slow, appended);
        }
        var refusal = admission.refusal(List.of(slow), image).orElseThrow();
        assertTrue(refusal.getMessage().contains("partition 1 of topic 'orders'"), refusal::toString);
        assertEquals(Optional.empty(), admission.refusal(List.of(new TopicPartition(orders, 0)), image));
        appended.complete(null);
        assertEquals(Optional.empty(), admission.refusal(List.of(slow), image));
    }
}
