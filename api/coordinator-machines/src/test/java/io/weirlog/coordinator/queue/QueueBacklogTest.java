package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static io.weirlog.coordinator.queue.SimPartition.Kind.COMMITTED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueRequest.Action;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Settlement.Outcome;
import io.weirlog.coordinator.queue.message.Start;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Jobs that wait hold up no others, and stay within the reach of operators.
class QueueBacklogTest {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final LeaseVerdict IN_AN_HOUR = new LeaseVerdict.Retry(OptionalLong.of(HOUR_MILLIS), "");
    private static final Map<String, Integer> PRIORITIES = Map.of("mail", 0, "urgent", 1);

    private final QueueBench bench = new QueueBench();

    QueueBacklogTest() {
        bench.budgetBytes = 2 << 20;
    }

    @Test
    void aHotKeyStopsNoOtherKeyOrPriority() {
        var held = holdHotKey();
        bench.mail.append(COMMITTED, LongStream.range(100, 120).toArray());
        bench.urgent.append(COMMITTED, 8);
        assertEquals(21, takeAll(_ -> {}));
        bench.reload();
        assertEquals(
                Optional.of(new QueueDescription.HotKey("mail", 0, Offset.ZERO, 19_999)),
                bench.describe().hotKey());
        assertTrue(bench.describe().memoryBytes() < 40_000);
        assertEquals("mail 1-2", bench.text(bench.take(9, held.settle(LeaseVerdict.DONE))));
    }

    @Test
    void aBacklogOfOneKeyIsPassedWithFewWrites() {
        bench.budgetBytes = 4 << 20;
        holdHotKey();
        bench.mail.append(COMMITTED, 7);
        assertEquals(List.of(), bench.take(1));
        int before = bench.log.size();
        bench.mail.append(COMMITTED, LongStream.generate(() -> 7).limit(200_000).toArray());
        assertEquals(List.of(), bench.take(1));
        assertEquals(2, bench.log.size() - before, "one page and the cursor");
        assertEquals(220_000, bench.describe().hotKey().orElseThrow().blocked());
    }

    @Test
    void aStaleReceiptDoesNotTakeAParkedJobForFinished() {
        retry(10_000, settings());
        put(bench.mail, 1);
        var first = bench.take(1).getFirst();
        bench.pass(QueueSettings.DEFAULT.leaseMillis());
        var retry = bench.take(1).getFirst().settle(IN_AN_HOUR);
        assertEquals(Outcome.SETTLED, bench.settle(retry));

        assertEquals(Outcome.ALREADY_SETTLED, bench.settle(retry));
        assertEquals(Outcome.STALE, bench.settle(first.settle(LeaseVerdict.DONE)));
        assertEquals(Outcome.STALE, bench.settle(first.settle(new LeaseVerdict.Bury(""))));
    }

    @Test
    void waitingRetriesStopNoNewJobAndReturnInTime() {
        retry(100_000, settings().topics(PRIORITIES));
        put(bench.urgent, 1);
        put(bench.mail, 1);
        assertEquals(2, settleAll(LeaseVerdict.DONE));
        assertEquals(
                Optional.of(Offset.ZERO),
                bench.describe().partitions().getFirst().start());
        bench.reload();
        bench.pass(HOUR_MILLIS - 1);
        assertEquals(List.of(), bench.take(1));
        bench.pass(HOUR_MILLIS / 16);
        var again = bench.take(500).getFirst();
        assertEquals(List.of(500, 2), List.of(again.count(), again.attempt()));
        assertEquals(99_500, settleAll(LeaseVerdict.DONE));
    }

