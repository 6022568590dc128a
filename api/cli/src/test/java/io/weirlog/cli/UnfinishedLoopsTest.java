package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import ch.qos.logback.classic.Level;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.RebalanceListener;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.fixture.LogLines;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ErrorReason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What a group commits and repeats after a loop over a poll was left. Each test has a topic of 100 records.
@Timeout(60)
class UnfinishedLoopsTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private static final AtomicInteger TOPICS = new AtomicInteger();

    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();
    private String topic = "";

    enum Loop {
        FOR,
        FOR_EACH,
        BREAK,
        INDEX,
        STREAM,
        TAKE_WHILE,
        SECOND,
        NESTED
    }

    @BeforeEach
    void write() {
        topic = SHARED.name("t" + TOPICS.incrementAndGet());
        node.create(topic, 1);
        node.append(topic, 0, Collections.nCopies(100, "v").toArray(String[]::new));
    }

    private GroupOptions.Builder options() {
        return GroupOptions.builder(topic).topic(topic);
    }

    private GroupConsumer consumer(GroupOptions.Builder options) {
        return node.client().groupConsumer(options.build());
    }

    private long committed() {
        return node.client().groups().committed(topic).values().stream()
                .mapToLong(GroupPosition::nextOffset)
                .sum();
    }

    private static void handle(ConsumerRecord record, long failing) {
        if (record.offset() == failing) {
            throw new ArithmeticException();
        }
    }

    private static void leave(Loop loop, List<ConsumerRecord> records, long at) {
        assertThrows(ArithmeticException.class, () -> {
            switch (loop) {
                case FOR -> {
                    for (var record : records) {
                        handle(record, at);
                    }
                }
                case FOR_EACH -> records.forEach(record -> handle(record, at));
                case BREAK -> {
                    for (var record : records) {
                        if (record.offset() == at) {
                            break;
                        }
                    }
                }
                case INDEX -> IntStream.range(0, records.size()).forEach(i -> handle(records.get(i), at));
                case STREAM ->
                    records.stream().filter(record -> record.key() == null).forEach(record -> handle(record, at));
                case TAKE_WHILE ->
                    records.stream().takeWhile(record -> record.offset() < at).forEach(_ -> {});
                case SECOND -> {
                    records.forEach(_ -> {});
                    leave(Loop.FOR, records, at);
                }
                case NESTED -> {
                    for (var record : records) {
                        records.forEach(_ -> {});
                        handle(record, at);
                    }
                }
            }
            throw new ArithmeticException();
        });
    }

    @ParameterizedTest
    @EnumSource
    void closeCommitsNoFurtherThanTheLoopGot(Loop loop) {
        try (var consumer = consumer(options())) {
            leave(loop, consumer.poll(WAIT), 3);
        }
        assertEquals(loop == Loop.STREAM ? 0 : 3, committed());
    }

    @ParameterizedTest
    @EnumSource(names = {"FOR", "FOR_EACH"})
    void aFailureAtTheLastRecordIsNotCommitted(Loop loop) {
        try (var consumer = consumer(options())) {
            leave(loop, consumer.poll(WAIT), 99);
        }
        assertEquals(99, committed());
    }

    @ParameterizedTest
    @EnumSource(names = {"FOR", "FOR_EACH", "BREAK", "NESTED"})
    void theNextPollReturnsWhatTheLoopDidNotReachOrWasSeenToFail(Loop loop) {
        try (var consumer = consumer(options().maxPollRecords(50))) {
            leave(loop, consumer.poll(WAIT), 3);
            assertEquals(
                    loop == Loop.FOR_EACH ? 3 : 4,
                    consumer.poll(WAIT).getFirst().offset());
        }
    }

    @Test
    void aListenerCommitsOnlyWhatWasHandled() {
        var listener = new RebalanceListener() {
            @Override
            public void onRevoked(GroupConsumer consumer, Set<PartitionRef> partitions) {
                consumer.commit();
            }
        };
        try (var consumer = consumer(options().manualCommits().listener(listener))) {
            leave(Loop.FOR, consumer.poll(WAIT), 3);
        }
        assertEquals(3, committed());
    }

    @Test
    void aCommitInsideALoopEndsAtItsRecord() {
        try (var consumer = consumer(options())) {
            for (var record : consumer.poll(WAIT)) {
                if (record.offset() == 3) {
                    consumer.commit();
                    break;
                }
            }
            assertEquals(4, committed());
        }
        assertEquals(4, committed());
    }

    @Test
    void theProgramsOwnCommitsAndSeeksStand() {
        try (var consumer = consumer(options().maxPollRecords(10))) {
            leave(Loop.FOR_EACH, consumer.poll(WAIT), 3);
            consumer.seek(new PartitionRef(topic, 0), StartAt.offset(4));
            var records = consumer.poll(WAIT);
            consumer.commit();
            leave(Loop.FOR_EACH, records, 6);
        }
        assertEquals(14, committed());
    }

    @Test
    void programsThatTakeOneRecordOrSearchStillAdvance() {
        try (var consumer = consumer(options().maxPollRecords(1))) {
            leave(Loop.BREAK, consumer.poll(WAIT), 0);
            assertEquals(1, consumer.poll(WAIT).iterator().next().offset());
            assertEquals(
                    2, consumer.poll(WAIT).stream().findFirst().orElseThrow().offset());
        }
        try (var consumer = consumer(options().maxPollRecords(10))) {
            var records = consumer.poll(WAIT);
            records.forEach(_ -> {});
            leave(Loop.BREAK, records, 5);
            records = consumer.poll(WAIT);
            leave(Loop.BREAK, records, 15);
            assertEquals(
                    175,
                    records.parallelStream().mapToLong(ConsumerRecord::offset).sum());
        }
        assertEquals(23, committed());
    }

    @Test
    void aSearchBeforeAnUnwatchedLoopRepeatsNothing() {
        try (var consumer = consumer(options().maxPollRecords(10))) {
            var first = consumer.poll(WAIT);
            leave(Loop.BREAK, first, 0);
            CompletableFuture.runAsync(() -> first.forEach(_ -> {}), Thread::startVirtualThread)
                    .join();
            var second = consumer.poll(WAIT);
            assertEquals(10, second.getFirst().offset());
            leave(Loop.BREAK, second, 10);
            second.reversed().forEach(_ -> {});
        }
        assertEquals(20, committed());
    }

    @Test
    void searchesAfterAFinishedLoopTakeNothingBackAtClose() {
        try (var consumer = consumer(options())) {
            var records = consumer.poll(WAIT);
            records.forEach(_ -> {});
            assertEquals(0, search(records, 0));
            assertEquals(7, search(records, 7));
        }
        assertEquals(100, committed());
    }

    @ParameterizedTest
    @EnumSource(names = {"FOR", "FOR_EACH", "STREAM"})
    void aSearchDoesNotHideThatASecondLoopFailed(Loop loop) {
        try (var consumer = consumer(options())) {
            var records = consumer.poll(WAIT);
            records.forEach(_ -> {});
            leave(loop, records, 3);
            assertEquals(0, search(records, 0));
        }
        assertEquals(0, committed());
    }

    @Test
    void aSearchAloneConfirmsItsWholePollOnlyIfNothingIsToBeRepeated() {
        try (var consumer = consumer(options().maxPollRecords(10))) {
            assertEquals(0, search(consumer.poll(WAIT), 0));
            assertEquals(1, search(consumer.poll(WAIT), 0));
        }
        try (var consumer = consumer(options().maxPollRecords(10).repeatUnfinished(false))) {
            assertEquals(1, search(consumer.poll(WAIT), 0));
            assertEquals(11, search(consumer.poll(WAIT), 0));
            consumer.commit();
            assertEquals(21, committed());
            leave(Loop.BREAK, consumer.poll(WAIT), 23);
        }
        assertEquals(31, committed());
    }

    /// These results are released, so no guess may change. Each loop ends at the fourth record of a poll of 50.
    @ParameterizedTest
    @CsvSource(textBlock = """
            # loop,     checked first, next poll, commit at close
            FOR,        false,          4,  3
            FOR,        true,          50,  3
            FOR_EACH,   false,          3,  3
            FOR_EACH,   true,           3,  3
            INDEX,      false,         50,  3
            INDEX,      true,          50,  3
            STREAM,     false,          0,  0
            STREAM,     true,           0,  0
            TAKE_WHILE, false,          4,  3
            TAKE_WHILE, true,          50, 50
            NESTED,     false,          4,  3
            """)
    void aGuessThatSkipsRecordsWarnsAndTheOptionRepeatsThem(Loop loop, boolean checked, long next, long atClose) {
        var unhandled = loop == Loop.STREAM ? 0 : 3;
        assertEquals(List.of(next, next > unhandled ? 1L : 0), afterLeaving(loop, checked, false, false));
        assertEquals(List.of(atClose, atClose > unhandled ? 1L : 0), afterLeaving(loop, checked, false, true));
        assertEquals(List.of((long) unhandled, 0L), afterLeaving(loop, checked, true, false));
        assertEquals(List.of((long) unhandled, 0L), afterLeaving(loop, checked, true, true));
    }

    /// Returns the offset at which a new group continues after the loop, and the number of warnings about a guess.
    private List<Long> afterLeaving(Loop loop, boolean checked, boolean always, boolean closes) {
        var group = topic + "-" + always + "-" + closes;
        var options = GroupOptions.builder(group).topic(topic).maxPollRecords(50);
        try (var log = LogLines.collect("io.weirlog.client.LastPoll", Level.WARN);
                var consumer = consumer(options.alwaysRepeat(always))) {
            var records = consumer.poll(WAIT);
            if (checked) {
                records.forEach(_ -> {});
            }
            leave(loop, records, 3);
            var next = closes
                    ? commitAtClose(consumer, group)
                    : consumer.poll(WAIT).getFirst().offset();
            return List.of(next, (long) log.containing("group " + group + " ").size());
        }
    }

    private long commitAtClose(GroupConsumer consumer, String group) {
        consumer.close();
        return node.client().groups().committed(group).values().stream()
                .mapToLong(GroupPosition::nextOffset)
                .sum();
    }

    @Test
    void theOptionSeesEveryLoopThatEndedEarlyAndNoOther() {
        try (var consumer = consumer(options().maxPollRecords(10).alwaysRepeat(true))) {
            var records = consumer.poll(WAIT);
            leave(Loop.TAKE_WHILE, records, 9);
            records.forEach(_ -> {});
            records = consumer.poll(WAIT);
            assertEquals(9, records.getFirst().offset());
            leave(Loop.INDEX, records, 9);
            records = consumer.poll(WAIT);
            assertEquals(9, records.get(0).offset());
            records.forEach(_ -> {});
            assertEquals(9, records.get(0).offset());
            assertEquals(12, search(List.copyOf(records), 12));
            for (var record : consumer.poll(WAIT)) {
                if (record.offset() == 20) {
                    consumer.commit();
                    break;
                }
            }
        }
        assertEquals(21, committed());
        assertThrows(
                IllegalArgumentException.class, options().alwaysRepeat(true).repeatUnfinished(false)::build);
    }

    @Test
    void aCommitsCallbackCannotWaitForALaterCommit() {
        try (var consumer = consumer(options().manualCommits().maxPollRecords(1))) {
            var caller = Thread.currentThread();
            var failure = new CompletableFuture<Throwable>();
            await(() -> {
                consumer.poll(WAIT);
                // A stage that nobody completes stands for a later commit. An early answer runs the callback here.
                var commit = consumer.commitAsync();
                commit.thenRun(() -> {
                            if (!Thread.currentThread().equals(caller)) {
                                commit.newIncompleteFuture()
                                        .orTimeout(5, TimeUnit.SECONDS)
                                        .join();
                            }
                        })
                        .exceptionally(thrown -> {
                            failure.complete(thrown.getCause());
                            return null;
                        })
                        .join();
                return failure.isDone();
            });
            assertInstanceOf(IllegalStateException.class, failure.join());
        }
    }

    @Test
    void aTimeoutMayBeEndless() {
        var producer = node.client().producer();
        var sent = producer.send(topic, "v");
        producer.flush(ChronoUnit.FOREVER.getDuration());
        producer.close(ChronoUnit.FOREVER.getDuration());
        assertEquals(100, sent.join().offset().orElseThrow());
    }

    private static long search(List<ConsumerRecord> records, long offsetMin) {
        return records.stream()
                .filter(record -> record.offset() >= offsetMin)
                .findFirst()
                .orElseThrow()
                .offset();
    }

    @Test
    void aHandlerThatReturnsFromItsLoopHasHandledAllRecords() throws Exception {
        var starts = new LinkedBlockingQueue<Long>();
        try (var _ = node.client().process(options().maxPollRecords(50).build(), (records, _) -> {
            starts.add(records.getFirst().offset());
            leave(Loop.BREAK, records, 3);
        })) {
            assertEquals(List.of(0L, 50L), List.of(starts.take(), starts.take()));
        }
        assertEquals(100, committed());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHandlerThatEmptiesItsListAndThrowsCommitsNothing(boolean repeatUnfinished) {
        var processor = node.client()
                .process(options().repeatUnfinished(repeatUnfinished).build(), (records, _) -> {
                    records.clear();
                    throw new ArithmeticException();
                });
        assertThrows(CompletionException.class, processor.ended()::join);
        assertEquals(0, committed());
    }

    @Test
    void aClosingClientKeepsItsProducersForRunningHandlers() throws Exception {
        node.create(SHARED.name("results"), 1);
        var client = WeirlogClient.connect(node.clientAddress());
        var producer = client.producer();
        var closer = Thread.ofPlatform().unstarted(client::close);
        var processor = client.process(options().build(), (_, _) -> {
            closer.start();
            await(() -> closer.getState() == Thread.State.TIMED_WAITING);
            producer.send(SHARED.name("results"), "last").join();
        });
        processor.ended().join();
        closer.join();
        assertEquals(100, committed());
    }

    @Test
    @Tag("slow")
    void aBrokersOrderlyStopFailsNoCommit(@TempDir Path folder) throws Exception {
        var stopping = TestNode.start(folder);
        try (var client = WeirlogClient.connect(stopping.clientAddress());
                var consumer = client.groupConsumer(options().manualCommits().build())) {
            stopping.create(topic, 1);
            stopping.append(topic, 0, "v");
            assertEquals(1, consumer.poll(WAIT).size());
            var stopped = CompletableFuture.runAsync(stopping::close);
            awaitNoPartitions(consumer);
            stopped.join();
            assertDoesNotThrow(() -> consumer.commit());
        }
    }

    private static void awaitNoPartitions(GroupConsumer consumer) {
        await(() -> consumer.poll(Duration.ofMillis(20)).isEmpty()
                && consumer.assignment().isEmpty());
    }

    @Test
    @Tag("slow")
    void aCommitReportsOnceThatItsRecordsWereLost() throws Exception {
        var port = node.clientPort();
        var proxy = new LossyProxy(
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), port),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        try (var client = WeirlogClient.builder()
                        .bootstrap("127.0.0.2:" + port)
                        .bootstrapOnly(true)
                        .build();
                var consumer = client.groupConsumer(options().manualCommits().build())) {
            try (proxy) {
                assertEquals(100, consumer.poll(WAIT).size());
            }
            awaitNoPartitions(consumer);
            assertEquals(
                    ErrorReason.ERROR_REASON_PARTITION_NOT_OWNED,
                    assertThrows(WeirlogException.class, consumer::commit).reason());
            consumer.commit();
        }
    }
}
