package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueRequest.Action;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.Start;
import io.weirlog.coordinator.queue.message.Totals.GoneBy;
import io.weirlog.coordinator.queue.message.Totals.Intake;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// Each way in which jobs leave a queue unfinished, or enter it again.
class JobCountsTest {
    private static final LeaseVerdict IN_AN_HOUR = new LeaseVerdict.Retry(OptionalLong.of(3_600_000), "");

    private final QueueBench bench = new QueueBench();

    /// Jobs 0 and 1 are done, 2 to 9 wait for a retry, and 10 to 19 are unread.
    JobCountsTest() {
        bench.create(settings());
        put(bench.mail, 20);
        work(2, LeaseVerdict.DONE);
        work(8, IN_AN_HOUR);
    }

    private String work(int jobs, LeaseVerdict verdict) {
        var ranges = bench.take(jobs);
        ranges.forEach(range -> bench.settle(range.settle(verdict)));
        return bench.text(ranges);
    }

    private void seek(long offset) {
        bench.ask(new QueueRequest.Seek(
                QUEUE, bench.id(), Map.of(bench.mail.id, new Start.At(new Offset(offset))), Optional.empty()));
    }

    private QueueRequest dropping(long offset) {
        return new QueueRequest.Control(QUEUE, bench.id(), new Action.DropJob(bench.mail.id, new Offset(offset)));
    }

    private void assertBooks(long put, long repeated, GoneBy gone) {
        bench.reload();
        var queue = bench.describe();
        assertEquals(new Intake(put, repeated, 0), queue.totals().intake());
        assertEquals(gone, queue.totals().goneBy());
        assertEquals(put + repeated, queue.backlog().lag() + queue.totals().finished());
    }

    @Test
    void aSeekCountsTheOpenAndUnreadJobsThatItSkips() {
        seek(5);
        assertBooks(20, 0, new GoneBy(0, 0, 3, 0, 0, 0));
        seek(11);
        assertBooks(20, 0, new GoneBy(0, 0, 9, 0, 0, 0));
    }

    @Test
    void aSeekBackRepeatsOnlyFinishedJobsAndNoMarkers() {
        bench.mail.append(SimPartition.Kind.UNDECIDED, new long[3]);
        bench.mail.endTransaction(SimPartition.Kind.COMMITTED);
        work(100, LeaseVerdict.DONE);
        seek(0);
        assertBooks(23, 15, GoneBy.ZERO);
        put(bench.mail, 1);
        work(100, LeaseVerdict.DONE);
        assertBooks(24, 15, GoneBy.ZERO);
    }

    @Test
    void aDropTakesOneJobInAnyStateAndCanBeRepeated() {
        var leased = bench.take(1).getFirst();
        for (long offset : List.of(5L, 10L, 11L, 13L, 15L)) {
            var drop = dropping(offset);
            assertEquals(new QueueReply.Controlled(1), bench.ask(drop));
            bench.reload();
            assertEquals(new QueueReply.Controlled(1), bench.ask(drop));
            assertEquals(new QueueReply.Controlled(0), bench.ask(dropping(offset)));
        }
        assertEquals(Settlement.Outcome.ALREADY_SETTLED, bench.settle(leased.settle(LeaseVerdict.DONE)));
        assertEquals("mail 12-13", work(1, LeaseVerdict.DONE));
        assertEquals("mail 14-15", work(1, LeaseVerdict.DONE));
        assertEquals("mail 16-20", work(100, LeaseVerdict.DONE));
        assertEquals(7, bench.describe().backlog().waiting());
        assertBooks(20, 0, new GoneBy(0, 0, 0, 5, 0, 0));
    }

    private void failOffer(boolean damaged) {
        bench.pass(1000);
        bench.ask(new QueueRequest.Offered(bench.lastDemand(bench.mail), new Offer.Failed("unreadable", damaged)));
    }

    @Test
    void damagedJobsCanBeDroppedInAnyOrder() {
        bench.silent.add(bench.mail);
        bench.reload();
        failOffer(true);
        List.of(12, 11, 10).forEach(offset -> bench.ask(dropping(offset)));
        failOffer(true);
        assertEquals(new Start.At(new Offset(13)), bench.lastDemand(bench.mail).from());
        bench.silent.clear();
        assertBooks(20, 0, new GoneBy(0, 0, 0, 3, 0, 0));
    }

