package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test begins at feature level 3, with ten letters at the offsets 0 to 9.
class LettersTest {
    private final QueueBench bench = new QueueBench();

    LettersTest() {
        bench.create(settings().deadTopic(Optional.of("dead")));
        put(bench.mail, 10);
        bury(bench.take(10).getFirst());
    }

    private void bury(LeasedRange range) {
        bench.settle(range.settle(new Verdict.Bury("")));
        move(bench.dead);
    }

    private Death.Cause move(SimPartition to) {
        var dying = ((QueueReply.Dying) bench.ask(new QueueRequest.TakeDying(99, 1 << 20, 0, 1000)))
                .ranges()
                .getFirst();
        put(to, dying.range().count());
        bench.settle(dying.range().settle(Verdict.DONE));
        return dying.death().cause();
    }

    private QueueRequest kicking(long count) {
        return new QueueRequest.Kick(QUEUE, bench.id(), count);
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
    void kicksAddUpAndARepeatedOneCountsOnce() {
        bench.raise();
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
        bench.raise();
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
    }

    @Test
    void aLaterLetterDoesNotTakeThePlaceOfACompactedOne() {
        bench.raise();
        assertEquals(5, kicked(kicking(5)));
        bench.dead.entries().get(2).compacted = true;
        bench.reload();
        assertEquals("dead 0-2, dead 3-5", bench.text(bench.take(99)));
        assertFigures(5, 4, 1);
    }

    @Test
    void aKickByCountBecomesARange() {
        bench.dead.deleteBefore(8);
        assertEquals(10, kicked(kicking(99)));
        bench.raise();
        bury(bench.take(1).getFirst());
        assertEquals("dead 9-10", bench.text(bench.take(99)));
        assertFigures(1, 1, 0);
    }

    @Test
    void aKickThatCannotCountIsRefusedAndChangesNothing() {
        bench.raise();
        bench.silent.add(bench.dead);
        var kick = bench.send(kicking(99));
        bench.pass(LetterScan.STALL_MILLIS);
        assertEquals(
                QueueError.BUSY,
                assertInstanceOf(QueueReply.Refused.class, bench.reply(kick).orElseThrow())
                        .error());
        assertFigures(10, 0, 0);
    }

    @Test
    void aRedriveTakesOverAKickThatNobodyReceives() {
        bench.raise();
        assertEquals(4, kicked(kicking(4)));
        bench.pass(Obstacles.PRESENT_MILLIS);
        var wish = new QueueRequest.Wish(
                99, 1 << 20, 60_000, OptionalLong.empty(), Optional.of(Set.of(bench.mail.id)), false);
        var take = bench.send(new QueueRequest.Take(QUEUE, bench.id(), 1, "member", List.of(), wish));
        assertEquals(
                Obstacle.Kind.NO_RECEIVER,
                bench.describe().obstacles().getFirst().kind());
        assertEquals(QueueError.INVALID_REQUEST, bench.error(kicking(99)));

        assertEquals(10, kicked(new QueueRequest.Kick(QUEUE, bench.id(), 99, true)));
        assertEquals(List.of(), bench.take(99));
        assertEquals(Death.Cause.REDRIVEN, move(bench.mail));
        assertEquals("mail 10-20", bench.text(bench.ranges(take)));
        assertFigures(0, 10, 0);
        assertEquals(List.of(), bench.describe().obstacles());
    }
}
