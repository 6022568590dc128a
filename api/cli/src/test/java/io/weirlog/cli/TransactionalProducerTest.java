package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.leaveRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannelBuilder;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupConsumer;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.Isolation;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerFencedException;
import io.weirlog.client.TransactionAbortedException;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.TransactionalProducer;
import io.weirlog.client.WeirlogException;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.GroupsServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The Java client's transactions against a real node. Each test has topics, a group and a transactional id of its own.
@Timeout(60)
class TransactionalProducerTest {
    private static final Duration STEP = Duration.ofMillis(20);

    @RegisterExtension
    static final Shared<TestNode> SHARED = Shared.node();

    private final TestNode node = SHARED.get();
    private String name = "";

    @BeforeEach
    void create(TestInfo test) {
        name = SHARED.name(test.getTestMethod().orElseThrow().getName());
        node.create(in(), 2);
        node.create(out(), 2);
    }

    private String in() {
        return name + "-in";
    }

    private String out() {
        return name + "-out";
    }

    private TransactionalProducer producer() {
        return node.client().transactions(name);
    }

    private GroupConsumer member() {
        return node.client()
                .groupConsumer(GroupOptions.builder(name)
                        .topic(in())
                        .isolation(Isolation.READ_COMMITTED)
                        .maxPollRecords(7)
                        .build());
    }

    /// What readers of committed records have in the end.
    private List<String> committed(String topic) {
        var options = ConsumerOptions.builder()
                .topic(topic)
                .isolation(Isolation.READ_COMMITTED)
                .build();
        var read = new ArrayList<String>();
        try (var consumer = node.client().consumer(options)) {
            while (!consumer.caughtUp()) {
                consumer.poll(STEP)
                        .forEach(record -> read.add(record.valueText().orElseThrow()));
            }
        }
        return read.stream().sorted().toList();
    }

    private void awaitCommitted(List<String> expected) {
        await(() -> committed(out()).size() >= expected.size());
        assertEquals(expected.stream().sorted().toList(), committed(out()));
    }

    private int copy(TransactionalProducer producer, GroupConsumer consumer) {
        return producer.transform(
                consumer,
                STEP,
                (records, transaction) -> records.forEach(
                        record -> transaction.send(out(), record.valueText().orElseThrow())));
    }

    @Test
    void recordsAndOffsetsAreWrittenTogetherOrNotAtAll() {
        node.write(in(), 0, 0, 5);
        var partition = new PartitionRef(in(), 0);
        try (var producer = producer()) {
            producer.run(transaction -> {
                transaction.send(out(), "a");
                transaction.send(in(), "key", "b");
                transaction.commit(name, Map.of(partition, GroupPosition.of(2)));
            });
            assertThrows(
                    IllegalStateException.class,
                    () -> producer.run(transaction -> {
                        transaction.send(out(), "never");
                        transaction.commit(name, Map.of(partition, GroupPosition.of(4)));
                        throw new IllegalStateException("changed my mind");
                    }));
            var beyond = Map.of(partition, GroupPosition.of(1_000));
            var refused = assertThrows(
                    WeirlogException.class,
                    () -> producer.run(transaction -> {
                        transaction.send(out(), "nor this");
                        transaction.commit(name, beyond);
                    }));
            assertEquals(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, refused.reason());
            producer.run(transaction -> transaction.send(out(), "c"));
        }
        awaitCommitted(List.of("a", "c"));
        await(() -> GroupPosition.of(2)
                .equals(node.client().groups().committed(name).get(partition)));
    }

    /// With the second member half of the partitions goes while the first deals with records of both.
    @Test
    void eachRecordHasItsEffectOnceWhileMembersComeAndGo() {
        node.write(in(), 0, 0, 50);
        node.write(in(), 1, 50, 100);
        var expected = new ArrayList<String>();
        for (int i = 0; i < 100; i++) {
            expected.add(Integer.toString(i));
        }
        try (var producer = producer();
                var other = node.client().transactions(name + "-2");
                var first = member()) {
            await(() -> copy(producer, first) > 0);
            var failing = new int[1];
            assertThrows(
                    IllegalStateException.class,
                    () -> await(() -> producer.transform(first, STEP, (records, transaction) -> {
                                transaction.send(out(), "half of the effect");
                                failing[0]++;
                                throw new IllegalStateException("a fault of the program");
                            })
                            > 0));
            assertEquals(1, failing[0]);
            try (var second = member()) {
                await(() -> {
                    copy(producer, first);
                    copy(other, second);
                    return first.assignment().size() == 1 && second.assignment().size() == 1;
                });
            }
            await(() -> {
                copy(producer, first);
                return committed(out()).size() >= 100;
            });
        }
        awaitCommitted(expected);
    }

