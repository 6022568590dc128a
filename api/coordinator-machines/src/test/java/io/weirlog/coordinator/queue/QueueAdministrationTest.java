package io.weirlog.coordinator.queue;

import static io.weirlog.coordinator.queue.QueueBench.QUEUE;
import static io.weirlog.coordinator.queue.QueueBench.put;
import static io.weirlog.coordinator.queue.QueueBench.settings;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.coordinator.group.Topics;
import io.weirlog.coordinator.queue.message.LeaseVerdict;
import io.weirlog.coordinator.queue.message.QueueDescription;
import io.weirlog.coordinator.queue.message.QueueError;
import io.weirlog.coordinator.queue.message.QueueLimits;
import io.weirlog.coordinator.queue.message.QueueReply;
import io.weirlog.coordinator.queue.message.QueueRequest;
import io.weirlog.coordinator.queue.message.Settlement;
import io.weirlog.coordinator.queue.message.Start;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class QueueAdministrationTest {
    private final QueueBench bench = new QueueBench();

    @Test
    void repeatedRequestsTakeEffectOnce() {
        put(bench.mail, 5);
        var create = bench.creation(QUEUE, "ann", settings());
        var seek = new QueueRequest.Seek(
                QUEUE, bench.id(), Map.of(bench.mail.id, new Start.At(new Offset(3))), Optional.empty());
        var alter = new QueueRequest.Alter(
                QUEUE,
                bench.id(),
                old -> old.toBuilder().attemptsMax(old.attemptsMax() + 1).build(),
                Map.of());
        for (var expected : List.of("mail 3-4", "mail 4-5")) {
            List.of(create, seek, alter)
                    .forEach(request -> assertInstanceOf(QueueReply.Described.class, bench.ask(request)));
            assertEquals(expected, bench.text(bench.take(1)));
            bench.reload();
        }
        assertEquals(6, bench.describe().settings().attemptsMax());
        assertEquals(QueueError.QUEUE_EXISTS, bench.error(bench.creation(QUEUE, "ann", settings())));
    }

    @Test
    void aDeletionLeavesNoKeyAndSparesTheNextQueue() {
        put(bench.mail, 1);
        bench.create(settings());
        var old = bench.take(1).getFirst();
        var waiting = bench.send(bench.taking(1, 1000));
        var delete = new QueueRequest.Delete(QUEUE, bench.id());
        bench.ask(delete);
        assertEquals(Optional.of(Administration.notFound(QUEUE)), bench.reply(waiting));
        assertEquals(Set.of(), stored());
        bench.create(settings());
        assertEquals(new QueueReply.Accepted(), bench.ask(delete));
        assertEquals("mail 0-1", bench.text(bench.take(1)));
        assertEquals(Settlement.Outcome.STALE, bench.settle(old.settle(LeaseVerdict.DONE)));
    }

    private Set<QueueRecord> stored() {
        var state = new StoredState();
        bench.log.forEach(state::apply);
        return state.records();
    }

    @Test
    void theStartAppliesOnlyToPartitionsThatExist() {
        put(bench.mail, 10);
        put(bench.urgent, 10);
        bench.pass(10);
        var both = settings()
                .topics(Map.of("mail", 1, "urgent", 0))
                .start(new Start.Ago(3))
                .build();
        bench.ask(new QueueRequest.Create(QUEUE, bench.id(), 1, "ann", both, Map.of(bench.urgent.id, new Offset(9))));
        put(bench.topics.addPartition("mail"), 2);
        bench.announceTopics();
        assertEquals("mail 7-10, mail 0-2, urgent 9-10", bench.text(bench.take(99)));
    }

    @Test
    void listsHavePages() {
        List.of("c", "a", "d", "b").forEach(name -> bench.ask(bench.creation(name, "ann", settings())));
        var page = (QueueReply.Listed) bench.ask(new QueueRequest.ListQueues(Optional.of("a"), 2));
        assertEquals(
                List.of("b", "c"),
                page.queues().stream().map(QueueDescription::name).toList());
        assertTrue(page.hasMore());
    }

    @Test
    void invalidRequestsChangeNothing() {
        put(bench.mail, 2);
        bench.create(settings());
        var job = bench.take(1).getFirst();
        int before = bench.log.size();
        var invalid = List.of(
                bench.creation("", "ann", settings()),
                bench.creation("q".repeat(250), "ann", settings()),
                bench.creation("q", "ann", settings().attemptsMax(0)),
                bench.creation("q", "ann", settings().leaseMillis(QueueLimits.LEASE_MILLIS_MAX + 1)),
                bench.creation("q", "ann", settings().deadTopic(Optional.of("mail"))),
                bench.creation("q", "ann", settings().labels(Map.of("k", "v".repeat(4096)))),
                new QueueRequest.Alter(
                        QUEUE, bench.id(), _ -> settings().ordered(true).build(), Map.of()),
                new QueueRequest.Alter(
                        QUEUE, bench.id(), _ -> settings().openMax(0).build(), Map.of()),
                new QueueRequest.Seek(
                        QUEUE, bench.id(), Map.of(bench.urgent.id, Start.LATEST), Optional.of(Start.LATEST)),
                new QueueRequest.Kick(QUEUE, bench.id(), 1),
                bench.taking(0, 0, job.settle(LeaseVerdict.DONE)),
                bench.taking(1, -1),
                bench.taking(1, 0, job.settle(new LeaseVerdict.Retry(OptionalLong.of(Long.MAX_VALUE), ""))),
                bench.taking(1, 0, job.settle(new LeaseVerdict.Extend(OptionalLong.of(0)))),
                bench.taking(
                        1, 0, job.receipt(QUEUE, new Offset(Long.MAX_VALUE)).settle(LeaseVerdict.DONE)));
        invalid.forEach(request -> assertEquals(QueueError.INVALID_REQUEST, bench.error(request), request.toString()));
        assertEquals(before, bench.log.size());
    }

    @Test
    void theWaitingLineIsBounded() {
        bench.create(settings());
        for (int i = 0; i < QueueLimits.WAITING_TAKES_MAX; i++) {
            bench.send(bench.taking(1, Long.MAX_VALUE));
        }
        assertEquals(QueueError.BUSY, bench.error(bench.taking(1, 1)));
        assertEquals(List.of(), bench.take(1));
        bench.pass(QueueLimits.WAIT_MILLIS_MAX);
        assertEquals(0, bench.describe().waitingTakes());
    }

    @Test
    void aUserWithoutMemoryCanSettleAndLeavesRoomForOthers() {
        bench.budgetBytes = 400_000;
        put(bench.mail, 5000);
        bench.create(settings());
        var range = bench.take(5000).getFirst();
        assertEquals(
                Optional.of(QueueDescription.Limit.MEMORY), bench.describe().full());
        for (int offset = 0; offset < range.count(); offset++) {
            var longer = new LeaseVerdict.Extend(OptionalLong.of(60_000 + offset));
            assertEquals(
                    Settlement.Outcome.SETTLED,
                    bench.settle(range.receipt(QUEUE, new Offset(offset)).settle(longer)));
        }
        assertTrue(bench.describe().memoryBytes() <= 300_000);
        IntStream.range(0, 10).forEach(i -> bench.ask(bench.creation("more-" + i, "ann", settings())));
        assertEquals(QueueError.MEMORY_EXHAUSTED, bench.error(bench.creation("last", "ann", settings())));
        assertInstanceOf(QueueReply.Described.class, bench.ask(bench.creation("last", "bob", settings())));

        var waiting = bench.send(bench.taking(1, 10_000));
        assertEquals(Optional.empty(), bench.reply(waiting));
        bench.budgetBytes *= 2;
        bench.pass(Takes.MEMORY_CHECK_MILLIS);
        assertEquals(range.end(), bench.ranges(waiting).getFirst().start());
    }

    @Test
    void aQueueWithLittleMemoryDemandsLittle() {
        bench.budgetBytes = 30_000;
        IntStream.range(0, 1000).forEach(_ -> put(bench.mail, 1));
        bench.create(settings());
        for (int i = 0; i < 500; i++) {
            bench.settle(bench.take(1).getFirst().settle(LeaseVerdict.DONE));
        }
        assertTrue(bench.lastDemand(bench.mail).recordsMax() < 50);
    }

    @Test
    void endedTransactionsAreBounded() {
        bench.budgetBytes = 128_000;
        LongStream.range(0, 1000).forEach(producer -> bench.ask(new QueueRequest.EndTransaction(producer, 1, true)));
        assertEquals(100, stored().size());
    }

    @Test
    void anEmptyTakeReportsThatALeaderHasYetToAnswer() {
        bench.silent.add(bench.mail);
        bench.create(settings());
        assertEquals(new QueueReply.Taken(List.of(), List.of(), 30_000, true), bench.ask(bench.taking(1, 0)));
        bench.silent.clear();
        bench.reload();
        assertEquals(new QueueReply.Taken(List.of(), List.of(), 30_000, false), bench.ask(bench.taking(1, 0)));
    }

    @Test
    void addedPartitionsWaitForMemoryAndLoseNoJob() {
        bench.budgetBytes = 100_000;
        bench.create(settings().start(Start.LATEST));
        bench.ask(bench.creation("later", "ann", settings()));
        for (int i = 0; i < 50; i++) {
            put(bench.topics.addPartition("mail"), 1);
            bench.topics.addPartition("urgent");
        }
        bench.announceTopics();
        bench.reload();
        var listed = (QueueReply.Listed) bench.ask(new QueueRequest.ListQueues(Optional.empty(), 2));
        assertTrue(listed.queues().stream()
                        .mapToLong(QueueDescription::memoryBytes)
                        .sum()
                <= 75_000);
        assertEquals(
                Optional.of(QueueDescription.Limit.MEMORY), bench.describe().full());
        var swap = new QueueRequest.Alter(
                QUEUE,
                bench.id(),
                old -> old.toBuilder().topics(Map.of("urgent", 0)).build(),
                Map.of());
        assertEquals(QueueError.MEMORY_EXHAUSTED, bench.error(swap));

        bench.ask(new QueueRequest.Delete("later", bench.id()));
        bench.ask(new QueueRequest.Alter(
                QUEUE, bench.id(), old -> old.toBuilder().attemptsMax(9).build(), Map.of()));
        bench.budgetBytes = 1_000_000;
        bench.pass(Takes.MEMORY_CHECK_MILLIS);
        assertEquals(50, bench.take(99).size());
        assertEquals(Optional.empty(), bench.describe().full());
    }

    @Test
    void anUnreadableJobIsReportedUntilItIsDeliveredOrSkipped() {
        put(bench.mail, 2);
        bench.create(settings());
        bench.settle(bench.take(2).getFirst().settle(LeaseVerdict.UNREADABLE));
        bench.pass(10_000);
        var job = bench.take(1).getFirst();
        assertTrue(trouble().contains("offset 0"), this::trouble);
        bench.settle(job.settle(new LeaseVerdict.Extend(OptionalLong.empty())));
        assertEquals("", trouble());

        bench.settle(bench.take(1).getFirst().settle(LeaseVerdict.UNREADABLE));
        assertTrue(trouble().contains("offset 1"), this::trouble);
        bench.ask(new QueueRequest.Seek(QUEUE, bench.id(), Map.of(), Optional.of(Start.LATEST)));
        assertEquals("", trouble());
    }

    private String trouble() {
        return bench.describe()
                .partitions()
                .getFirst()
                .trouble()
                .map(QueueDescription.Trouble::why)
                .orElse("");
    }

    @Test
    void aCursorWaitsForATopicThatARecoveryMayFind() {
        put(bench.mail, 2);
        bench.create(settings());
        bench.settle(bench.take(1).getFirst().settle(LeaseVerdict.DONE));
        var all = bench.topics.now().byName();
        bench.topics.history.add(new Topics(100, Map.of(), true));
        bench.reload();
        bench.topics.history.add(new Topics(101, all, true));
        bench.announceTopics();
        assertEquals("mail 1-2", bench.text(bench.take(2)));
    }

    @Test
    void aFullHeapRefusesNewQueuesAndLetsOthersFinishTheirJobs() {
        put(bench.mail, 500);
        bench.create(settings());
        bench.budget.heapIsFull = true;
        assertEquals(QueueError.BUSY, bench.error(bench.creation("more", "ann", settings())));
        for (int i = 0; i < 500; i++) {
            assertEquals(
                    Settlement.Outcome.SETTLED,
                    bench.settle(bench.take(1).getFirst().settle(LeaseVerdict.DONE)));
        }
        bench.budget.heapIsFull = false;
        assertInstanceOf(QueueReply.Described.class, bench.ask(bench.creation("more", "ann", settings())));
    }

    /// Each visit asks how much room the queue has for further partitions.
    @Test
    void aChangedTopicVisitsOnlyTheQueuesThatReadIt() {
        bench.create(QueueBench.settings());
        for (var topic : List.of("unread", "urgent", "mail")) {
            bench.budgetReads = 0;
            bench.topics.addPartition(topic);
            bench.announceTopics();
            assertEquals(topic.equals("mail"), bench.budgetReads > 0, topic);
        }
    }

    @Test
    void aFullHeapPostponesNoPartition() {
        bench.create(settings());
        bench.budget.heapIsFull = true;
        put(bench.topics.addPartition("mail"), 1);
        bench.announceTopics();
        assertEquals("mail 0-1", bench.text(bench.take(1)));
    }
}
