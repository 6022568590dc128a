package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.replication.LonePartition.ID;
import static io.weirlog.replication.LonePartition.SELF;
import static io.weirlog.replication.LonePartition.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.LogConfig;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.TransactionMarker;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.append.InTransaction;
import io.weirlog.replication.append.MarkerAppendResult;
import io.weirlog.replication.partition.DeletionResult;
import io.weirlog.wire.Payload;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Transactions in a partition: who may begin one, and what ends it.
class PartitionTransactionsTest {
    private static final AppendResult NOT_OPEN = new AppendResult.NotAppended(new AppendRefusal.TransactionNotOpen());

    @TempDir
    private Path folder;

    @AutoClose
    private LonePartition broker;
    /// What the leader wants to know of the transactions' coordinator.
    private final BlockingQueue<CompletableFuture<Optional<AppendRefusal>>> questions = new LinkedBlockingQueue<>();

    @BeforeEach
    void host() throws Exception {
        broker = new LonePartition(folder);
        broker.host(LogConfig.defaults());
    }

    /// Two records of a transaction of producer 7.
    private CompletableFuture<AppendResult> send(int epoch, int sequence, long timeoutMillis) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(1000, null, new byte[10], List.of());
        builder.append(2000, null, new byte[10], List.of());
        builder.producer(7, (short) epoch, sequence);
        builder.transactional();
        var result = new CompletableFuture<AppendResult>();
        broker.partitions()
                .append(
                        ID,
                        new AppendCommand(
                                Payload.of(builder.build()),
                                2,
                                Acks.ALL,
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis),
                                result::complete,
                                Optional.of(new InTransaction.Part(this::ask)),
                                false,
                                Optional::empty));
        return result;
    }

    private CompletableFuture<AppendResult> send(int epoch, int sequence) {
        return send(epoch, sequence, 20_000);
    }

    private CompletableFuture<Optional<AppendRefusal>> ask() {
        var answer = new CompletableFuture<Optional<AppendRefusal>>();
        questions.add(answer);
        return answer;
    }

    private CompletableFuture<Optional<AppendRefusal>> question() throws InterruptedException {
        return java.util.Objects.requireNonNull(questions.poll(20, TimeUnit.SECONDS), "nobody asks");
    }

    private void open() throws InterruptedException {
        question().complete(Optional.empty());
    }

    private MarkerAppendResult end(int epoch, Outcome outcome, int number, boolean epochRises) throws Exception {
        return broker.partitions()
                .appendMarker(
                        ID,
                        new TransactionMarker(7, (short) epoch, outcome, number),
                        epochRises,
                        System.nanoTime() + TimeUnit.SECONDS.toNanos(20))
                .get(20, TimeUnit.SECONDS);
    }

    private static MarkerAppendResult written(long offset) {
        return new MarkerAppendResult.Written(new Offset(offset));
    }

    private static long offset(CompletableFuture<AppendResult> result) throws Exception {
        return assertInstanceOf(AppendResult.Appended.class, get(result))
                .baseOffset()
                .value();
    }

    private long stable() {
        var view = broker.leading();
        return view.log().lastStableOffset(view.highWatermark()).value();
    }

    @Test
    void theFirstBatchWaitsToBeConfirmedAndTheOthersBehindIt() throws Exception {
        var first = send(0, 0);
        var second = send(0, 2);
        var answer = question();
        assertInstanceOf(AppendResult.Appended.class, broker.append(), "whoever is in no transaction waits for nobody");
        var third = send(0, 4);
        assertFalse(first.isDone());
        answer.complete(Optional.empty());
        assertEquals(List.of(2L, 4L, 6L), List.of(offset(first), offset(second), offset(third)));
        assertEquals(8, offset(send(0, 6)), "it is open here");
        assertEquals(2, stable());
        assertEquals(written(10), end(1, Outcome.COMMIT, 1, true));
        assertEquals(11, stable());
        assertEquals(0, questions.size(), "one question is enough");
    }

    @Test
    void aMarkerIsWrittenOnceAndLateBatchesAreNot() throws Exception {
        var first = send(0, 0);
        open();
        assertEquals(0, offset(first));
        assertEquals(written(2), end(1, Outcome.ABORT, 1, true));
        assertEquals(new MarkerAppendResult.AlreadyWritten(), end(1, Outcome.ABORT, 1, true));
        assertEquals(
                new AppendResult.NotAppended(new AppendRefusal.ProducerFenced((short) 1, (short) 0)), get(send(0, 2)));
        var next = send(1, 0);
        open();
        assertEquals(3, offset(next));
        assertEquals(new MarkerAppendResult.Late((short) 1), end(1, Outcome.ABORT, 1, true), "the next is open");
        assertEquals(3, stable());
        assertEquals(written(5), end(2, Outcome.COMMIT, 2, true));
        assertEquals(new MarkerAppendResult.CoordinatorFenced(2), end(1, Outcome.ABORT, 1, true));
    }

    @Test
    void aMarkerThatComesFirstShutsTheBatchOut() throws Exception {
        var first = send(0, 0);
        var answer = question();
        assertEquals(written(0), end(1, Outcome.ABORT, 1, true));
        answer.complete(Optional.empty()); // From before the end.
        open(); // Whatever is said now, the epoch is over here.
        assertEquals(new AppendResult.NotAppended(new AppendRefusal.ProducerFenced((short) 1, (short) 0)), get(first));
        assertEquals(1, stable());
    }

    /// As older clients of Kafka have it: the epoch says nothing.
    @Test
    void whereTheEpochStaysAnAnswerFromBeforeTheMarkerDoesNotCount() throws Exception {
        var late = send(0, 0);
        var answer = question();
        assertEquals(written(0), end(0, Outcome.ABORT, 1, false));
        answer.complete(Optional.empty());
        question().complete(Optional.of(new AppendRefusal.TransactionNotOpen()));
        assertEquals(NOT_OPEN, get(late));
        var next = send(0, 0);
        open();
        assertEquals(1, offset(next));
        assertEquals(new MarkerAppendResult.AlreadyWritten(), end(0, Outcome.ABORT, 1, false), "a copy that was late");
        assertEquals(1, stable(), "the next is still open");
        assertEquals(written(3), end(0, Outcome.COMMIT, 2, false));
        assertEquals(4, stable());
    }

    @Test
    void theNextTransactionBeginsAfterTheMarkerOfTheOneBefore() throws Exception {
        var first = send(0, 0);
        open();
        assertEquals(0, offset(first));
        var next = send(1, 0);
        var more = send(1, 2);
        var answer = question();
        assertEquals(written(2), end(1, Outcome.ABORT, 1, true));
        answer.complete(Optional.empty());
        assertEquals(List.of(3L, 5L), List.of(offset(next), offset(more)));
        assertEquals(3, stable());
        assertEquals(0, questions.size(), "the marker ended nothing in the next one's epoch");
    }

    @Test
    void whoCannotBeToldInTimeIsRefused() throws Exception {
        var unsure = new AppendRefusal.TransactionUnconfirmed("no coordinator");
        var patient = send(0, 0);
        question().complete(Optional.of(unsure));
        question().completeExceptionally(new IllegalStateException("as the test wants it"));
        open();
        assertEquals(0, offset(patient));
        assertEquals(written(2), end(1, Outcome.ABORT, 1, true));
        var hurried = send(1, 0, 200);
        question().complete(Optional.of(unsure));
        assertEquals(new AppendResult.NotAppended(unsure), get(hurried));
    }

    @Test
    void anAnswerIsForTheTransactionThatWasAskedAbout() throws Exception {
        var hurried = send(0, 0, 200);
        var next = send(1, 0);
        var answer = question();
        assertInstanceOf(AppendResult.NotAppended.class, get(hurried));
        var answerToNext = question();
        answer.complete(Optional.of(new AppendRefusal.TransactionNotOpen()));
        answerToNext.complete(Optional.empty());
        assertEquals(0, offset(next));
    }

    @Test
    void whatWaitsIsSurelyNotAppendedWhenAnotherBrokerLeads() throws Exception {
        var other = new BrokerId(2);
        var waiting = send(0, 0);
        var answer = question();
        broker.assign(List.of(SELF, other), Optional.of(other), 5, LogConfig.defaults());
        assertEquals(new AppendResult.NotAppended(new AppendRefusal.NotLeader()), get(waiting));
        assertEquals(new MarkerAppendResult.NotLeader(), end(1, Outcome.ABORT, 1, true));
        broker.assign(List.of(SELF), Optional.of(SELF), 6, LogConfig.defaults());
        answer.complete(Optional.empty());
        assertInstanceOf(AppendResult.Appended.class, broker.append());
        assertEquals(2, broker.leading().log().logEndOffset().value(), "an answer to a former leader counts nothing");
    }

    /// After a restart the log tells which transactions are open: no one has to be asked.
    @Test
    void anOpenTransactionGoesOnAfterARestart() throws Exception {
        var first = send(0, 0);
        open();
        assertEquals(0, offset(first));
        broker.restart();
        broker.host(LogConfig.defaults());
        assertEquals(2, offset(send(0, 2)));
        assertEquals(0, stable());
        assertEquals(written(4), end(1, Outcome.ABORT, 1, true));
        assertEquals(new MarkerAppendResult.AlreadyWritten(), end(1, Outcome.ABORT, 1, true));
    }

    @Test
    void readersOfCommittedRecordsAreWokenByTheMarker() throws Exception {
        var first = send(0, 0);
        open();
        assertEquals(0, offset(first));
        var woken = new CountDownLatch(1);
        var passed = new CountDownLatch(1);
        try (var _ = broker.partitions().watchStable(ID, Offset.ZERO, woken::countDown);
                var _ = broker.partitions().watch(ID, new Offset(2), passed::countDown)) {
            assertInstanceOf(AppendResult.Appended.class, broker.append());
            await(() -> passed.getCount() == 0);
            assertEquals(1, woken.getCount(), "the transaction is open still");
            assertEquals(written(4), end(1, Outcome.COMMIT, 1, true));
            await(() -> woken.getCount() == 0);
        }
    }

    /// Whoever deletes records may do so in the middle of a transaction.
    @Test
    void aTransactionOutlivesItsFirstRecords() throws Exception {
        var first = send(0, 0);
        open();
        assertEquals(0, offset(first));
        assertInstanceOf(AppendResult.Appended.class, broker.append());
        assertEquals(
                new DeletionResult.Begins(new Offset(3)),
                broker.partitions()
                        .deleteRecords(ID, Optional.of(new Offset(3)))
                        .get(20, TimeUnit.SECONDS));
        assertEquals(3, stable());
        assertEquals(4, offset(send(0, 2)));
        assertEquals(written(6), end(1, Outcome.ABORT, 1, true));
        assertEquals(7, stable());
    }

    /// Nothing else may take the offsets of what is imported, and a transaction that cannot end would keep its producer
    /// from going on.
    @Test
    void inAnImportedTopicOnlyWhatIsOpenIsEnded() throws Exception {
        var first = send(0, 0);
        open();
        assertEquals(0, offset(first));
        broker.host(LogConfig.builder().importing(true).build());
        assertEquals(new AppendResult.NotAppended(new AppendRefusal.Importing()), get(send(0, 2)));
        assertEquals(written(2), end(1, Outcome.ABORT, 1, true));
        assertEquals(new MarkerAppendResult.AlreadyWritten(), end(2, Outcome.ABORT, 2, true));
        assertEquals(3, stable());
    }
}
