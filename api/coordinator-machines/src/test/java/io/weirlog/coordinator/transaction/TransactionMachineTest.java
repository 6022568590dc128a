package io.weirlog.coordinator.transaction;

import static io.weirlog.coordinator.transaction.TransactionBench.ID;
import static io.weirlog.coordinator.transaction.TransactionBench.TIMEOUT_MILLIS;
import static io.weirlog.coordinator.transaction.TransactionBench.confirm;
import static io.weirlog.coordinator.transaction.TransactionBench.end;
import static io.weirlog.coordinator.transaction.TransactionBench.init;
import static io.weirlog.coordinator.transaction.TransactionBench.partitions;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.coordinator.transaction.TransactionReply.State;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionMachineTest {
    private final TransactionBench bench = new TransactionBench();

    @Test
    void aTransactionGoesThroughItsPhases() {
        var producer = bench.init();
        assertEquals(new Producer(0, (short) 0), producer);
        assertEquals(State.EMPTY, bench.state());
        bench.write(producer, 1);
        bench.write(producer, 2, 1);
        assertEquals(State.OPEN, bench.state());
        var next = bench.commit(producer);
        assertEquals(new Producer(0, (short) 1), next);
        assertEquals(State.COMMITTING, bench.state());
        var ending = bench.writeMarkers().getFirst();
        assertEquals(
                new TransactionReply.Ending(
                        ID,
                        new EndedTransaction(1, producer, (short) 1, Outcome.COMMIT, EndCause.PRODUCER, next),
                        partitions(1, 2)),
                ending);
        assertEquals(State.COMMITTED, bench.state());
        bench.write(next, 3);
        var _ = bench.ask(TransactionReply.Ended.class, end(next, Outcome.ABORT));
        assertEquals(State.ABORTING, bench.state());
        bench.failOver();
        assertEquals(partitions(3), bench.writeMarkers().getFirst().partitions());
        assertEquals(State.ABORTED, bench.state());
    }

    @Test
    void onlyStepsOfSmallTransactionsWithoutWaitersAreShort() {
        var producer = bench.init();
        bench.write(producer, 1);
        var end = end(producer, Outcome.COMMIT);
        assertTrue(bench.machine().isShort(confirm(producer, true, 2)));
        assertTrue(bench.machine().isShort(end));
        var many = IntStream.range(0, TransactionMachine.SHORT_PARTITIONS_MAX).toArray();
        assertFalse(bench.machine().isShort(confirm(producer, true, many)));
        var takeover =
                new TransactionRequest.Init(ID, TIMEOUT_MILLIS, Optional.empty(), Optional.empty(), 1_000, "ann");
        assertFalse(bench.machine().isShort(takeover));
        var _ = bench.send(takeover);
        assertFalse(bench.machine().isShort(end));
    }

    @Test
    void anEndThatIsSentAgainIsAnsweredAsTheFirst() {
        var producer = bench.init();
        bench.write(producer, 1);
        var next = bench.commit(producer);
        assertEquals(next, bench.commit(producer));
        assertEquals(TransactionError.ENDED_OTHERWISE, bench.refusal(end(producer, Outcome.ABORT)));
        bench.writeMarkers();
        bench.failOver();
        assertEquals(next, bench.commit(producer));
        // Another instance: the first one's commit is still a commit, and its next epoch is of no use.
        var other = bench.init();
        assertEquals(next, bench.commit(producer));
        assertEquals(TransactionError.FENCED, bench.refusal(confirm(next, true, 1)));
        bench.write(other, 1);
        bench.commit(other);
        assertEquals(TransactionError.FENCED, bench.refusal(end(producer, Outcome.COMMIT)));
    }

    @Test
    void aNewInstanceFencesTheOneBefore() {
        var old = bench.init();
        bench.write(old, 1, 2);
        var request = Optional.of(new UUID(5, 6));
        var waiting =
                bench.send(new TransactionRequest.Init(ID, TIMEOUT_MILLIS, Optional.empty(), request, 1_000, "ann"));
        assertEquals(TransactionError.FENCED, bench.refusal(confirm(old, true, 1)));
        assertEquals(TransactionError.FENCED, bench.refusal(end(old, Outcome.COMMIT)));
        assertEquals(TransactionError.FENCED, bench.refusal(end(old, Outcome.ABORT)));
        var ending = bench.takeEndings().getFirst();
        assertEquals(Outcome.ABORT, ending.end().outcome());
        assertEquals(EndCause.TAKEOVER, ending.end().cause());
        // Until the markers are there, the new instance has to wait.
        assertEquals(Optional.empty(), bench.reply(waiting));
        assertEquals(TransactionError.ENDING, bench.refusal(init(Optional.empty(), request)));
        var _ = bench.ask(TransactionReply.Done.class, new TransactionRequest.MarkersWritten(ID, ending.end()));
        var young = new Producer(0, (short) 1);
        assertEquals(Optional.of(new TransactionReply.Initialized(young)), bench.reply(waiting));
        bench.write(young, 1);
    }

    @Test
    void anInitThatIsSentAgainChangesNothing() {
        var request = Optional.of(new UUID(5, 6));
        var first = bench.ask(TransactionReply.Initialized.class, init(Optional.empty(), request));
        bench.failOver();
        assertEquals(first, bench.ask(TransactionReply.Initialized.class, init(Optional.empty(), request)));
        bench.write(first.producer(), 1);
        assertEquals(first, bench.ask(TransactionReply.Initialized.class, init(Optional.empty(), request)));
        assertEquals(State.OPEN, bench.state());
    }

    @Test
    void onlyTheOwnerGoesOnByName() {
        var old = bench.init();
        bench.write(old, 1);
        bench.commit(old);
        bench.writeMarkers();
        // The answer to its commit was lost.
        var owner = bench.ask(TransactionReply.Initialized.class, init(Optional.of(old), Optional.empty()));
        assertEquals(new Producer(0, (short) 2), owner.producer());
        assertEquals(TransactionError.FENCED, bench.refusal(init(Optional.of(old), Optional.empty())));
    }

    @Test
    void whatIsOpenForTooLongIsAborted() {
        var producer = bench.init();
        bench.write(producer, 1);
        bench.pass(TIMEOUT_MILLIS - 1);
        assertEquals(State.OPEN, bench.state());
        bench.pass(1);
        assertEquals(State.ABORTING, bench.state());
        var refused = bench.ask(TransactionReply.Refused.class, end(producer, Outcome.COMMIT));
        assertEquals(TransactionError.ABORTED, refused.reason());
        assertTrue(refused.message().contains("timeout of 10000 ms"), refused.message());
        assertEquals(TransactionError.ABORTED, bench.refusal(confirm(producer, true, 2)));
        bench.writeMarkers();
        // It goes on once it has heard of it.
        var next = bench.ask(TransactionReply.Ended.class, end(producer, Outcome.ABORT))
                .next();
        bench.write(next, 1);
    }

    @Test
    void aCommitBeforeTheTimeoutStands() {
        var producer = bench.init();
        bench.write(producer, 1);
        bench.pass(TIMEOUT_MILLIS - 1);
        bench.commit(producer);
        bench.pass(TIMEOUT_MILLIS);
        assertEquals(State.COMMITTING, bench.state());
        assertEquals(Outcome.COMMIT, bench.writeMarkers().getFirst().end().outcome());
    }

    @Test
    void aNewCoordinatorGivesTheWholeTimeoutAgain() {
        var producer = bench.init();
        bench.write(producer, 1);
        bench.pass(TIMEOUT_MILLIS - 1);
        bench.stepWallClock(10 * 86_400_000L);
        bench.failOver();
        bench.pass(TIMEOUT_MILLIS - 1);
        assertEquals(State.OPEN, bench.state());
        bench.pass(1);
        assertEquals(State.ABORTING, bench.state());
    }

    @Test
    void requestsWaitForTheEndBeforeThem() {
        var producer = bench.init();
        bench.write(producer, 1);
        var committed = bench.send(new TransactionRequest.End(ID, producer, Outcome.COMMIT, true, 1_000));
        var next = producer.next();
        var joined = bench.send(new TransactionRequest.Confirm(ID, next, partitions(1), true, 1_000));
        var late = bench.send(new TransactionRequest.Confirm(ID, next, partitions(1), true, 10));
        assertTrue(bench.reply(committed).isEmpty() && bench.reply(joined).isEmpty());
        bench.pass(10);
        assertEquals(
                TransactionError.ENDING,
                assertInstanceOf(
                                TransactionReply.Refused.class,
                                bench.reply(late).orElseThrow())
                        .reason());
        bench.writeMarkers();
        assertEquals(Optional.of(new TransactionReply.Ended(next, true)), bench.reply(committed));
        assertEquals(Optional.of(new TransactionReply.Open(2)), bench.reply(joined));
        assertEquals(State.OPEN, bench.state());
    }

    @Test
    void whoeverWaitsForReadersHearsOfTheCommitInAnyCase() {
        var producer = bench.init();
        bench.write(producer, 1);
        var committed = bench.send(new TransactionRequest.End(ID, producer, Outcome.COMMIT, true, 1_000));
        bench.pass(1_000);
        assertEquals(Optional.of(new TransactionReply.Ended(producer.next(), false)), bench.reply(committed));
    }

    /// Epoch 32767 is for markers only.
    @Test
    void anIdThatRunsOutOfEpochsGetsAnotherProducerId() {
        var producer = bench.init();
        while (producer.epoch() < Producer.EPOCH_MAX) {
            producer = bench.init();
        }
        assertEquals(32766, producer.epoch());
        bench.write(producer, 1);
        bench.withoutProducerIds();
        var spare = bench.commit(producer);
        assertEquals(new Producer(1, (short) 0), spare);
        assertEquals(32767, bench.writeMarkers().getFirst().end().markerEpoch());
        bench.failOver();
        assertEquals(spare, bench.commit(producer));
        bench.write(spare, 1);
    }

    @Test
    void withoutAProducerIdNothingIsHalfDone() {
        bench.withoutProducerIds();
        var _ = bench.init();
        var request = new TransactionRequest.Init(
                new TransactionalId("b"), TIMEOUT_MILLIS, Optional.empty(), Optional.empty(), 0, "ann");
        assertEquals(TransactionError.NO_PRODUCER_ID, bench.refusal(request));
        assertEquals(TransactionError.UNKNOWN_ID, bench.refusal(new TransactionRequest.Describe(request.id())));
        bench.withProducerIds();
        var _ = bench.ask(TransactionReply.Initialized.class, request);
    }

    /// As Kafka's clients did before KIP-890.
    @Test
    void aClientMayKeepItsEpoch() {
        var producer = bench.init();
        for (int round = 0; round < 3; round++) {
            bench.write(producer, 1);
            var end = new TransactionRequest.End(ID, producer, Outcome.COMMIT, false, 0);
            assertEquals(producer, bench.ask(TransactionReply.Ended.class, end).next());
            assertEquals(TransactionError.NOT_OPEN, bench.refusal(confirm(producer, false, 1)));
            var ending = bench.writeMarkers().getFirst();
            assertEquals(producer.epoch(), ending.end().markerEpoch());
            assertEquals(round + 1, ending.end().number());
            assertEquals(producer, bench.ask(TransactionReply.Ended.class, end).next());
        }
        bench.write(producer, 1);
        bench.pass(TIMEOUT_MILLIS);
        assertTrue(bench.writeMarkers().getFirst().end().epochRises(), "nobody else keeps it from writing on");
    }

    /// A batch may be on its way still: it must not come into the next transaction.
    @Test
    void anEmptyTransactionEndsAtOnceAndItsEpochWithIt() {
        for (var outcome : Outcome.values()) {
            var fresh = new TransactionBench();
            var producer = fresh.init();
            var ended = fresh.ask(TransactionReply.Ended.class, end(producer, outcome));
            assertEquals(new TransactionReply.Ended(producer.next(), true), ended);
            fresh.failOver();
            assertEquals(TransactionError.FENCED, fresh.refusal(confirm(producer, true, 1)));
            assertEquals(ended, fresh.ask(TransactionReply.Ended.class, end(producer, outcome)));
            var endings = fresh.send(new TransactionRequest.TakeEndings());
            assertTrue(fresh.reply(endings).isEmpty(), "there are no partitions to tell");
            fresh.write(ended.next(), 1);
        }
    }

    @Test
    void whatWaitsForTheEndBeforeItIsAbortedWithItsTransaction() {
        var producer = bench.init();
        bench.write(producer, 1);
        var next = bench.commit(producer);
        var joined = bench.send(new TransactionRequest.Confirm(ID, next, partitions(2), true, 1_000));
        assertEquals(TransactionError.ENDING, bench.refusal(end(next, Outcome.ABORT)));
        var aborted = bench.send(new TransactionRequest.End(ID, next, Outcome.ABORT, true, 1_000));
        bench.writeMarkers();
        assertEquals(Optional.of(new TransactionReply.Open(2)), bench.reply(joined));
        assertEquals(Optional.of(new TransactionReply.Ended(next.next(), false)), bench.reply(aborted));
        assertEquals(partitions(2), bench.writeMarkers().getFirst().partitions());
    }

    @Test
    void anOldEndIsVisibleWhileTheNextTransactionIsOpen() {
        var producer = bench.init();
        bench.write(producer, 1);
        var next = bench.commit(producer);
        bench.writeMarkers();
        bench.write(next, 1);
        var again = new TransactionRequest.End(ID, producer, Outcome.COMMIT, true, 1_000);
        assertEquals(new TransactionReply.Ended(next, true), bench.ask(TransactionReply.Ended.class, again));
    }

    @Test
    void onlyWhatIsOpenCanBeWrittenTo() {
        var producer = bench.init();
        assertEquals(TransactionError.NOT_OPEN, bench.refusal(confirm(producer, false, 1)));
        bench.write(producer, 1);
        var _ = bench.ask(TransactionReply.Open.class, confirm(producer, false, 1));
        assertEquals(TransactionError.NOT_OPEN, bench.refusal(confirm(producer, false, 1, 2)));
        assertEquals(TransactionError.UNKNOWN_PARTITION, bench.refusal(confirm(producer, true, 8)));
        assertEquals(
                TransactionError.UNKNOWN_ID,
                bench.refusal(
                        new TransactionRequest.Confirm(new TransactionalId("x"), producer, partitions(1), true, 0)));
    }

    @Test
    void anOperatorEndsWhatIsOpen() {
        var producer = bench.init();
        assertEquals(TransactionError.NOT_OPEN, bench.refusal(new TransactionRequest.Abort(ID, OptionalInt.empty())));
        bench.write(producer, 1);
        var _ = bench.ask(TransactionReply.Done.class, new TransactionRequest.Abort(ID, OptionalInt.empty()));
        assertEquals(TransactionError.ABORTED, bench.refusal(end(producer, Outcome.COMMIT)));
        assertEquals(State.ABORTING, bench.state());
    }

    @Test
    void badInputIsRefusedByName() {
        var long1001 = new TransactionalId("x".repeat(1_001));
        for (var id : List.of("", "a\nb", "__write-1", long1001.value())) {
            assertEquals(
                    TransactionError.INVALID_ID,
                    bench.refusal(new TransactionRequest.Init(
                            new TransactionalId(id), TIMEOUT_MILLIS, Optional.empty(), Optional.empty(), 0, "ann")));
        }
        for (var millis : List.of(0, -1, 3_600_001)) {
            assertEquals(
                    TransactionError.INVALID_TIMEOUT,
                    bench.refusal(
                            new TransactionRequest.Init(ID, millis, Optional.empty(), Optional.empty(), 0, "ann")));
        }
        assertEquals(TransactionError.INVALID_REQUEST, bench.refusal(confirm(new Producer(0, (short) 0), true)));
        assertEquals(List.of(), bench.log);
    }

    @Test
    void idsThatNobodyUsesGoAfterSevenDays() {
        var producer = bench.init();
        bench.write(producer, 1);
        bench.commit(producer);
        bench.writeMarkers();
        bench.pass(7 * 86_400_000L - 1);
        assertEquals(State.COMMITTED, bench.state());
        bench.pass(600_000);
        assertEquals(TransactionError.UNKNOWN_ID, bench.refusal(new TransactionRequest.Describe(ID)));
        assertEquals(TransactionError.UNKNOWN_ID, bench.refusal(end(producer, Outcome.COMMIT)));
        bench.failOver();
        var young = bench.init();
        assertTrue(young.id() != producer.id() && young.epoch() == 0, young::toString);
    }

    @Test
    void aStepOfTheClockLetsNoIdGo() {
        bench.init();
        bench.pass(600_000);
        bench.stepWallClock(30 * 86_400_000L);
        bench.pass(3_600_000);
        bench.stepWallClock(-30 * 86_400_000L);
        bench.pass(86_400_000);
        assertEquals(State.EMPTY, bench.state());
    }

    @Test
    void aCoordinatorWithAWrongClockLetsNoIdGoAtOnce() {
        bench.init();
        bench.stepWallClock(30 * 86_400_000L);
        bench.failOver();
        bench.pass(3_000_000);
        assertEquals(State.EMPTY, bench.state());
    }

    @Test
    void onlyAnIdleIdCanBeDeleted() {
        var delete = new TransactionRequest.Delete(ID);
        var producer = bench.init();
        bench.write(producer, 1);
        assertEquals(TransactionError.IN_PROGRESS, bench.refusal(delete));
        var next = bench.commit(producer);
        assertEquals(TransactionError.IN_PROGRESS, bench.refusal(delete));
        bench.writeMarkers();
        var _ = bench.ask(TransactionReply.Done.class, delete);
        bench.failOver();
        assertEquals(TransactionError.UNKNOWN_ID, bench.refusal(delete));
        assertEquals(TransactionError.UNKNOWN_ID, bench.refusal(confirm(next, true, 1)));
        assertTrue(bench.init().id() != next.id());
        assertEquals(TransactionError.FENCED, bench.refusal(confirm(next, true, 1)));
    }

    /// A program that recovers reads what its predecessor committed as soon as it has its answer.
    @Test
    void aNewInstanceIsNotAnsweredBeforeTheMarkersOfItsPredecessor() {
        var old = bench.init();
        bench.write(old, 1);
        bench.commit(old);
        var records = bench.log.size();
        assertEquals(TransactionError.ENDING, bench.refusal(init(Optional.empty(), Optional.of(new UUID(5, 6)))));
        assertEquals(records, bench.log.size(), "a refusal uses no epoch");
        var waiting = bench.send(
                new TransactionRequest.Init(ID, TIMEOUT_MILLIS, Optional.empty(), Optional.empty(), 1_000, "ann"));
        assertEquals(Optional.empty(), bench.reply(waiting));
        bench.writeMarkers();
        assertEquals(Optional.of(new TransactionReply.Initialized(old.next().next())), bench.reply(waiting));
    }
}
