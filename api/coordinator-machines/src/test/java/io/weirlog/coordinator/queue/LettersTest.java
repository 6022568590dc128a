package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.Death;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LeasedRange;
import io.weirlog.coordinator.queue.message.Obstacle;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.QueueRequest.Action;
import io.weirlog.coordinator.queue.message.Start;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test begins with ten letters at the offsets 0 to 9.
class LettersTest {
    private final QueueBench bench = new QueueBench();

    LettersTest() {
        bench.create(settings().deadTopic(Optional.of("dead")));
        put(bench.mail, 10);
        bury(bench.take(10).getFirst());
    }

    private void bury(LeasedRange range) {
        bench.settle(range.settle(new LeaseVerdict.Bury("")));
        move(bench.dead);
    }

    private Death.Cause move(SimPartition to) {
        var dying = ((QueueReply.Dying) bench.ask(new QueueRequest.TakeDying(99, 1 << 20, 0, 1000)))
                .ranges()
                .getFirst();
        put(to, dying.range().count());
        bench.settle(dying.range().settle(LeaseVerdict.DONE));
        return dying.death().cause();
    }

    private QueueRequest kicking(long count) {
        return new QueueRequest.Kick(QUEUE, bench.id(), count);
    }

    private QueueRequest redriving(long count) {
        return new QueueRequest.Kick(QUEUE, bench.id(), count, Optional.of(SimOperator.CLIENT));
    }

    private long kicked(QueueRequest kick) {
        return assertInstanceOf(QueueReply.Kicked.class, bench.ask(kick)).count();
    }

    private void assertFigures(long letters, long unfinished, long gone) {
        var queue = bench.describe();
        assertEquals(
                List.of(letters, unfinished, gone),
                List.of(
                        queue.deadLetters(),
                        queue.backlog().lag(),
                        queue.totals().gone()));
        var intake = queue.totals().intake();
        assertEquals(intake.put() + intake.kicked(), unfinished + queue.totals().finished());
    }

    @Test
    void theCountFollowsLettersThatOthersWrite() {
        for (long letters : List.of(11L, 12L)) {
            put(bench.dead, 1);
            bench.pass(5000);
            assertFigures(letters, 0, 0);
        }
        assertEquals(12, kicked(kicking(99)));
        bench.take(99).forEach(range -> bench.settle(range.settle(LeaseVerdict.DONE)));
        bench.pass(5000);
        put(bench.dead, 1);
        bench.pass(10_000);
        assertFigures(1, 0, 0);
    }

    @Test
    void aDroppedLetterOfAKickIsGoneAtOnce() {
        assertEquals(5, kicked(kicking(5)));
        bench.ask(new QueueRequest.Control(QUEUE, bench.id(), new Action.DropJob(bench.dead.id, new Offset(3))));
        assertFigures(5, 4, 1);
        assertEquals("dead 0-3, dead 4-5", bench.text(bench.take(99)));
        assertFigures(5, 4, 1);
    }

    @Test
    void theCountHasTheLettersThatArriveWhileItIsTaken() {
        bench.dead.append(SimPartition.Kind.UNDECIDED, 0);
        bench.pass(6000);
        put(bench.dead, 2);
        bench.dead.endTransaction(SimPartition.Kind.COMMITTED);
        bench.pass(60_000);
        assertFigures(13, 0, 0);
    }

    private QueueRequest kickingOnly(long offset, boolean onlyCounts) {
        var single = new QueueRequest.Single(bench.dead.id, offset + 1, onlyCounts);
        return new QueueRequest.Kick(QUEUE, bench.id(), Long.MAX_VALUE, Optional.empty(), Optional.of(single));
    }

    private void kickAlone(long... offsets) {
        for (long offset : offsets) {
            assertEquals(1, kicked(kickingOnly(offset, false)));
        }
    }

    @Test
    void oneLetterIsKickedAloneAndRunsOnce() {
        assertEquals(1, kicked(kickingOnly(2, true)));
        assertEquals(0, kicked(kickingOnly(10, false)), "no letter");
        assertFigures(10, 0, 0);
        var kick = kickingOnly(7, false);
        assertEquals(List.of(1L, 1L), List.of(kicked(kick), kicked(kick)));
        kickAlone(0, 3, 9);
        assertEquals(0, kicked(kickingOnly(3, false)), "kicked already");
        bench.reload();
        bench.pass(5000);
        assertFigures(6, 4, 0);
        var taken = bench.take(99);
        assertEquals("dead 0-1, dead 3-4, dead 7-8, dead 9-10", bench.text(taken));
        bench.settle(taken.get(1).settle(LeaseVerdict.DONE));
        bench.ask(new QueueRequest.Control(QUEUE, bench.id(), new Action.DropJob(bench.dead.id, new Offset(9))));
        assertFigures(6, 2, 1);
        assertEquals(6, kicked(kicking(99)));
        assertEquals("dead 1-3, dead 4-7, dead 8-9", bench.text(bench.take(99)));
        bench.reload();
        assertFigures(0, 8, 1);
    }

