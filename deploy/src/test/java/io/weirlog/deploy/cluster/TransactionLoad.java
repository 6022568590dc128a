package io.weirlog.deploy.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.Consumer;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.Isolation;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.Transaction;
import io.weirlog.client.TransactionalProducer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;

/// Writes each number to two topics, and as a group's offset, in one transaction. Every third transaction is aborted
/// once a record of it is in the log. Both topics must have exactly the committed numbers, in order.
final class TransactionLoad extends SteppedLoad {
    private static final List<String> TOPICS = List.of("debits", "credits");
    private static final PartitionRef FIRST = new PartitionRef(TOPICS.getFirst(), 0);
    private static final String NAME = "transfers";
    private static final int ROUND = 3;

    private final TransactionalProducer producer;
    private final Consumer uncommitted;

    TransactionLoad(FullCluster cluster) {
        super(cluster, Duration.ofSeconds(2), ROUND);
        TOPICS.forEach(topic ->
                cluster.createTopic(topic, 1, Map.of("remote.storage.enable", "true", "local.retention.bytes", "0")));
        producer = client.transactions(NAME);
        uncommitted = client.consumer(ConsumerOptions.builder()
                .topic(FIRST.topic())
                .start(StartAt.earliest())
                .isolation(Isolation.READ_UNCOMMITTED)
                .build());
    }

    private static boolean commits(int number) {
        return number % ROUND != 1;
    }

    @Override
    void step(int number) {
        if (commits(number)) {
            producer.run(transaction -> write(transaction, number));
            return;
        }
        assertThrows(
                CancellationException.class,
                () -> producer.run(transaction -> {
                    write(transaction, number);
                    await(
                            number + " is in the log",
                            () -> uncommitted.poll(Duration.ofMillis(100)).stream()
                                    .anyMatch(record ->
                                            record.valueText().equals(Optional.of(Integer.toString(number)))));
                    throw new CancellationException();
                }));
    }

    private static void write(Transaction transaction, int number) {
        TOPICS.forEach(topic -> transaction.send(topic, Integer.toString(number)));
        transaction.commit(NAME, Map.of(FIRST, GroupPosition.of(number)));
    }

    @Override
    String check(int steps) {
        var committed = IntStream.range(0, steps)
                .filter(TransactionLoad::commits)
                .boxed()
                .toList();
        await(
                "the last markers are written",
                () -> client.transactions().describe(NAME).partitions().isEmpty());
        TOPICS.forEach(topic -> assertEquals(committed, numbers(topic), topic));
        var position = Objects.requireNonNull(client.groups().committed(NAME).get(FIRST));
        assertEquals(committed.getLast().longValue(), position.nextOffset());
        return "%d transactions committed, %d aborted".formatted(committed.size(), steps - committed.size());
    }
}
