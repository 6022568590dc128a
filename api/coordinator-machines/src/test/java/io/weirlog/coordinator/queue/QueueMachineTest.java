package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.Demand;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.Settlement.Outcome;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The choices and costs of leases, which the simulator's model leaves open.
class QueueMachineTest {
    private static final LeaseVerdict RETRY_NOW = new LeaseVerdict.Retry(OptionalLong.of(0), "timeout");

    private final QueueBench bench = new QueueBench();

    @Test
    void settlingFiveHundredJobsAndTakingTheNextWritesTwoRecords() {
        IntStream.range(0, 100).forEach(_ -> put(bench.mail, 10));
        bench.create(settings());
        var first = bench.take(500).getFirst();
        var done = IntStream.range(0, 500)
                .mapToObj(offset -> first.receipt(QUEUE, new Offset(offset)).settle(LeaseVerdict.DONE))
                .toArray(Settlement[]::new);
        int before = bench.log.size();
        assertEquals("mail 500-1000", bench.text(bench.take(500, done)));
        assertEquals(before + 2, bench.log.size());
        assertEquals(500, bench.describe().totals().done());
    }

    @Test
    void aSlowJobHoldsUpNoOtherAndRenewsWithoutAWrite() {
        put(bench.mail, 1001);
        bench.create(settings().openMax(2));
        var slow = bench.take(1).getFirst();
        for (int i = 0; i < 1000; i++) {
            bench.settle(bench.take(5).getFirst().settle(LeaseVerdict.DONE));
        }
        int before = bench.log.size();
        bench.pass(29_000);
        bench.settle(slow.settle(new LeaseVerdict.Extend(OptionalLong.empty())));
        bench.pass(29_000);
        assertEquals(before, bench.log.size());
        assertEquals(
                List.of(new QueueDescription.Holder("worker", 1)),
                bench.describe().holders());
        assertEquals(
                Optional.of(Offset.ZERO),
                bench.describe().partitions().getFirst().start());
        assertEquals(4, bench.log.stream().map(Changes::tombstone).distinct().count());
    }

    @Test
    void waitingTakesAreServedInTheirOrder() {
        bench.create(settings());
        var takes = IntStream.range(0, 64)
                .mapToObj(_ -> bench.send(bench.taking(1, 1000)))
                .toList();
        put(bench.mail, 63);
        for (int i = 0; i < 63; i++) {
            assertEquals(new Offset(i), bench.ranges(takes.get(i)).getFirst().start());
        }
        bench.pass(999);
        assertEquals(Optional.empty(), bench.reply(takes.getLast()));
        bench.pass(1);
        assertEquals(List.of(), bench.ranges(takes.getLast()));
    }

    @Test
    void aWaitEndsWhenItsOwnCallIsWithdrawnOrItsHolderLeaves() {
        bench.create(settings());
        var take = bench.taking(1, 1000);
        for (var end : List.of(
                new QueueRequest.Withdraw(QUEUE, take.request(), take.call()),
                new QueueRequest.EndWait(QUEUE, take.request()),
                new QueueRequest.SettleHeld(QUEUE, "worker", Optional.empty(), LeaseVerdict.GIVE_BACK))) {
            var number = bench.send(take);
            bench.ask(new QueueRequest.Withdraw(QUEUE, take.request(), take.call() + 1));
            assertEquals(Optional.empty(), bench.reply(number));
            bench.ask(end);
            assertEquals(List.of(), bench.ranges(number));
        }
    }

    @Test
    void aJobThatKillsEachWorkerDiesAlone() {
        put(bench.mail, 10);
        bench.create(settings());
        for (var ranges = bench.take(10); !ranges.isEmpty(); ranges = bench.take(10)) {
            var range = ranges.getFirst();
            if (range.start().value() <= 4 && range.end().value() > 4) {
                bench.pass(30_000);
            } else {
                bench.settle(range.settle(LeaseVerdict.DONE));
            }
        }
        assertEquals(
                new Totals(9, 1, 0, 0, 0, 32).plus(new Totals.Intake(10, 0, 0)),
                bench.describe().totals());
    }

    @Test
    void partitionsOfOnePriorityTakeTurns() {
        put(bench.mail, 5);
        put(bench.urgent, 5);
        bench.create(settings().topics(Map.of("mail", 0, "urgent", 0)));
        assertEquals(
                List.of("mail 0-2", "urgent 0-2", "mail 2-4"),
                Stream.generate(() -> bench.text(bench.take(2))).limit(3).toList());
    }

