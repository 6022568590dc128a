package io.weirlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.v1.AppendOutcome;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.wire.Problems;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a transactional producer asks the coordinator, and tells its user, whatever the two answer.
@Timeout(60)
class TransactionalProducerTest extends FailingBroker {

    private final TestTransactions coordinator = broker.transactions();
    private final TransactionalProducer producer = client.transactions("billing");

    private static TransactionalProducer withTimeout(WeirlogClient client, Duration timeout) {
        return client.transactions(
                TransactionOptions.builder("billing").timeout(timeout).build());
    }

    private static void refuseNext(InMemoryBroker broker, ErrorReason reason, Status.Code code) {
        broker.react(Reaction.refuse(Problems.problem(code, reason, "not this")));
    }

    private void sendOne(TransactionalProducer by) {
        by.run(transaction -> transaction.send("t", "a"));
    }

    @Test
    void eachBlockIsATransactionInAnEpochOfItsOwn() {
        producer.run(transaction -> {
            transaction.send("t", "a");
            transaction.send("t", "key", "b");
        });
        producer.run(transaction -> {});
        producer.run(transaction -> transaction.send("t", "c"));
        assertEquals(List.of("init 0", "commit 0", "commit 1"), coordinator.asked());
        assertEquals(List.of("a", "b", "c"), broker.values("t", 0));
        assertEquals(List.of(0, 1), broker.producerEpochs("t", 0));
    }

    @Test
    void whatABlockThrowsAbortsAndIsThrownOn() {
        var failure = new IOException("no bill");
        var thrown = assertThrows(
                IOException.class,
                () -> producer.run(transaction -> {
                    transaction.send("t", "a");
                    throw failure;
                }));
        assertSame(failure, thrown);
        sendOne(producer);
        assertEquals(List.of("init 0", "abort 0", "commit 1"), coordinator.asked());
    }

    @Test
    void aRecordThatIsNeverTakenAbortsAllAndIsNamed() {
        refuseNext(broker, ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, Status.Code.INVALID_ARGUMENT);
        var failure = assertThrows(WeirlogException.class, () -> sendOne(producer));
        assertEquals(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, failure.reason());
        assertEquals(NOT_APPENDED, failure.outcome());
        assertFalse(failure instanceof TransactionAbortedException, "running it again does not help");
        assertEquals(List.of("init 0", "abort 0"), coordinator.asked());
    }

    @Test
    void aBlockThatGoesOnAfterALostRecordIsTold() {
        refuseNext(broker, ErrorReason.ERROR_REASON_BATCH_REFUSED, Status.Code.INVALID_ARGUMENT);
        var failure = assertThrows(
                WeirlogException.class,
                () -> producer.run(transaction -> Await.until("it is told", () -> {
                    try {
                        transaction.send("t", "a");
                        return false;
                    } catch (WeirlogException e) {
                        return true;
                    }
                })));
        assertEquals(ErrorReason.ERROR_REASON_BATCH_REFUSED, failure.reason());
        assertEquals(List.of("init 0", "abort 0"), coordinator.asked());
    }

    @Test
    void aCommitWithoutAnAnswerIsRepeated() {
        coordinator.loseCommits(2);
        sendOne(producer);
        sendOne(producer);
        assertEquals(List.of("init 0", "commit 0", "commit 0", "commit 0", "commit 1"), coordinator.asked());
    }

    /// Any other broker would have to pass the commit on, and can.
    @Test
    void theCoordinatorIsAskedItselfAsLongAsItAnswers() {
        try (var other = InMemoryBroker.start()) {
            var there = other.transactions();
            coordinator.isAt(other.address());
            there.isAt(other.address());
            there.takeOver(); // It knows of the id.
            sendOne(producer);
            sendOne(producer);
            assertEquals(List.of("init 0"), coordinator.asked());
            assertEquals(List.of("commit 0", "commit 1"), there.asked());
            coordinator.takeOver();
            coordinator.takeOver();
        }
        sendOne(producer);
        assertEquals(List.of("init 0", "commit 2"), coordinator.asked());
    }

