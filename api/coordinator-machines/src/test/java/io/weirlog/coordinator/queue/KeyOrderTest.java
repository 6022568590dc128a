package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static io.weirlog.coordinator.queue.SimPartition.Kind.COMMITTED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The jobs of a key neither overlap nor overtake each other when they lie in several partitions.
class KeyOrderTest {
    private final QueueBench bench = new QueueBench();

    KeyOrderTest() {}

    @Test
    void aJobInAnAddedPartitionWaitsForTheHeldAndBlockedOnesOfItsKey() {
        bench.mail.append(COMMITTED, 7, 7);
        bench.create(settings().ordered(true));
        var held = bench.take(9).getFirst();
        grow().append(COMMITTED, 7, 8);
        assertEquals("1:1", drain());
        bench.reload();
        bench.settle(held.settle(LeaseVerdict.DONE));
        assertEquals("0:1 1:0", drain());
    }

    @Test
    void unreadJobsFromBeforeAGrowthGoFirstWhateverTheirTimestamps() {
        bench.create(settings().ordered(true));
        bench.silent.add(bench.mail);
        LongStream.of(5, 6, 7).forEach(key -> bench.mail.append(COMMITTED, key));
        grow().append(COMMITTED, 7);
        assertEquals("", drain());
        bench.pass(3_600_000);
        bench.silent.clear();
        bench.reload();
        assertEquals("0:0 0:1 0:2 1:0", drain());

        // The growth is over, so a silent partition no longer holds up the other.
        bench.silent.add(bench.topics.existing().getLast());
        bench.reload();
        bench.mail.append(COMMITTED, 9);
        assertEquals("0:3", drain());
    }

    @Test
    void timestampsOrderAKeyThatALateProducerMovesBetweenFormerPartitions() {
        var second = grow();
        bench.create(settings().ordered(true));
        grow();
        // The timestamp of a batch is its offset.
        LongStream.of(5, 6, 7).forEach(key -> second.append(COMMITTED, key));
        bench.mail.append(SimPartition.Kind.ABORTED, 1, 1, 1);
        bench.mail.append(COMMITTED, 7);
        assertEquals("1:0 1:1 1:2 0:3", drain());
    }

    @Test
    void aWorkerOfOnlyTheAddedPartitionGetsItsFreeKeys() {
        bench.mail.append(COMMITTED, 0, 7);
        bench.create(settings().ordered(true));
        var added = grow();
        added.append(COMMITTED, 7, 8);
        var wish = new QueueRequest.Wish(9, 1000, 0, OptionalLong.empty(), Optional.of(Set.of(added.id)), false);
        assertEquals(
                "mail 1-2",
                bench.text(bench.ranges(bench.send(new QueueRequest.Take(QUEUE, bench.id(), 0, "", List.of(), wish)))));
        assertEquals("0:0 0:1 1:0", drain());
    }

    @Test
    void aKickedLetterWaitsForTheRunningJobOfItsKeyAndHoldsUpTheNext() {
        bench.mail.append(COMMITTED, 7, 7, 7);
        bench.create(settings().ordered(true).deadTopic(Optional.of("dead")));
        bench.settle(bench.take(9).getFirst().settle(new LeaseVerdict.Bury("")));
        var dying = (QueueReply.Dying) bench.ask(new QueueRequest.TakeDying(1, 1, 0, 1000));
        bench.dead.append(COMMITTED, 7);
        bench.settle(dying.ranges().getFirst().range().settle(LeaseVerdict.DONE));
        var held = bench.take(9).getFirst();
        bench.ask(new QueueRequest.Kick(QUEUE, bench.id(), 1));
        assertEquals("", drain());
        var letter = bench.take(9, held.settle(LeaseVerdict.DONE));
        assertEquals("dead 0-1", bench.text(letter));
        bench.reload();
        assertEquals("", drain());
        bench.settle(letter.getFirst().settle(LeaseVerdict.DONE));
        assertEquals("0:2", drain());
    }

    @Test
    void anUnavailableAddedPartitionHoldsUpOnlyJobsFromAfterTheGrowth() {
        bench.mail.append(COMMITTED, 7, 8);
        bench.create(settings().ordered(true));
        bench.silent.add(bench.topics.addPartition("mail"));
        bench.announceTopics();
        bench.mail.append(COMMITTED, 9);

        assertEquals("0:0 0:1", drain());
    }

    @Test
    void aJobWithoutAKeyWaitsForNoOtherPartition() {
        var second = grow();
        var third = grow();
        bench.mail.append(COMMITTED, 7);
        QueueBench.put(second, 1);
        bench.create(settings().ordered(true));
        bench.silent.add(third);
        grow();

        assertEquals("1:0", drain());
    }

    private SimPartition grow() {
        var added = bench.topics.addPartition("mail");
        bench.announceTopics();
        return added;
    }

    /// Finishes the ready jobs one by one, and returns their partitions and offsets.
    private String drain() {
        var jobs = new ArrayList<String>();
        for (var ranges = bench.take(1);
                !ranges.isEmpty();
                ranges = bench.take(1, ranges.getFirst().settle(LeaseVerdict.DONE))) {
            jobs.add(ranges.getFirst().partition().partition() + ":"
                    + ranges.getFirst().start());
        }
        return String.join(" ", jobs);
    }
}
