package io.weirlog.server.transaction;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionError;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.record.TransactionMarker;
import io.weirlog.record.TransactionMarker.Outcome;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.coordinator.LoneBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The coordinators of transactions on real logs, with leaders that the test plays.
@Timeout(120)
class CoordinationTest {
    private static final TransactionalId ID = new TransactionalId("orders-1");

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final SomeLeaders leaders = new SomeLeaders();
    private final AtomicLong producerIds = new AtomicLong();
    private LoneBroker broker;
    private Coordinators<TransactionRequest, TransactionReply> coordinators;
    private TopicId topic;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LoneBroker(folder);
        topic = broker.create("orders", 4);
        broker.create(InternalTopics.TRANSACTIONS, 2);
        coordinate(leaders);
    }

    private void coordinate(MarkerLeaders destinations) {
        var writer = new MarkerWriter(destinations, broker.executor(), timers);
        coordinators = broker.coordinate(new TransactionKind(
                SomeConfigs.AMPLE, () -> CompletableFuture.completedFuture(producerIds.getAndIncrement()), writer));
    }

    @AfterEach
    void stop() {
        broker.close();
        timers.shutdownNow();
    }

    private NavigableSet<TopicPartition> partitions(int... numbers) {
        var all = new TreeSet<TopicPartition>();
        for (var number : numbers) {
            all.add(new TopicPartition(topic, number));
        }
        return all;
    }

    /// The coordinator's answer, once it has loaded.
    private TransactionReply ask(TransactionRequest request) {
        var answer = new AtomicReference<TransactionReply>();
        await(() -> {
            if (coordinators
                            .ask(ID.value(), request)
                            .orTimeout(30, TimeUnit.SECONDS)
                            .join()
                    instanceof Answer.Given<TransactionReply>(var reply)) {
                answer.set(reply);
                return !(reply instanceof TransactionReply.Refused refused
                        && refused.reason() == TransactionError.COORDINATOR_LOADING);
            }
            return false;
        });
        return answer.get();
    }

    private Producer init() {
        var init = new TransactionRequest.Init(ID, 60_000, Optional.empty(), Optional.empty(), 0, "ann");
        return assertInstanceOf(TransactionReply.Initialized.class, ask(init)).producer();
    }

    private void write(Producer producer, int... partitions) {
        assertInstanceOf(
                TransactionReply.Open.class,
                ask(new TransactionRequest.Confirm(ID, producer, partitions(partitions), true, 5_000)));
    }

    private TransactionReply.Ended commit(Producer producer, long waitMillis) {
        return assertInstanceOf(
                TransactionReply.Ended.class,
                ask(new TransactionRequest.End(ID, producer, Outcome.COMMIT, true, waitMillis)));
    }

    private List<TopicPartition> marked() {
        return leaders.written.stream().map(PartitionMarker::partition).sorted().toList();
    }

    @Test
    void markersGoToAllPartitionsInOneMessage() {
        var producer = init();
        write(producer, 0, 1, 3);
        var ended = commit(producer, 5_000);
        assertEquals(new TransactionReply.Ended(new Producer(producer.id(), (short) 1), true), ended);
        var marker = new TransactionMarker(producer.id(), (short) 1, Outcome.COMMIT, 1);
        assertEquals(
                List.of(partitions(0, 1, 3).stream()
                        .map(id -> new PartitionMarker(id, marker, true))
                        .toList()),
                leaders.messages);
        // The next one begins without a pause.
        write(ended.next(), 2);
    }

    @Test
    void markersAreSentUntilEachHasItsOwn() {
        var producer = init();
        write(producer, 0, 1, 2, 3);
        leaders.failing.put(new TopicPartition(topic, 1), 3);
        leaders.places.put(new TopicPartition(topic, 2), new MarkerLeaders.Place.Nowhere());
        leaders.places.put(new TopicPartition(topic, 3), new MarkerLeaders.Place.Gone());
        commit(producer, 0);
        await(() -> marked().equals(List.copyOf(partitions(0, 1))));
        leaders.places.clear();
        await(() -> marked().equals(List.copyOf(partitions(0, 1, 2))));
        await(() -> state() == TransactionReply.State.COMMITTED);
    }

    @Test
    void theMarkerOfATrashedTopicIsRecordedBeforeItsTransactionEnds() {
        var producer = init();
        write(producer, 0, 1);
        var trashed = new TopicPartition(topic, 1);
        leaders.places.put(trashed, new MarkerLeaders.Place.Trash());
        leaders.failing.put(trashed, Integer.MAX_VALUE);
        commit(producer, 0);
        await(() -> leaders.failing.getOrDefault(trashed, 0) < Integer.MAX_VALUE - 1);
        assertEquals(TransactionReply.State.COMMITTING, state());

        broker.elect(InternalTopics.TRANSACTIONS, LoneBroker.ANOTHER);
        leaders.failing.clear();
        broker.elect(InternalTopics.TRANSACTIONS, LoneBroker.SELF);

        await(() -> Set.copyOf(marked()).equals(partitions(0, 1)));
        await(() -> state() == TransactionReply.State.COMMITTED);
    }

    private TransactionReply.State state() {
        return assertInstanceOf(TransactionReply.Described.class, ask(new TransactionRequest.Describe(ID)))
                .summary()
                .state();
    }

    /// By the next coordinator, from the log.
    @Test
    void whatIsDecidedIsCarriedOutAfterAChangeOfCoordinators() {
        var producer = init();
        write(producer, 0, 1);
        leaders.places.put(new TopicPartition(topic, 1), new MarkerLeaders.Place.Nowhere());
        commit(producer, 0);
        await(() -> marked().equals(List.copyOf(partitions(0))));
        broker.elect(InternalTopics.TRANSACTIONS, LoneBroker.ANOTHER);
        leaders.places.clear();
        broker.elect(InternalTopics.TRANSACTIONS, LoneBroker.SELF);
        // The first partition is told again, which changes nothing there.
        await(() -> marked().size() > 2 && Set.copyOf(marked()).equals(partitions(0, 1)));
        await(() -> state() == TransactionReply.State.COMMITTED);
        assertEquals(producer.id(), commit(producer, 0).next().id());
    }

    /// What is committed stays so, whoever leads by now. The successor has its own leaders, because a former
    /// coordinator may still repeat its markers for a moment.
    @Test
    void markersAreWrittenWhileNobodyCanTellWhoLeads() {
        var producer = init();
        write(producer, 0);
        leaders.places.put(new TopicPartition(topic, 0), new MarkerLeaders.Place.Nowhere());
        commit(producer, 0);
        broker.elect(InternalTopics.TRANSACTIONS, LoneBroker.ANOTHER);
        coordinators.close();
        var ofSuccessor = new SomeLeaders();
        coordinate(ofSuccessor);
        broker.faults().lacksProof.set(true);
        broker.elect(InternalTopics.TRANSACTIONS, LoneBroker.SELF);
        await("the successor writes a marker", () -> !ofSuccessor.written.isEmpty());
        var marker = new TransactionMarker(producer.id(), (short) 1, Outcome.COMMIT, 1);
        assertEquals(List.of(new PartitionMarker(new TopicPartition(topic, 0), marker, true)), ofSuccessor.written);
    }

    /// Who asks again hears what became of it: the commit was in the log.
    @Test
    void aCommitWhoseAppendIsUnknownIsFoundAgain() {
        var producer = init();
        write(producer, 0);
        broker.faults().losesNextAnswer.set(true);
        assertEquals(1, commit(producer, 5_000).next().epoch());
        await(() -> state() == TransactionReply.State.COMMITTED);
        assertEquals(
                1,
                leaders.written.stream().map(PartitionMarker::marker).distinct().count());
    }

    /// A marker among the coordinator's own records would end its life.
    @Test
    void aTransactionCannotBeInTheTopicThatKeepsIt() {
        var own = broker.topics().image().topic(InternalTopics.TRANSACTIONS).orElseThrow();
        var partitions = new TreeSet<>(Set.of(new TopicPartition(own.id(), 0)));
        var refused = ask(new TransactionRequest.Confirm(ID, init(), partitions, true, 0));
        assertEquals(
                TransactionError.UNKNOWN_PARTITION,
                assertInstanceOf(TransactionReply.Refused.class, refused).reason());
    }

    @Test
    void nothingIsDecidedWithoutReplicas() {
        var producer = init();
        write(producer, 0);
        broker.faults().lacksReplicas.set(true);
        var refused = coordinators
                .ask(ID.value(), new TransactionRequest.End(ID, producer, Outcome.COMMIT, true, 0))
                .join();
        assertEquals(
                TransactionError.COORDINATOR_LOADING,
                assertInstanceOf(TransactionReply.Refused.class, ((Answer.Given<TransactionReply>) refused).reply())
                        .reason());
        assertEquals(TransactionReply.State.OPEN, state());
        broker.faults().lacksReplicas.set(false);
        commit(producer, 5_000);
    }
}