    @Test
    void aForkFreesTheOffsetOfALetterThatWasKickedAlone() {
        kickAlone(2, 8);
        bench.topics.fork("dead", 6, Map.of());
        bench.announceTopics();
        bench.reload();
        bench.pass(5000);
        assertFigures(9, 1, 1);
        assertEquals("dead 2-3", bench.text(bench.take(99)));
        assertEquals(9, kicked(kicking(99)));
        assertEquals("dead 0-2, dead 3-10", bench.text(bench.take(99)));
    }

    @Test
    void aWaitingLetterThatWasKickedAloneSurvivesALoadAndHidesNoOlderOne() {
        kickAlone(5);
        bench.settle(bench.take(99).getFirst().settle(new LeaseVerdict.Retry(OptionalLong.of(60_000), "")));
        bench.reload();
        bench.pass(70_000);
        assertFigures(9, 1, 0);
        assertTrue(
                bench.describe().partitions().stream()
                        .filter(one -> one.ofDeadTopic())
                        .allMatch(one -> one.start().equals(Optional.of(Offset.ZERO))),
                "a backup keeps the older letters");
        assertEquals("dead 5-6", bench.text(bench.take(99)));
    }

    @Test
    void aLetterThatWasKickedAloneCanDieAgainOrExpire() {
        kickAlone(5);
        bury(bench.take(99).getFirst());
        bench.pass(5000);
        assertFigures(10, 0, 0);
        kickAlone(2, 8);
        bench.dead.deleteBefore(6);
        bench.pass(5000);
        assertFigures(4, 1, 1);
        assertEquals("dead 8-9", bench.text(bench.take(99)));
    }