    @Test
    void aLowerPriorityWaitsOnlyBrieflyForASilentLeader() {
        put(bench.mail, 2);
        put(bench.urgent, 1);
        bench.silent.add(bench.urgent);
        bench.create(settings().topics(Map.of("mail", 0, "urgent", 1)));
        var take = bench.send(bench.taking(1, 1000));
        assertEquals(Optional.empty(), bench.reply(take));
        bench.pass(Feed.EXPECT_MILLIS);
        assertEquals("mail 0-1", bench.text(bench.ranges(take)));
        bench.silent.clear();
        bench.pass(Demand.ANSWER_MILLIS_MAX);
        assertEquals("urgent 0-1, mail 0-1, mail 1-2", bench.text(bench.take(5)));
    }

    @Test
    void manyIdlePartitionsArePolledLessOftenAndStillDeliverAtOnce() {
        IntStream.range(1, 3 * Feed.PARTITIONS_AT_FULL_PACE).forEach(_ -> bench.topics.addPartition("mail"));
        bench.announceTopics();
        bench.create(settings());
        var first = bench.lastDemand(bench.mail);
        bench.pass(first.waitMillis());
        bench.ask(new QueueRequest.Offered(first, bench.mail.answer(first, first.recordsMax())));
        var second = bench.lastDemand(bench.mail);
        assertEquals(3 * Demand.WAIT_MILLIS, second.waitMillis());
        bench.pass(second.answerMillisMax() - 1);
        assertEquals(second, bench.lastDemand(bench.mail));
        put(bench.mail, 1);
        assertEquals(1, bench.take(1).size());
        assertEquals(Demand.WAIT_MILLIS, bench.lastDemand(bench.mail).waitMillis());
    }

    @Test
    void wholeBatchesExceedTheLimitToTheEndOfOneBatch() {
        IntStream.range(0, 3).forEach(_ -> put(bench.mail, 4));
        bench.create(settings());
        var wish = new QueueRequest.Wish(5, 1000, 0, OptionalLong.empty(), Optional.empty(), true);
        assertEquals(
                "mail 0-8",
                bench.text(bench.ranges(bench.send(new QueueRequest.Take(QUEUE, bench.id(), 0, "", List.of(), wish)))));
    }

    @Test
    void aHotKeyIsNamedAndFillsNoQueue() {
        bench.mail.append(SimPartition.Kind.COMMITTED, 8, 7, 7, 7, 7, 9);
        bench.create(settings().ordered(true).openMax(5));
        assertEquals("mail 0-1, mail 1-2, mail 5-6", bench.text(bench.take(9)));
        assertEquals(
                Optional.of(new QueueDescription.HotKey("mail", 0, new Offset(1), 3)),
                bench.describe().hotKey());
        assertEquals(Optional.empty(), bench.describe().full());
    }

    @Test
    void outcomesDistinguishARepeatedCallFromALostLease() {
        put(bench.mail, 1);
        bench.create(settings());
        var first = bench.take(1).getFirst();
        assertEquals(Outcome.SETTLED, bench.settle(first.settle(RETRY_NOW)));
        assertEquals(Outcome.ALREADY_SETTLED, bench.settle(first.settle(RETRY_NOW)));
        var done = bench.take(1).getFirst().settle(LeaseVerdict.DONE);
        assertEquals(Outcome.STALE, bench.settle(first.settle(LeaseVerdict.DONE)));
        assertEquals(Outcome.SETTLED, bench.settle(done));
        assertEquals(Outcome.ALREADY_SETTLED, bench.settle(done));
        bench.ask(new QueueRequest.Seek(QUEUE, bench.id(), Map.of(), Optional.of(Start.LATEST)));
        assertEquals(Outcome.STALE, bench.settle(done));
    }

    @Test
    void aSecondTransactionMustWaitForTheFirst() {
        put(bench.mail, 1);
        bench.create(settings());
        var receipts = List.of(bench.take(1).getFirst().receipt(QUEUE, Offset.ZERO));
        bench.ask(new QueueRequest.Hold(QUEUE, new QueueRequest.Transaction(1, 1), receipts));
        var second = new QueueRequest.Hold(QUEUE, new QueueRequest.Transaction(2, 1), receipts);
        assertEquals(QueueError.RECEIPT_PENDING, bench.error(second));
        bench.ask(new QueueRequest.EndTransaction(1, 1, true));
        assertEquals(QueueError.STALE_RECEIPT, bench.error(second));
    }

