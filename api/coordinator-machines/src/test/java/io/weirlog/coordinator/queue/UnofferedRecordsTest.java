package io.weirlog.coordinator.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Start;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A queue accounts for the records that no worker was offered.
class UnofferedRecordsTest {
    private final QueueBench bench = new QueueBench();

    private long began() {
        return bench.describe().partitions().getFirst().began();
    }

    private void seek(long offset) {
        bench.ask(new QueueRequest.Seek(
                QueueBench.QUEUE,
                bench.id(),
                Map.of(bench.mail.id, new Start.At(new Offset(offset))),
                Optional.empty()));
    }

    @Test
    void aSeekFindsTheEpochThatRetentionNeedsBeforeAnyJobIsTaken() {
        QueueBench.put(bench.mail, 5);
        bench.mail.elect(5, 0);
        QueueBench.put(bench.mail, 5);
        bench.create(QueueBench.settings());

        seek(5);
        assertEquals(Optional.of(new LeaderEpoch(0)), lastEpoch());

        bench.silent.add(bench.mail);
        seek(7);
        bench.silent.clear();
        bench.reload();
        assertEquals(Optional.of(new LeaderEpoch(1)), lastEpoch());
        assertEquals("mail 7-10", bench.text(bench.take(9)));
    }

    private Optional<LeaderEpoch> lastEpoch() {
        return bench.describe().partitions().getFirst().epoch();
    }

    @Test
    void theBeginningOnlyFalls() {
        QueueBench.put(bench.mail, 100);
        bench.create(QueueBench.settings().start(Start.LATEST));
        QueueBench.put(bench.mail, 50);
        bench.take(5, bench.take(10).getFirst().settle(LeaseVerdict.DONE));
        assertEquals(100, began());
        seek(150);
        bench.reload();
        assertEquals(100, began());
        seek(60);
        assertEquals(60, began());
        bench.mail.deleteBefore(60);
        assertEquals(0, began());
    }

    @Test
    void jobsThatAreDeletedBetweenTheCreationAndTheFirstOfferAreGone() {
        bench.silent.add(bench.mail);
        bench.ask(new QueueRequest.Create(
                QueueBench.QUEUE,
                bench.id(),
                1,
                "ann",
                QueueBench.settings().build(),
                Map.of(bench.mail.id, Offset.ZERO)));
        assertDeletedJobsAreGone(bench.mail);
    }

    @Test
    void jobsThatAreDeletedBeforeTheFirstOfferOfAnAddedPartitionAreGone() {
        bench.create(QueueBench.settings());
        var added = bench.topics.addPartition("mail");
        bench.silent.add(added);
        bench.announceTopics();
        assertDeletedJobsAreGone(added);
    }

    private void assertDeletedJobsAreGone(SimPartition silent) {
        QueueBench.put(silent, 10);
        silent.deleteBefore(4);
        bench.silent.clear();
        bench.reload();
        assertEquals("mail 4-10", bench.text(bench.take(10)));
        var totals = bench.describe().totals();
        assertEquals(List.of(10L, 4L), List.of(totals.intake().put(), totals.gone()));
    }

    @Test
    void aSeekCountsTheCompactedJobsThatItPasses() {
        QueueBench.put(bench.mail, 8);
        List.of(0, 1, 4, 5).forEach(offset -> bench.mail.entries().get(offset).compacted = true);
        bench.create(QueueBench.settings());
        seek(5);
        assertEquals("mail 6-8", bench.text(bench.take(10)));
        var totals = bench.describe().totals();
        assertEquals(List.of(8L, 6L), List.of(totals.intake().put(), totals.gone()));
    }

    @Test
    void compactedJobsAreGoneAndMarkersAreNot() {
        QueueBench.put(bench.mail, 5);
        bench.mail.endTransaction(SimPartition.Kind.COMMITTED);
        QueueBench.put(bench.mail, 5);
        List.of(0, 1, 4, 6, 10).forEach(offset -> bench.mail.entries().get(offset).compacted = true);
        bench.create(QueueBench.settings());
        assertEquals("mail 2-3", bench.text(bench.take(1)));
        bench.reload();
        QueueBench.put(bench.mail, 1);
        assertEquals("mail 3-4, mail 7-10, mail 11-12", bench.text(bench.take(10)));
        var totals = bench.describe().totals();
        assertEquals(
                List.of(5L, 1L, 11L),
                List.of(
                        totals.goneBy().compaction(),
                        totals.skipped(),
                        totals.intake().put()));
    }
}