    @Test
    void aDamagedJobAtTheTargetOfASeekCanBeDropped() {
        bench.silent.add(bench.mail);
        seek(12);
        assertEquals(new QueueReply.Controlled(1), bench.ask(dropping(12)));
        failOffer(true);
        assertEquals(new Start.At(new Offset(13)), bench.lastDemand(bench.mail).from());
        bench.silent.clear();
        assertBooks(20, 0, new GoneBy(0, 0, 10, 1, 0, 0));
    }

    @Test
    void aDropInAPartitionWithoutALeaderHidesNoTruncation() {
        bench.silent.add(bench.mail);
        bench.reload();
        failOffer(false);
        bench.ask(dropping(10));
        failOffer(false);
        bench.mail.elect(6, 0);
        put(bench.mail, 8);
        bench.silent.clear();
        bench.reload();
        assertEquals("mail 6-14", work(100, LeaseVerdict.DONE));
    }

    @Test
    void droppedJobsAtTheCursorNeedNoWorker() {
        List.of(12, 11, 10).forEach(offset -> bench.ask(dropping(offset)));
        assertBooks(20, 0, new GoneBy(0, 0, 0, 3, 0, 0));
    }

    @Test
    void aDroppedUnreadJobIsGoneAtOnceAndKeepsItsCause() {
        List.of(13, 15, 18).forEach(offset -> bench.ask(dropping(offset)));
        assertEquals(7, bench.describe().backlog().unread());
        assertBooks(20, 0, new GoneBy(0, 0, 0, 3, 0, 0));
        bench.silent.add(bench.mail);
        assertBooks(19, 0, new GoneBy(0, 0, 0, 3, 0, 0));
        bench.silent.clear();
        bench.reload();
        seek(14);
        assertBooks(20, 0, new GoneBy(0, 0, 11, 3, 0, 0));
        bench.mail.deleteBefore(16);
        assertBooks(20, 0, new GoneBy(1, 0, 11, 3, 0, 0));
        bench.topics.delete("mail");
        bench.announceTopics();
        assertBooks(20, 0, new GoneBy(1, 0, 11, 3, 0, 3));
    }

    @Test
    void aDroppedJobDoesNotWaitForItsKey() {
        seek(20);
        bench.ask(new QueueRequest.Alter(
                QUEUE, bench.id(), old -> old.toBuilder().ordered(true).build(), Map.of()));
        bench.mail.append(SimPartition.Kind.COMMITTED, new long[] {7, 7, 7});
        bench.ask(dropping(22));
        assertEquals("mail 20-21", bench.text(bench.take(100)));
        assertEquals(new QueueReply.Controlled(0), bench.ask(dropping(22)));
        assertBooks(23, 0, new GoneBy(0, 0, 18, 1, 0, 0));
    }

    @Test
    void aDroppedLetterIsNotRedriven() {
        bench.ask(new QueueRequest.Alter(
                QUEUE,
                bench.id(),
                old -> old.toBuilder().deadTopic(Optional.of("dead")).build(),
                Map.of()));
        put(bench.dead, 3);
        bench.ask(new QueueRequest.Control(QUEUE, bench.id(), new Action.DropJob(bench.dead.id, new Offset(1))));
        bench.ask(new QueueRequest.Seek(
                QUEUE, bench.id(), Map.of(bench.dead.id, new Start.At(Offset.ZERO)), Optional.empty()));
        bench.ask(new QueueRequest.Kick(QUEUE, bench.id(), 99, Optional.of(SimOperator.CLIENT)));
        var queue = bench.describe();
        assertEquals(2, queue.backlog().dying());
        assertEquals(1, queue.totals().goneBy().operator());
        assertEquals(
                queue.totals().intake().sum(),
                queue.backlog().lag() + queue.totals().finished());
    }

    @Test
    void aSeekKeepsTheDropsOfLaterJobs() {
        bench.ask(dropping(15));
        seek(12);
        assertEquals("mail 12-15, mail 16-20", work(100, LeaseVerdict.DONE));
        assertBooks(20, 0, new GoneBy(0, 0, 10, 1, 0, 0));
    }