    @Test
    void whereNobodyTellsOfTheCommitItIsInDoubt() {
        coordinator.loseCommits(Integer.MAX_VALUE);
        var brief = withTimeout(client, FailingBroker.BRIEF);
        var failure = assertThrows(TransactionInDoubtException.class, () -> sendOne(brief));
        assertEquals(Optional.of(AppendOutcome.APPEND_OUTCOME_UNKNOWN), failure.outcome());
        var asked = coordinator.asked();
        assertThrows(TransactionInDoubtException.class, () -> sendOne(brief));
        assertEquals(asked, coordinator.asked());
    }

    /// The other may have ended a transaction since, so that nobody knows of this one any more.
    @Test
    void aLostCommitBeforeATakeoverIsInDoubt() {
        var brief = withTimeout(client, Duration.ofSeconds(5));
        sendOne(brief);
        coordinator.loseCommits(1);
        coordinator.forgetRepetitions();
        assertThrows(TransactionInDoubtException.class, () -> sendOne(brief));
    }

    /// The answer may be lost on its way to the client, or on its way to a broker that has forwarded the commit.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void afterALostAnswerOnlyAnAbortProvesThatACommitHasFailed(boolean knowsCoordinator) {
        if (knowsCoordinator) {
            coordinator.isAt(broker.address());
        }
        var cut = Problems.problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_UNSPECIFIED, "cut");
        var silent = Problems.problem(Status.Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_LEADER, "silent");
        var busy = Problems.problem(Status.Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_OVERLOADED, "busy");
        var aborted = Problems.problem(Status.Code.ABORTED, ErrorReason.ERROR_REASON_TRANSACTION_ABORTED, "late");
        var fenced = Problems.problem(Status.Code.ABORTED, ErrorReason.ERROR_REASON_PRODUCER_FENCED, "taken");
        var forgotten =
                Problems.problem(Status.Code.NOT_FOUND, ErrorReason.ERROR_REASON_UNKNOWN_TRANSACTIONAL_ID, "gone");
        for (var refusal : List.of(forgotten, fenced)) {
            assertCommitFails(TransactionInDoubtException.class, cut, refusal);
            assertCommitFails(TransactionInDoubtException.class, silent, refusal);
            assertCommitFails(
                    TransactionInDoubtException.class,
                    refusal.toBuilder()
                            .putMetadata(Problems.OUTCOME_KEY, "UNKNOWN")
                            .build());
        }
        assertCommitFails(TransactionAbortedException.class, cut, aborted);
        assertCommitFails(TransactionAbortedException.class, busy, forgotten);
    }

    @Test
    void aRefusedConnectionToTheCoordinatorLosesNoAnswer() throws IOException {
        try (var closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            coordinator.isAt("127.0.0.1:" + closed.getLocalPort());
        }

        assertThrows(
                ProducerFencedException.class,
                () -> producer.run(transaction -> {
                    transaction.send("t", "a");
                    coordinator.takeOver();
                }));
    }

    private void assertCommitFails(Class<? extends WeirlogException> expected, Problem... answers) {
        coordinator.failCommits(List.of(answers));
        try (var fresh = client.transactions("billing")) {
            assertThrows(expected, () -> sendOne(fresh), List.of(answers)::toString);
        }
    }

    @Test
    void whoeverIsTakenOverFromIsToldByName() {
        sendOne(producer);
        coordinator.takeOver();
        for (var i = 0; i < 2; i++) {
            var failure = assertThrows(ProducerFencedException.class, () -> sendOne(producer));
            assertTrue(failure.getMessage().contains("'billing'"), failure.getMessage());
            assertEquals(NOT_APPENDED, failure.outcome());
        }
        assertEquals(List.of("init 0", "commit 0", "commit 1", "abort 1"), coordinator.asked());
    }

    @Test
    void anAbortedTransactionMayBeRunAgain() {
        coordinator.abortByTimeout();
        var failure = assertThrows(TransactionAbortedException.class, () -> sendOne(producer));
        assertEquals(ErrorReason.ERROR_REASON_TRANSACTION_ABORTED, failure.reason());
        sendOne(producer);
        assertEquals(List.of("init 0", "commit 0", "abort 0", "commit 1"), coordinator.asked());
    }

    /// Leaders see a newer epoch whoever has ended the transaction: only the coordinator knows.
    @Test
    void aLeaderThatFencesHasNotTheLastWord() {
        refuseNext(broker, ErrorReason.ERROR_REASON_PRODUCER_FENCED, Status.Code.ABORTED);
        assertInstanceOf(
                TransactionAbortedException.class, assertThrows(WeirlogException.class, () -> sendOne(producer)));
        sendOne(producer);
        assertEquals(List.of("init 0", "abort 0", "commit 1"), coordinator.asked());
    }

    /// In the same epoch it would join the next one.
    @Test
    void whatIsStillOnItsWayDoesNotJoinTheNextTransaction() {
        broker.react(new Reaction.Hold(new Reaction.Accept()));
        coordinator.hearOfNothing();
        var brief = withTimeout(client, FailingBroker.BRIEF);
        assertThrows(TransactionAbortedException.class, () -> sendOne(brief));
        assertEquals(List.of("init 0", "abort 0", "init 1"), coordinator.asked());
    }

    @Test
    void aTransactionIsForItsBlockAndItsThread() {
        var kept = new Transaction[1];
        producer.run(transaction -> {
            kept[0] = transaction;
            assertThrows(IllegalStateException.class, () -> sendOne(producer));
            var elsewhere = CompletableFuture.runAsync(() -> transaction.send("t", "a"));
            assertInstanceOf(
                    IllegalStateException.class,
                    assertThrows(CompletionException.class, elsewhere::join).getCause());
        });
        assertThrows(IllegalStateException.class, () -> kept[0].send("t", "late"));
        producer.close();
        assertThrows(IllegalStateException.class, () -> sendOne(producer));
        assertEquals(List.of(), broker.values("t", 0));
    }

    @Test
    void aBlockThatClosesItsProducerIsAborted() {
        broker.react(new Reaction.Hold(new Reaction.Accept()));
        assertTimeout(
                Duration.ofSeconds(20),
                () -> assertThrows(
                        WeirlogException.class,
                        () -> producer.run(transaction -> {
                            transaction.send("t", "a");
                            producer.close();
                        })));
        assertEquals(List.of("init 0", "abort 0"), coordinator.asked());
    }

    /// That option is about records, and not about the start of a transaction.
    @Test
    void whoseRecordsMustNotBlockMayBeginATransaction() {
        sendOne(producer);
        var records = ProducerOptions.builder().maxBlock(Duration.ZERO).build();
        var hasty = client.transactions(
                TransactionOptions.builder("billing").records(records).build());
        for (var i = 0; i < 10; i++) {
            sendOne(hasty);
        }
        assertEquals(11, broker.values("t", 0).size());
    }

    @Test
    void optionsThatWouldLoseOrDoubleRecordsAreRefused() {
        var builder = TransactionOptions.builder("billing");
        assertThrows(
                IllegalArgumentException.class,
                () -> builder.records(
                        ProducerOptions.builder().acks(Acks.LEADER).build()));
        assertThrows(
                IllegalArgumentException.class,
                () -> builder.records(
                        ProducerOptions.builder().idempotent(false).build()));
        assertThrows(IllegalArgumentException.class, () -> builder.timeout(Duration.ZERO));
        assertThrows(IllegalArgumentException.class, () -> client.transactions(" "));
    }
}
