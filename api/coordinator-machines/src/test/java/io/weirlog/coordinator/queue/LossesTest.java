package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.LostJobs;
import io.weirlog.coordinator.queue.message.LostJobs.Range;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Start;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The queue has finished the first four of twelve jobs, and a worker has the next two.
class LossesTest {
    private final QueueBench bench = new QueueBench();

    @BeforeEach
    void finishFour() {
        put(bench.mail, 12);
        bench.create(settings().topics(Map.of("mail", 3)).deadTopic(Optional.of("dead")));
        bench.take(2, bench.take(4).getFirst().settle(LeaseVerdict.DONE));
    }

    private Map<Integer, LostJobs> lost(SimPartition partition) {
        return ((QueueReply.Lost) bench.ask(new QueueRequest.DescribeLosses(QUEUE, partition.id.topicId())))
                .partitions();
    }

    @Test
    void aCoordinatorThatBeginsAfterTheDeletionKeepsPositionAndRoleUntilTheEntryGoes() {
        bench.topics.delete("mail");
        bench.topics.delete("dead");
        bench.reload();
        bench.topics.addPartition("mail");
        bench.reload();
        assertEquals(Map.of(0, new LostJobs(List.of(new Range(4, Long.MAX_VALUE)), 0, 3, false)), lost(bench.mail));
        assertTrue(Objects.requireNonNull(lost(bench.dead).get(0)).ofDeadTopic());

        bench.topics.emptyTrash();
        bench.announceTopics();
        bench.reload();
        assertEquals(Map.of(), lost(bench.mail));
    }

    @Test
    void onlyDeletedJobsThatWereUnfinishedAreRemembered() {
        bench.mail.deleteBefore(4);
        bench.pass(5_000);
        assertEquals(Map.of(), lost(bench.mail));

        bench.mail.deleteBefore(9);
        bench.pass(5_000);
        bench.reload();
        assertEquals(List.of(new Range(6, 9)), lostMail(), "the worker may still finish its two jobs");

        bench.pass(120_000);
        bench.pass(5_000);
        bench.reload();
        assertEquals(List.of(new Range(4, 9)), lostMail(), "their lease has ended");
    }

    @Test
    void aSeekThatEndsTheLeaseOfDeletedJobsRemembersThem() {
        bench.mail.deleteBefore(9);
        bench.pass(5_000);
        bench.reload();
        bench.pass(5_000);
        seek(9);
        bench.pass(5_000);
        bench.reload();
        assertEquals(List.of(new Range(4, 9)), lostMail());
    }

    @Test
    void aSeekBeforeTheFirstOfferRemembersTheDeletedJobsButNotThoseThatItSkips() {
        bench.silent.add(bench.mail);
        bench.mail.deleteBefore(9);
        bench.reload();
        seek(11);
        bench.reload();
        assertEquals(List.of(new Range(4, 9)), lostMail());

        bench.mail.deleteBefore(12);
        seek(12);
        assertEquals(List.of(new Range(4, 9), new Range(11, 12)), lostMail());
    }

    /// No leader has told the broker where the log began.
    @Test
    void jobsThatAreDeletedBeforeTheFirstReadAreRemembered() {
        bench.ask(new QueueRequest.Delete(QUEUE, bench.id()));
        bench.silent.add(bench.mail);
        bench.create(settings());
        bench.mail.deleteBefore(9);
        bench.silent.remove(bench.mail);
        bench.reload();
        bench.pass(5_000);
        assertEquals(List.of(new Range(0, 9)), lostMail());
    }

    private void seek(long offset) {
        bench.ask(new QueueRequest.Seek(
                QUEUE,
                bench.id(),
                Map.of(bench.mail.id, new Start.At(new Offset(offset))),
                Optional.empty(),
                false,
                Map.of(),
                Map.of(bench.mail.id, new Offset(bench.mail.logStart()))));
    }

    private List<Range> lostMail() {
        return Objects.requireNonNull(lost(bench.mail).get(0)).ranges();
    }

    @Test
    void aNewQueueInheritsNothing() {
        bench.topics.delete("mail");
        bench.announceTopics();
        bench.ask(new QueueRequest.Delete(QUEUE, bench.id()));
        bench.create(settings());
        bench.reload();
        assertEquals(Map.of(), lost(bench.mail));
    }

    @Test
    void theLowestRangesBecomeOne() {
        List<Range> ranges = List.of();
        for (long from : new long[] {10, 30, 20, 50, 40, 55}) {
            ranges = LostJobs.joined(ranges, new Range(from, from + 5));
        }
        assertEquals(List.of(new Range(10, 25), new Range(30, 35), new Range(40, 45), new Range(50, 60)), ranges);
    }
}
