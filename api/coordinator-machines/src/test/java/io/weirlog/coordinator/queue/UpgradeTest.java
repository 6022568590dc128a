package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.Offer;
import io.weirlog.coordinator.queue.message.QueueSettings;
import io.weirlog.coordinator.queue.message.Totals;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Loads the records that version 0.3.0 stored.
class UpgradeTest {
    private static final long HOT_KEY = 7;

    private final QueueBench bench = new QueueBench();

    private void storeQueue(QueueSettings.Builder settings, long kicks) {
        var meta = new QueueMeta(
                1, "ann", settings.build(), 0, 9, Totals.ZERO, 0, kicks, List.of(), false, LetterState.NONE);
        bench.log.add(new QueueRecord.QueueChanged(QUEUE, meta));
    }

    private void storeCursor(SimPartition partition, long offset, long done, long dead) {
        var cursor = new Cursor(1, 9, Optional.empty(), Position.at(offset), new Totals(done, dead, 0, 0, 0, 0));
        bench.log.add(new QueueRecord.CursorChanged(QUEUE, partition.id, cursor));
    }

    /// @param lease present if the job's last lease has expired
    private void storeReadyJob(int offset, long key, int attempts, Optional<Slot.Lease> lease) {
        var span = new Slot.Span(bench.mail.id, 1, offset, 1, new LeaderEpoch(0), 1, 0, key);
        var slot = new Slot(offset, span, Slot.READY, attempts, lease, attempts == 0 ? 0 : 2, Optional.empty(), 0);
        bench.log.add(new QueueRecord.SlotChanged(QUEUE, slot));
    }

    @Test
    void theJobsAreCountedOnceAndTheBeginningIsFound() {
        put(bench.mail, 150);
        put(bench.dead, 3);
        storeQueue(settings().deadTopic(Optional.of("dead")), 0);
        storeCursor(bench.mail, 111, 7, 3);
        storeReadyJob(110, Offer.Run.NO_KEY, 0, Optional.empty());
        storeCursor(bench.dead, 2, 2, 0);
        for (int loads = 0; loads < 2; loads++) {
            bench.reload();
            var queue = bench.describe();
            assertEquals(new Totals.Intake(50, 0, 2), queue.totals().intake());
            assertEquals(40, queue.backlog().lag());
            assertEquals(100, queue.partitions().getLast().began());
        }
    }

    @Test
    void aKickByCountBecomesARange() {
        put(bench.dead, 10);
        bench.dead.deleteBefore(8);
        storeQueue(settings().deadTopic(Optional.of("dead")), 10);
        storeCursor(bench.dead, 0, 0, 0);
        bench.reload();
        put(bench.dead, 1);
        assertEquals("dead 8-10", bench.text(bench.take(99)));
    }

    @Test
    void onlyExpiredJobsBecomeSuspects() {
        put(bench.mail, 3);
        storeQueue(settings().attemptsMax(2), 0);
        storeCursor(bench.mail, 3, 0, 0);
        storeReadyJob(0, Offer.Run.NO_KEY, 1, Optional.of(new Slot.Lease(bench.id(), "worker", 1000, false)));
        storeReadyJob(1, Offer.Run.NO_KEY, 1, Optional.empty());
        storeReadyJob(2, Offer.Run.NO_KEY, 1, Optional.empty());
        bench.reload();
        assertTrue(bench.take(9).getFirst().suspect());
        assertEquals("mail 1-3", bench.text(bench.take(9)));
    }

    @Test
    void aQueueThatAHotKeyHasFilledGoesOn() {
        bench.mail.append(
                SimPartition.Kind.COMMITTED,
                LongStream.range(0, 11).map(i -> i < 10 ? HOT_KEY : 8).toArray());
        storeQueue(settings().ordered(true).openMax(10), 0);
        storeCursor(bench.mail, 10, 0, 0);
        for (int offset = 0; offset < 10; offset++) {
            storeReadyJob(offset, HOT_KEY, 0, Optional.empty());
        }
        bench.reload();
        var taken = bench.take(9);
        assertEquals("mail 0-1, mail 10-11", bench.text(taken));
        assertEquals("mail 1-2", bench.text(bench.take(9, taken.getFirst().settle(LeaseVerdict.DONE))));
    }
}
