package io.weirlog.coordinator.transaction;

import static io.weirlog.coordinator.transaction.TransactionBench.TOPIC;
import static io.weirlog.coordinator.transaction.TransactionBench.partitions;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.TransactionReply.WriteBegun;
import io.weirlog.coordinator.transaction.TransactionReply.WriteDone;
import io.weirlog.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class WritesTest {
    private static final List<WrittenRecords> WRITTEN =
            List.of(new WrittenRecords(new TopicPartition(TOPIC, 1), 77, 3, 5));

    private final TransactionBench bench =
            new TransactionBench(new TransactionConfig(1 << 20, 3, 60_000, 60_000, 1_000_000));

    private static WriteKey key(int number) {
        return new WriteKey(new UUID(0, number), 100 + number);
    }

    private static TransactionRequest.BeginWrite begin(WriteKey write) {
        return begin(write, "ann");
    }

    private static TransactionRequest.BeginWrite begin(WriteKey write, String user) {
        return new TransactionRequest.BeginWrite(
                TransactionalId.ofWriter(write.request()), write, 5_000, partitions(1, 2), 0, user);
    }

    private static TransactionRequest.CommitWrite commit(WriteBegun begun, WriteKey write) {
        return new TransactionRequest.CommitWrite(begun.writer(), begun.producer(), write, WRITTEN, 0, "ann");
    }

    private void write(WriteKey write) {
        var begun = bench.ask(WriteBegun.class, begin(write));
        var _ = bench.ask(TransactionReply.Ended.class, commit(begun, write));
    }

    @Test
    void aRequestThatComesAgainGetsTheFirstAnswer() {
        write(key(1));
        assertEquals(new WriteDone(WRITTEN), bench.ask(WriteDone.class, begin(key(1))));
        bench.failOver();
        assertEquals(new WriteDone(WRITTEN), bench.ask(WriteDone.class, begin(key(1))));
        assertEquals(TransactionError.OTHER_REQUEST, bench.refusal(begin(new WriteKey(key(1).request(), 5))));
    }

    private static List<WrittenRecords> at(long offset) {
        return List.of(new WrittenRecords(new TopicPartition(TOPIC, 1), offset, 3, 5));
    }

    private TransactionRequest.CommitWrite commitAt(long offset, WriteBegun begun, WriteKey write, String user) {
        var commit = new TransactionRequest.CommitWrite(begun.writer(), begun.producer(), write, at(offset), 0, user);
        var _ = bench.ask(TransactionReply.Ended.class, commit);
        bench.writeMarkers();
        return commit;
    }

    private TransactionRequest.CommitWrite writeAt(long offset, WriteKey write, String user) {
        return commitAt(offset, bench.ask(WriteBegun.class, begin(write, user)), write, user);
    }

    @Test
    void eachUserHasIdsOfTheirOwn() {
        var other = new WriteKey(key(1).request(), 5);
        writeAt(10, key(1), "ann");
        var bobs = writeAt(20, key(1), "bob");
        writeAt(30, other, "eva");
        bench.failOver();
        assertEquals(at(10), bench.ask(WriteDone.class, begin(key(1), "ann")).records());
        assertEquals(at(20), bench.ask(WriteDone.class, begin(key(1), "bob")).records());
        assertEquals(
                at(30),
                bench.ask(WriteDone.class, new TransactionRequest.FindWrite(other, "eva"))
                        .records());
        assertEquals(TransactionError.OTHER_REQUEST, bench.refusal(begin(other, "bob")));
        assertTrue(bench.ask(TransactionReply.Ended.class, bobs).isVisible());
    }

    @Test
    void aUserDoesNotTakeOverTheWriteOfAnother() {
        write(key(2));
        bench.writeMarkers();
        var anns = bench.ask(WriteBegun.class, begin(key(1), "ann"));
        var bobs = bench.ask(WriteBegun.class, begin(key(1), "bob"));
        commitAt(10, anns, key(1), "ann");
        var again = bench.ask(WriteBegun.class, begin(key(1), "bob"));
        assertEquals(TransactionError.FENCED, bench.refusal(commit(bobs, key(1))));
        commitAt(20, again, key(1), "bob");
    }

    @Test
    void nobodyCanTakeTheKeyOfAnotherUser() {
        writeAt(10, key(1), "eva");
        writeAt(20, key(1).of("ann"), "eva");
        writeAt(30, key(1), "ann");
        assertEquals(at(30), bench.ask(WriteDone.class, begin(key(1))).records());
    }

    @Test
    void aRepetitionAfterTheUpgradeOrWithALoginIsRecognised() {
        writeAt(10, key(1), "ann");
        writeAt(20, key(2), ""); // Version 0.2.0 stores no user.
        writeAt(30, key(3), "ANONYMOUS");
        for (int number = 1; number <= 3; number++) {
            assertEquals(
                    at(10L * number),
                    bench.ask(WriteDone.class, begin(key(number))).records());
        }
        assertEquals(
                at(10), bench.ask(WriteDone.class, begin(key(1), "ANONYMOUS")).records());
    }

    private void writeAndWait(WriteKey write) {
        var begun = bench.ask(WriteBegun.class, begin(write));
        var commit = bench.send(
                new TransactionRequest.CommitWrite(begun.writer(), begun.producer(), write, WRITTEN, 1_000, "ann"));
        assertEquals(Optional.empty(), bench.reply(commit));
        int records = bench.log.size();
        bench.writeMarkers();
        assertTrue(((TransactionReply.Ended) bench.reply(commit).orElseThrow()).isVisible());
        assertEquals(records, bench.log.size(), "the answer has waited for a record");
    }

    @Test
    void aCompletionIsRecordedWithTheNextRequestOrAfterASecond() {
        writeAndWait(key(1));
        int records = bench.log.size();
        bench.pass(Endings.POSTPONE_MILLIS);
        assertEquals(records + 1, bench.log.size());
        writeAndWait(key(2));
        assertEquals(
                TransactionalId.ofWriter(key(1).request()),
                bench.ask(WriteBegun.class, begin(key(3))).writer());
    }

    @Test
    void theNextCoordinatorRepeatsTheMarkersOfAnUnrecordedCompletion() {
        writeAndWait(key(1));
        bench.failOver();
        assertEquals(Outcome.COMMIT, bench.writeMarkers().getFirst().end().outcome());
        assertEquals(new WriteDone(WRITTEN), bench.ask(WriteDone.class, begin(key(1))));
    }

    @Test
    void aCommitThatIsSentAgainIsAnsweredAsTheFirst() {
        var begun = bench.ask(WriteBegun.class, begin(key(1)));
        var ended = bench.ask(TransactionReply.Ended.class, commit(begun, key(1)));
        bench.failOver();
        assertEquals(ended, bench.ask(TransactionReply.Ended.class, commit(begun, key(1))));
    }

    /// The answer was lost, and other requests have used the producer since.
    @Test
    void aCommitIsFoundAgainWhenItsProducerHasGoneOn() {
        var begun = bench.ask(WriteBegun.class, begin(key(1)));
        var _ = bench.ask(TransactionReply.Ended.class, commit(begun, key(1)));
        bench.writeMarkers();
        write(key(2));
        assertTrue(
                bench.ask(TransactionReply.Ended.class, commit(begun, key(1))).isVisible());
        // Another attempt at the request has written elsewhere: its own records were aborted.
        var elsewhere = List.of(new WrittenRecords(new TopicPartition(TOPIC, 1), 78, 3, 5));
        assertEquals(
                TransactionError.FENCED,
                bench.refusal(new TransactionRequest.CommitWrite(
                        begun.writer(), begun.producer(), key(1), elsewhere, 0, "ann")));
    }

    /// The broker that began it may be gone, or only its answer.
    @Test
    void onlyOneOfTwoBrokersCommitsARequest() {
        var first = bench.ask(WriteBegun.class, begin(key(1)));
        bench.failOver();
        assertEquals(TransactionError.OTHER_REQUEST, bench.refusal(begin(new WriteKey(key(1).request(), 5))));
        // The producer with the name of the request still has its markers to come.
        assertEquals(TransactionError.ENDING, bench.refusal(begin(key(1))));
        assertEquals(Outcome.ABORT, bench.writeMarkers().getFirst().end().outcome());
        var second = bench.ask(WriteBegun.class, begin(key(1)));
        assertEquals(first.writer(), second.writer());
        assertNotEquals(first.producer(), second.producer());
        assertEquals(TransactionError.FENCED, bench.refusal(commit(first, key(1))));
        var _ = bench.ask(TransactionReply.Ended.class, commit(second, key(1)));
    }

    @Test
    void whatWasAbortedCanBeWrittenAgain() {
        var first = bench.ask(WriteBegun.class, begin(key(1)));
        var _ = bench.ask(
                TransactionReply.Ended.class,
                new TransactionRequest.End(first.writer(), first.producer(), Outcome.ABORT, true, 0));
        bench.writeMarkers();
        write(key(1));
        bench.writeMarkers();
        assertEquals(new WriteDone(WRITTEN), bench.ask(WriteDone.class, begin(key(1))));
    }

    @Test
    void producersAreUsedAgain() {
        write(key(1));
        bench.writeMarkers();
        var begun = bench.ask(WriteBegun.class, begin(key(2)));
        assertEquals("__write-" + key(1).request(), begun.writer().value());
        assertEquals(1, begun.producer().epoch());
        bench.pass(5_000);
        assertEquals(TransactionError.ABORTED, bench.refusal(commit(begun, key(2))));
    }

    @Test
    void thereAreNoMoreAtATimeThanProducers() {
        for (int number = 1; number <= 3; number++) {
            var _ = bench.ask(WriteBegun.class, begin(key(number)));
        }
        assertEquals(TransactionError.BUSY, bench.refusal(begin(key(4))));
        bench.pass(5_000);
        bench.writeMarkers();
        var _ = bench.ask(WriteBegun.class, begin(key(4)));
    }

    /// Its commit would keep no answer.
    @Test
    void nobodyElseCommitsForABroker() {
        var begun = bench.ask(WriteBegun.class, begin(key(1)));
        assertEquals(
                TransactionError.INVALID_ID,
                bench.refusal(new TransactionRequest.End(begun.writer(), begun.producer(), Outcome.COMMIT, true, 0)));
        assertEquals(
                TransactionError.INVALID_ID,
                bench.refusal(new TransactionRequest.Init(
                        begun.writer(), 1_000, Optional.empty(), Optional.empty(), 0, "ann")));
    }

    /// Each of the Writes goes to partitions 1 and 2, and only 2 takes no markers.
    @Test
    void aPartitionThatTakesNoMarkersKeepsOnlyAFewProducers() {
        var large = new TransactionBench();
        List<TransactionReply.Ending> stuck = new ArrayList<>();
        for (int number = 0; number < Endings.OVERDUE_WRITES_MAX; number++) {
            var begun = large.ask(WriteBegun.class, begin(key(number)));
            var _ = large.ask(TransactionReply.Ended.class, commit(begun, key(number)));
            var ending = large.takeEndings().getFirst();
            stuck.add(ending);
            for (var left : List.of(partitions(1, 2), partitions(2))) {
                large.send(new TransactionRequest.MarkersOverdue(ending.id(), ending.end(), left));
            }
        }
        var refused = large.ask(TransactionReply.Refused.class, begin(key(100)));
        assertEquals(TransactionError.BUSY, refused.reason());
        assertTrue(refused.message().contains(partitions(2).first().toString()), refused::message);
        var _ = large.ask(WriteDone.class, begin(key(0)));
        var healthy = new TransactionRequest.BeginWrite(
                TransactionalId.ofWriter(key(101).request()), key(101), 5_000, partitions(1), 0, "ann");
        var _ = large.ask(WriteBegun.class, healthy);

        large.send(new TransactionRequest.MarkersWritten(
                stuck.getFirst().id(), stuck.getFirst().end()));
        var _ = large.ask(WriteBegun.class, begin(key(100)));
    }
}