    @Test
    void aKickReadsOnlyThePresentLettersOfThisQueue() {
        put(bench.dead, 5);
        put(bench.mail, 1);
        bench.create(settings().attemptsMax(1).deadTopic(Optional.of("dead")));
        bench.settle(bench.take(1).getFirst().settle(RETRY_NOW));
        assertEquals(new Death(Death.Cause.ATTEMPTS_EXHAUSTED, "timeout"), move(1));
        var kick = new QueueRequest.Kick(QUEUE, bench.id(), 100);
        assertEquals(new QueueReply.Kicked(1), bench.ask(kick));
        var again = bench.take(9);
        assertEquals("dead 5-6", bench.text(again));
        bench.settle(again.getFirst().settle(new LeaseVerdict.Bury("x".repeat(1000))));
        assertEquals(new Death(Death.Cause.BURIED, "x".repeat(256)), move(2));
        bench.reload();
        assertEquals(new QueueReply.Kicked(1), bench.ask(kick));
        assertEquals(List.of(), bench.take(9));
        assertEquals(1, bench.describe().deadLetters());
    }

    private Death move(int transaction) {
        var dying = ((QueueReply.Dying) bench.ask(new QueueRequest.TakeDying(1, 1, 0, 1000)))
                .ranges()
                .getFirst();
        bench.ask(new QueueRequest.Hold(
                QUEUE,
                new QueueRequest.Transaction(1, transaction),
                List.of(dying.range().receipt(QUEUE, dying.range().start()))));
        bench.dead.append(SimPartition.Kind.UNDECIDED, 0);
        bench.dead.endTransaction(SimPartition.Kind.COMMITTED);
        bench.ask(new QueueRequest.EndTransaction(1, transaction, true));
        return dying.death();
    }

    @Test
    void retentionTruncationAndDeletionCountTheirJobsAsGone() {
        put(bench.mail, 20);
        bench.create(settings());
        bench.settle(bench.take(2).getFirst().settle(RETRY_NOW));
        bench.mail.deleteBefore(5);
        assertEquals(5, bench.describe().totals().gone());
        assertEquals("mail 5-15", bench.text(bench.take(10)));
        bench.mail.elect(12, 0);
        assertEquals(13, bench.describe().totals().gone());
        put(bench.mail, 3);
        bench.topics.delete("mail");
        bench.announceTopics();
        assertEquals(23, bench.describe().totals().gone());
        assertEquals(List.of("mail"), bench.describe().missingTopics());
    }

    @Test
    void offeredMarkersAreNeitherReadyNorGone() {
        for (int i = 0; i < 3; i++) {
            bench.mail.append(SimPartition.Kind.UNDECIDED, new long[3]);
            bench.mail.endTransaction(SimPartition.Kind.COMMITTED);
        }
        bench.create(settings());
        assertEquals(9, bench.describe().backlog().unread());
        bench.settle(bench.take(3).getFirst().settle(LeaseVerdict.DONE));
        bench.mail.deleteBefore(4);
        assertEquals(0, bench.describe().totals().gone());
        bench.mail.deleteBefore(9);
        assertEquals(4, bench.describe().totals().gone());
        bench.topics.delete("mail");
        bench.announceTopics();
        assertEquals(6, bench.describe().totals().gone());
    }

    @Test
    void anInvalidOfferIsShownAndDemandedAgain() {
        put(bench.mail, 2);
        bench.silent.add(bench.mail);
        bench.create(settings());
        var run = new Offer.Run(Offset.ZERO, 2, 10, new LeaderEpoch(0), 0, List.of());
        bench.ask(new QueueRequest.Offered(
                bench.lastDemand(bench.mail),
                new Offer.Records(
                        Offset.ZERO, Offset.ZERO, List.of(run, run), run.end(), Optional.empty(), run.end())));
        assertTrue(bench.describe().partitions().getFirst().trouble().isPresent());
        bench.silent.clear();
        bench.pass(1000);
        assertEquals("mail 0-2", bench.text(bench.take(9)));
    }

    @Test
    void overlappingSlotsOfAnUncleanLogAreCutToFit() {
        put(bench.mail, 10);
        bench.create(settings());
        bench.settle(bench.take(10).getFirst().settle(RETRY_NOW));
        var slot = bench.log.reversed().stream()
                .flatMap(record ->
                        record instanceof QueueRecord.SlotChanged changed ? Stream.of(changed.slot()) : Stream.empty())
                .findFirst()
                .orElseThrow();
        bench.log.add(
                new QueueRecord.SlotChanged(QUEUE, slot.with(0, slot.span().part(0, 6))));
        bench.log.add(
                new QueueRecord.SlotChanged(QUEUE, slot.with(1, slot.span().part(4, 12))));
        bench.reload();
        assertEquals("mail 0-10", bench.text(bench.take(20)));
        assertEquals(10, bench.describe().backlog().open());
    }
}