    @Test
    void jobsThatKeepFailingStarveNeitherNewJobsNorOtherRetries() {
        put(bench.mail, 2000);
        bench.create(settings().attemptsMax(10_000).backoffMillisMax(1000));
        int attemptsOfLast = 0;
        for (int takes = 0; takes < 200; takes++) {
            var ranges = bench.take(100);
            assertEquals(
                    ranges.stream()
                            .sorted(Comparator.comparing(LeasedRange::start))
                            .toList(),
                    ranges);
            for (var range : ranges) {
                attemptsOfLast = range.end().value() == 2000 ? range.attempt() : attemptsOfLast;
                bench.settle(range.settle(new LeaseVerdict.Retry(OptionalLong.empty(), "")));
            }
            bench.pass(200);
        }
        assertTrue(attemptsOfLast >= 3, attemptsOfLast + " attempts");
    }

    @Test
    void operatorsRetentionAndTruncationReachParkedJobs() {
        retry(10_000, settings());
        assertEquals(1, control(new Action.DropJob(bench.mail.id, new Offset(700))));
        assertEquals(0, control(new Action.RetryJob(bench.mail.id, new Offset(700))));
        assertEquals(1, control(new Action.RetryJob(bench.mail.id, new Offset(800))));
        assertEquals(1, settleAll(LeaseVerdict.DONE));
        bench.mail.deleteBefore(1000);
        assertEquals(999, bench.describe().totals().gone());
        bench.mail.elect(9000, 0);
        assertEquals(1999, bench.describe().totals().gone());
        assertEquals(8000, control(new Action.RetryAll()));
        bench.ask(new QueueRequest.Seek(QUEUE, bench.id(), Map.of(), Optional.of(new Start.At(new Offset(5000)))));
        bench.reload();
        assertEquals(4000, settleAll(LeaseVerdict.DONE));
        assertEquals(5999, bench.describe().totals().gone());
        assertEquals(10_000, bench.describe().totals().intake().sum());
    }

    @Test
    void lettersThatCannotBeWrittenTakeNoRoomAndReleaseTheirKeys() {
        bench.mail.append(
                COMMITTED, LongStream.range(0, 1000).map(i -> 1 + i % 50).toArray());
        bench.create(settings().ordered(true).openMax(100).deadTopic(Optional.of("dead")));
        while (settleAll(new LeaseVerdict.Bury("bad")) > 0) {
            moveAll(IN_AN_HOUR);
        }
        assertEquals(1000, bench.describe().backlog().dying());
        bench.reload();
        bench.pass(2 * HOUR_MILLIS);
        moveAll(LeaseVerdict.DONE);
        assertEquals(1000, bench.describe().totals().dead());
    }

    @Test
    void aLoweredLimitOfAttemptsReachesParkedJobs() {
        retry(10_000, settings().deadTopic(Optional.of("dead")));
        bench.ask(new QueueRequest.Alter(
                QUEUE, bench.id(), old -> old.toBuilder().attemptsMax(1).build(), Map.of()));
        moveAll(LeaseVerdict.DONE);
        assertEquals(10_000, bench.describe().totals().dead());
    }

    @Test
    void tooManyWaitingKeysStopOnlyTheirPartition() {
        var second = bench.topics.addPartition("mail");
        bench.announceTopics();
        bench.mail.append(COMMITTED, LongStream.rangeClosed(1, 3000).toArray());
        bench.create(settings().topics(PRIORITIES).ordered(true));
        assertTrue(settleAll(IN_AN_HOUR) < 3000);
        assertEquals(
                Optional.of(QueueDescription.Limit.MEMORY), bench.describe().full());
        assertTrue(bench.describe().memoryBytes() < bench.budgetBytes * 3 / 4);
        second.append(COMMITTED, -1, -1, -2);
        bench.urgent.append(COMMITTED, -3);
        assertEquals(4, settleAll(LeaseVerdict.DONE));
        bench.pass(2 * HOUR_MILLIS);
        assertEquals(3000, settleAll(LeaseVerdict.DONE));
    }