    /// As the group does with a member that is silent for too long.
    private void remove(String member) {
        var epoch = node.client().groups().describe(name).members().getFirst().epoch();
        var channel = ManagedChannelBuilder.forTarget(node.clientAddress())
                .usePlaintext()
                .build();
        try {
            var _ = GroupsServiceGrpc.newBlockingStub(channel).leave(leaveRequest(name, member, epoch));
        } finally {
            channel.shutdownNow();
        }
    }

    /// It is away for longer than its session may last: others have its partitions by then.
    @Test
    void aMemberThatTheGroupHasLostWritesNothingAndJoinsAnew() {
        node.write(in(), 0, 0, 3);
        try (var producer = producer();
                var consumer = member()) {
            var removed = new int[1];
            await(() -> producer.transform(consumer, STEP, (records, transaction) -> {
                        records.forEach(record ->
                                transaction.send(out(), record.valueText().orElseThrow()));
                        if (removed[0]++ == 0) {
                            remove(consumer.memberId().orElseThrow());
                        }
                    })
                    > 0);
            assertTrue(removed[0] > 1, "the records came once only");
        }
        awaitCommitted(List.of("0", "1", "2"));
    }

    @Test
    void anotherInstanceTakesOverAndTheFirstIsToldByName() {
        try (var first = producer();
                var second = producer()) {
            first.run(transaction -> transaction.send(out(), "a"));
            var failure = assertThrows(
                    ProducerFencedException.class,
                    () -> first.run(transaction -> {
                        transaction.send(out(), "never");
                        second.run(its -> its.send(out(), "b"));
                    }));
            assertTrue(failure.getMessage().contains("'" + name + "'"), failure.getMessage());
            assertThrows(ProducerFencedException.class, () -> first.run(its -> its.send(out(), "nor this")));
            second.run(its -> its.send(out(), "c"));
        }
        awaitCommitted(List.of("a", "b", "c"));
    }

    @Test
    void aTransactionThatIsOpenForTooLongIsAbortedAndMayBeRunAgain() {
        var options = TransactionOptions.builder(name).timeout(Duration.ofMillis(300));
        try (var producer = node.client().transactions(options.build())) {
            var failure = assertThrows(
                    TransactionAbortedException.class,
                    () -> producer.run(transaction -> {
                        transaction.send(out(), "never");
                        await(() -> node.client()
                                .transactions()
                                .describe(name)
                                .lastEndedBy()
                                .isPresent());
                    }));
            assertTrue(failure.getMessage().contains("longer than its timeout of 300 ms"), failure.getMessage());
            await("a transaction ends within the short timeout", () -> {
                try {
                    producer.run(transaction -> transaction.send(out(), "a"));
                    return true;
                } catch (TransactionAbortedException late) {
                    assertTrue(late.getMessage().contains("longer than its timeout"), late.getMessage());
                    return false;
                }
            });
        }
        awaitCommitted(List.of("a"));
    }

    @Test
    void anOperatorMayAbortATransaction() {
        try (var producer = producer()) {
            var failure = assertThrows(
                    TransactionAbortedException.class,
                    () -> producer.run(transaction -> {
                        transaction.send(out(), "never");
                        await(() -> node.client().transactions().listUnfinished().transactions().stream()
                                .anyMatch(one -> one.transactionalId().equals(name)));
                        node.client().transactions().abort(name);
                    }));
            assertTrue(failure.getMessage().contains("an operator aborted it"), failure.getMessage());
            producer.run(transaction -> transaction.send(out(), "a"));
        }
        awaitCommitted(List.of("a"));
    }
}