    @Test
    void dropsOfUnreadJobsAreBounded() {
        put(bench.mail, 200);
        for (int i = 0; i < Drops.MARKS_MAX; i++) {
            assertEquals(new QueueReply.Controlled(1), bench.ask(dropping(20 + i)));
        }
        assertEquals(QueueError.INVALID_REQUEST, bench.error(dropping(200)));
    }

    @Test
    void retentionAndDeletionHaveTheirOwnCounts() {
        bench.mail.deleteBefore(12);
        assertBooks(20, 0, new GoneBy(10, 0, 0, 0, 0, 0));
        bench.topics.delete("mail");
        bench.announceTopics();
        assertBooks(20, 0, new GoneBy(10, 0, 0, 0, 0, 8));
    }

    private void deleteBeforeTheFirstOffer(int offset) {
        bench.mail.deleteBefore(offset);
        bench.silent.clear();
    }

    private void createAgainAt(long offset) {
        bench.ask(new QueueRequest.Delete(QUEUE, bench.id()));
        bench.ask(new QueueRequest.Create(
                QUEUE,
                bench.id(),
                77,
                "ann",
                settings().start(Start.LATEST).build(),
                Map.of(bench.mail.id, new Offset(offset))));
    }

    @Test
    void jobsThatAreDeletedJustAfterASeekAreGone() {
        bench.silent.add(bench.mail);
        seek(0);
        deleteBeforeTheFirstOffer(12);
        assertBooks(20, 2, new GoneBy(12, 0, 0, 0, 0, 0));
    }

    @Test
    void jobsThatAreDeletedJustAfterTheCreationAreGone() {
        bench.silent.add(bench.mail);
        createAgainAt(5);
        deleteBeforeTheFirstOffer(12);
        assertBooks(15, 0, new GoneBy(7, 0, 0, 0, 0, 0));
    }

    @Test
    void aSeekBeforeTheFirstOfferCountsTheJobsFromTheStartOfTheLog() {
        var mail = bench.mail.id;
        bench.mail.deleteBefore(4);
        bench.silent.add(bench.mail);
        bench.ask(new QueueRequest.Delete(QUEUE, bench.id()));
        bench.create(settings());
        bench.ask(new QueueRequest.Seek(
                QUEUE,
                bench.id(),
                Map.of(mail, new Start.At(new Offset(7))),
                Optional.empty(),
                false,
                Map.of(),
                Map.of(mail, new Offset(4))));
        bench.silent.clear();
        assertBooks(16, 0, new GoneBy(0, 0, 3, 0, 0, 0));
    }

    @Test
    void aCreationWithoutALeaderCountsNoEarlierDeletion() {
        bench.mail.deleteBefore(12);
        createAgainAt(0);
        assertBooks(8, 0, GoneBy.ZERO);
    }

    @Test
    void truncatedJobsStayAmongThoseThatWerePut() {
        bench.mail.elect(6, 0);
        put(bench.mail, 3);
        assertBooks(23, 0, new GoneBy(0, 0, 0, 0, 14, 0));
    }

    @Test
    void theUnreadJobsOfALostEpochAreGoneAlthoughTheNewLogIsLonger() {
        bench.mail.elect(20, 0);
        put(bench.mail, 5);
        bench.mail.elect(20, 8);
        assertBooks(33, 0, new GoneBy(0, 0, 0, 0, 5, 0));
    }

    @Test
    void aDropInALostEpochSparesTheJobThatHasItsOffsetNow() {
        bench.mail.elect(20, 0);
        put(bench.mail, 5);
        bench.ask(dropping(22));
        bench.mail.elect(20, 8);
        assertEquals("mail 10-28", work(100, LeaseVerdict.DONE));
    }

    @Test
    void aLeasedJobThatIsMissingWithinTheLogWasCompacted() {
        work(2, LeaseVerdict.GONE);
        put(bench.mail, 1);
        put(bench.mail, 1);
        assertBooks(22, 0, new GoneBy(0, 2, 0, 0, 0, 0));
    }

    @Test
    void theRemovalOfATopicCountsItsUnfinishedJobs() {
        bench.ask(new QueueRequest.Alter(
                QUEUE, bench.id(), old -> old.toBuilder().topics(Map.of()).build(), Map.of()));
        assertBooks(20, 0, new GoneBy(0, 0, 0, 18, 0, 0));
    }
}
