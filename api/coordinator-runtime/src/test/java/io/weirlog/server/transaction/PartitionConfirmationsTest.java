package io.weirlog.server.transaction;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.SomeBrokers.relayTo;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.transaction.Producer;
import io.weirlog.coordinator.transaction.TransactionReply;
import io.weirlog.coordinator.transaction.TransactionRequest;
import io.weirlog.coordinator.transaction.TransactionalId;
import io.weirlog.fixture.Await;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.coordinator.Answer;
import io.weirlog.server.coordinator.CoordinatorCalls;
import io.weirlog.server.coordinator.Coordinators;
import io.weirlog.server.coordinator.LoneBroker;
import io.weirlog.server.coordinator.TopicCreation;
import io.weirlog.server.partition.OpenTransactions.Confirmation;
import io.weirlog.server.relay.Relay;
import io.weirlog.server.relay.RelayedRpc;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What leaders ask a real coordinator, with the thread that asks played by the test.
@Timeout(60)
class PartitionConfirmationsTest {
    private static final TransactionalId ID = new TransactionalId("orders-1");

    private final ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
    private final BlockingQueue<Runnable> questions = new LinkedBlockingQueue<>();
    private final Relay relay = relayTo(Optional.empty(), 1);
    private LoneBroker broker;
    private Coordinators<TransactionRequest, TransactionReply> coordinators;
    private TopicId topic;
    private PartitionConfirmations confirmations;
    private Producer producer;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        broker = new LoneBroker(folder);
        topic = broker.create("orders", 3);
        broker.create(InternalTopics.TRANSACTIONS, 1);
        coordinators = broker.coordinate(new TransactionKind(
                SomeConfigs.AMPLE,
                () -> CompletableFuture.completedFuture(7L),
                new MarkerWriter(new SomeLeaders(), broker.executor(), timers)));
        var topics = broker.topics();
        var creation = new TopicCreation(
                TransactionsTopic.TOPIC,
                topics,
                _ -> CompletableFuture.failedFuture(new AssertionError("all topics are there")),
                _ -> {},
                broker.executor());
        var calls = new CoordinatorCalls<>(
                topics, coordinators, creation, relay, RelayedRpc.TRANSACTIONS, broker.executor());
        confirmations = new PartitionConfirmations(topics, calls, questions::add);
        producer = init();
    }

    @AfterEach
    void stop() {
        broker.close();
        relay.close();
        timers.shutdownNow();
    }

    /// Once the coordinator has loaded.
    private Producer init() {
        var init = new TransactionRequest.Init(ID, 60_000, Optional.empty(), Optional.empty(), 0, "ann");
        var made = new AtomicReference<>(new Producer(0, (short) 0));
        await(() -> {
            var answer = coordinators.ask(ID.value(), init).join();
            if (answer instanceof Answer.Given<TransactionReply>(TransactionReply.Initialized(var given))) {
                made.set(given);
                return true;
            }
            return false;
        });
        return made.get();
    }

    private CompletableFuture<Confirmation> confirm(int partition) {
        return confirmations.confirm(
                ID.value(), producer.id(), producer.epoch(), new TopicPartition(topic, partition), true);
    }

    /// Lets the next question leave.
    private void ask() throws InterruptedException {
        Await.next(questions).run();
    }

    private static Confirmation answer(CompletableFuture<Confirmation> asked) throws Exception {
        return asked.get(30, TimeUnit.SECONDS);
    }

    @Test
    void oneQuestionAsksForAllThatHaveCome() throws Exception {
        var first = confirm(0);
        var second = confirm(1);
        assertEquals(1, questions.size());
        ask();
        assertEquals(new Confirmation.Open(1), answer(first));
        assertEquals(new Confirmation.Open(1), answer(second));
        var later = confirm(2);
        ask();
        assertEquals(new Confirmation.Open(1), answer(later));
        assertEquals(0, questions.size());
    }

    @Test
    @Tag("slow")
    void aPartitionThatIsGoneKeepsNoOtherOut() throws Exception {
        var known = confirm(0);
        var gone = confirm(3);
        ask();
        ask();
        ask();
        assertEquals(new Confirmation.Open(1), answer(known));
        assertInstanceOf(Confirmation.Unavailable.class, answer(gone));
    }
}