    @Test
    void aFullQueueLeavesRoomForHigherPrioritiesAndOtherQueues() {
        put(bench.mail, 5000);
        bench.create(settings().topics(PRIORITIES));
        assertTrue(takeAll(_ -> {}) < 5000);
        put(bench.urgent, 5000);
        assertTrue(takeAll(_ -> {}) >= 100);
        bench.ask(bench.creation("other", "ann", settings()));
        var take = new QueueRequest.Take("other", bench.id(), 0, "", List.of(), QueueRequest.Wish.of(100, 1 << 20, 0));
        assertEquals("mail 0-100", bench.text(bench.ranges(bench.send(take))));
    }

    @Test
    void aLimitOfOneOpenJobRunsJobsSeriallyAcrossRetries() {
        put(bench.mail, 3);
        bench.create(settings().openMax(1));
        assertEquals(1, settleAll(IN_AN_HOUR));
        bench.reload();
        assertEquals(List.of(), bench.take(9));
        assertEquals(
                Optional.of(QueueDescription.Limit.OPEN_RECORDS),
                bench.describe().full());

        bench.pass(2 * HOUR_MILLIS);

        var again = bench.take(9);
        assertEquals("mail 0-1", bench.text(again));
        assertEquals("mail 1-2", bench.text(bench.take(9, again.getFirst().settle(LeaseVerdict.DONE))));
    }

    @Test
    void aPartitionWithoutMemoryStillDeliversItsDueAndUnblockedJobs() {
        bench.mail.append(COMMITTED, -1, -1);
        bench.mail.append(COMMITTED, LongStream.rangeClosed(1, 3000).toArray());
        bench.create(settings().ordered(true));
        bench.settle(bench.take(1).getFirst().settle(new LeaseVerdict.Retry(OptionalLong.of(1000), "")));
        assertTrue(settleAll(IN_AN_HOUR) < 3000);

        bench.pass(2000);

        var again = bench.take(1);
        assertEquals("mail 0-1", bench.text(again));
        assertEquals("mail 1-2", bench.text(bench.take(1, again.getFirst().settle(LeaseVerdict.DONE))));
    }

    @Test
    void jitterKeepsNeighboursTogetherInALargeBacklog() {
        retry(10_240, settings().jitter(true).backoffMillis(60_000).backoffMillisMax(60_000));
        put(bench.mail, 512);
        for (int job = 0; job < 512; job++) {
            bench.settle(bench.take(1).getFirst().settle(new LeaseVerdict.Retry(OptionalLong.empty(), "")));
        }

        bench.pass(120_000);

        assertEquals("mail 10240-10752", bench.text(bench.take(512)));
    }

    private LeasedRange holdHotKey() {
        bench.mail.append(COMMITTED, LongStream.generate(() -> 7).limit(20_000).toArray());
        bench.create(settings().topics(PRIORITIES).ordered(true));
        return bench.take(500).getFirst();
    }

    private void retry(int jobs, QueueSettings.Builder settings) {
        put(bench.mail, jobs);
        bench.create(settings);
        assertEquals(jobs, settleAll(IN_AN_HOUR));
    }

    private long control(Action action) {
        return ((QueueReply.Controlled) bench.ask(new QueueRequest.Control(QUEUE, bench.id(), action))).jobs();
    }

    private int settleAll(LeaseVerdict verdict) {
        return takeAll(range -> bench.settle(range.settle(verdict)));
    }

    private int takeAll(Consumer<LeasedRange> worker) {
        for (int jobs = 0; ; ) {
            var take = bench.taking(500, 1000);
            var number = bench.send(take);
            bench.ask(new QueueRequest.EndWait(QUEUE, take.request()));
            var ranges = bench.ranges(number);
            if (ranges.isEmpty()) {
                return jobs;
            }
            ranges.forEach(worker);
            jobs += ranges.stream().mapToInt(LeasedRange::count).sum();
        }
    }

    private void moveAll(LeaseVerdict verdict) {
        List<QueueReply.DyingRange> ranges;
        do {
            ranges = ((QueueReply.Dying) bench.ask(new QueueRequest.TakeDying(500, 1 << 20, 0, 1000))).ranges();
            ranges.forEach(dying -> bench.settle(dying.range().settle(verdict)));
        } while (!ranges.isEmpty());
    }
}