    @Test
    void kicksAddUpAndARepeatedOneCountsOnce() {
        var kick = kicking(3);
        assertEquals(3, kicked(kick));
        bench.reload();
        assertEquals(3, kicked(kick));
        assertEquals(4, kicked(kicking(4)));
        assertFigures(3, 7, 0);
        assertEquals("dead 0-7", bench.text(bench.take(99)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletedLettersAreGoneOnlyIfTheyWereKicked(boolean reloads) {
        assertEquals(5, kicked(kicking(5)));
        bench.dead.deleteBefore(8);
        if (reloads) {
            bench.reload();
        }
        bench.pass(5000);
        assertFigures(2, 0, 5);
        assertEquals(List.of(), bench.take(99));
        bench.dead.deleteBefore(9);
        bench.pass(5000);
        assertFigures(1, 0, 5);
        assertEquals(4, bench.describe().deletedLetters());
    }

    @Test
    void aKickCountsTheDeletedLettersThatItFindsFirst() {
        bench.pass(5000);
        bench.dead.deleteBefore(3);
        assertEquals(7, kicked(kicking(99)));
        bench.reload();
        bench.pass(5000);
        assertEquals(3, bench.describe().deletedLetters());
    }

    @Test
    void aLaterLetterDoesNotTakeThePlaceOfACompactedOne() {
        assertEquals(5, kicked(kicking(5)));
        bench.dead.entries().get(2).compacted = true;
        bench.reload();
        assertEquals("dead 0-2, dead 3-5", bench.text(bench.take(99)));
        assertFigures(5, 4, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aKickOutlastsASilentLeaderAndAFailover(boolean redrives) {
        bench.silent.add(bench.dead);
        var kicks = Stream.generate(() -> bench.send(redrives ? redriving(1) : kicking(1)))
                .limit(20)
                .toList();
        bench.pass(LetterScan.STALL_MILLIS);
        for (int i = 0; i < kicks.size(); i++) {
            assertEquals(Optional.of(new QueueReply.Kicked(i < 10 ? 1 : 0)), bench.reply(kicks.get(i)));
        }
        assertFigures(0, 10, 0);

        bench.silent.clear();
        bench.reload();
        if (redrives) {
            assertEquals(Death.Cause.REDRIVEN, move(bench.mail));
        }
        assertEquals(redrives ? "mail 10-20" : "dead 0-10", bench.text(bench.take(99)));
        assertFigures(0, 10, 0);
    }

    @Test
    void aJobThatDiesAgainDoesNotUseUpTheKickOfASilentPartition() {
        var other = bench.topics.addPartition("dead");
        bench.announceTopics();
        put(bench.mail, 1);
        bench.settle(bench.take(1).getFirst().settle(new LeaseVerdict.Bury("")));
        move(other);
        bench.silent.add(bench.dead);
        var kick = bench.send(kicking(99));
        bench.pass(LetterScan.STALL_MILLIS);
        assertEquals(Optional.of(new QueueReply.Kicked(11)), bench.reply(kick));

        bench.settle(bench.take(1).getFirst().settle(new LeaseVerdict.Bury("")));
        move(other);
        bench.pass(60_000);
        assertEquals(List.of(), bench.take(99));
        bench.silent.clear();
        bench.pass(60_000);
        assertEquals("dead 0-10", bench.text(bench.take(99)));
        assertFigures(1, 10, 0);
    }

    @Test
    void aSeekEndsAKickThatIsStillCounting() {
        bench.silent.add(bench.dead);
        bench.send(kicking(99));
        bench.pass(LetterScan.STALL_MILLIS);
        bench.silent.clear();
        bench.ask(new QueueRequest.Seek(QUEUE, bench.id(), Map.of(bench.dead.id, Start.EARLIEST), Optional.empty()));
        bench.pass(60_000);
        assertFigures(10, 0, 0);
    }

    @Test
    void aTruncationShortensAKick() {
        assertEquals(10, kicked(kicking(99)));
        bench.dead.elect(4, 0);
        bench.pass(5000);
        bury(bench.take(1).getFirst());
        bench.pass(5000);
        assertEquals("dead 1-4", bench.text(bench.take(99)));
        assertEquals(6, bench.describe().totals().goneBy().truncation());
        assertFigures(1, 3, 6);
    }

    @Test
    void aKickInALostEpochSparesTheLettersThatHaveItsOffsetsNow() {
        bench.dead.elect(10, 0);
        put(bench.mail, 3);
        bury(bench.take(3).getFirst());
        assertEquals(13, kicked(kicking(99)));
        bench.dead.elect(10, 5);
        bench.pass(5000);
        assertEquals("dead 0-10", bench.text(bench.take(99)));
        assertFigures(5, 10, 3);
    }

    @Test
    void aRedriveLeavesOutADroppedLetter() {
        assertEquals(10, kicked(kicking(99)));
        var drop = new Action.DropJob(bench.dead.id, new Offset(9));
        assertEquals(new QueueReply.Controlled(1), bench.ask(new QueueRequest.Control(QUEUE, bench.id(), drop)));
        kicked(redriving(99));
        move(bench.mail);
        assertFigures(0, 9, 1);
    }

    @Test
    void lettersThatCannotBeRedrivenHoldUpNoOthers() {
        put(bench.dead, 4990);
        assertEquals(5000, kicked(redriving(Long.MAX_VALUE)));
        for (int turn = 0; turn < 20; turn++) {
            var dying = (QueueReply.Dying) bench.ask(new QueueRequest.TakeDying(500, 1 << 20, 0, 1000));
            dying.ranges()
                    .forEach(
                            one -> bench.settle(one.range().settle(new LeaseVerdict.Retry(OptionalLong.of(5000), ""))));
        }
        assertEquals(5000, bench.describe().backlog().dying());
        assertEquals(0, kicked(kicking(1)));
    }

    @Test
    void aMillionLettersAreKickedWithAFewRecords() {
        for (int batch = 0; batch < 1000; batch++) {
            put(bench.dead, 1000);
        }
        int records = bench.log.size();
        assertEquals(1_000_010, kicked(kicking(Long.MAX_VALUE)));
        assertTrue(bench.log.size() - records < 10);
        assertFigures(0, 1_000_010, 0);
    }

    @Test
    void aRedriveTakesOverAKickThatNobodyReceives() {
        assertEquals(4, kicked(kicking(4)));
        bench.pass(Obstacles.PRESENT_MILLIS);
        var wish = new QueueRequest.Wish(
                99, 1 << 20, 60_000, OptionalLong.empty(), Optional.of(Set.of(bench.mail.id)), false);
        var take = bench.send(new QueueRequest.Take(QUEUE, bench.id(), 1, "member", List.of(), wish));
        assertEquals(
                Obstacle.Kind.NO_RECEIVER,
                bench.describe().obstacles().getFirst().kind());
        assertEquals(2, kicked(kicking(2)), "a worker for these may start later");

        assertEquals(10, kicked(redriving(99)));
        assertEquals(List.of(), bench.take(99));
        assertEquals(Death.Cause.REDRIVEN, move(bench.mail));
        assertEquals("mail 10-20", bench.text(bench.ranges(take)));
        assertFigures(0, 10, 0);
        assertEquals(List.of(), bench.describe().obstacles());
    }
}
