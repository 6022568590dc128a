package io.weirlog.deploy.chaos.load;

import io.weirlog.client.GroupOptions;
import io.weirlog.client.Isolation;
import io.weirlog.client.TransactionAbortedException;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.TransactionalProducer;
import io.weirlog.deploy.chaos.judge.Activity;
import io.weirlog.deploy.chaos.judge.Event;
import io.weirlog.deploy.chaos.judge.Event.Item;
import io.weirlog.deploy.chaos.judge.Event.Lane;
import io.weirlog.deploy.chaos.judge.Event.Outcome;
import io.weirlog.deploy.chaos.judge.Event.Place;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/// Producers of both protocols move money between accounts, and abort some transfers. A Kafka consumer reads the
/// committed ones, and a gRPC group copies them exactly once to a topic of statements.
final class TransferLoad extends Load {
    private static final String ACCOUNTS = "load-accounts";
    private static final String STATEMENTS = "load-statements";
    private static final int ACCOUNT_COUNT = 11;
    private static final int ABORT_EVERY = 4;
    private static final Duration TRANSFER_PAUSE = Duration.ofMillis(1200);
    /// A transaction stays open this long, so that its records reach the logs and faults find it open.
    private static final Duration OPEN = Duration.ofMillis(150);

    private final AtomicLong transfers = new AtomicLong();
    private final Set<Item> seen = ConcurrentHashMap.newKeySet();
    /// A new consumer continues here after a failed poll.
    private final Map<TopicPartition, Long> positions = new ConcurrentHashMap<>();

    TransferLoad(Target target, Recorder recorder) {
        super(target, recorder);
    }

    @Override
    void create() {
        createTopic(ACCOUNTS, PARTITIONS, Map.of());
        createTopic(STATEMENTS, 1, Map.of());
    }

    @Override
    void start() {
        var grpc = recorder.lane("grpc-teller", Activity.TRANSACTIONS, 0);
        writers.start(grpc.client(), () -> transferGrpc(grpc));
        var kafka = recorder.lane("kafka-teller", Activity.TRANSACTIONS, 0);
        writers.start(kafka.client(), () -> transferKafka(kafka));
        var reader = recorder.lane("kafka-reader", Activity.TRANSACTIONS, 0);
        readers.start(reader.client(), () -> read(reader));
        var copier = recorder.lane("grpc-copier", Activity.TRANSACTIONS, 0);
        readers.start(copier.client(), () -> copy(copier));
    }

    private interface Teller {
        Outcome transfer(List<Item> items, boolean commits);
    }

    /// An exception ends the session, and the next producer fences this one. No pause follows an abort, because it
    /// would count as an outage.
    private void transferAll(Lane lane, Teller teller) {
        for (int count = 1; writers.goesOnAfter(TRANSFER_PAUSE); count++) {
            if (count % ABORT_EVERY == 0) {
                transfer(lane, teller, false);
            }
            transfer(lane, teller, true);
        }
    }

    private void transfer(Lane lane, Teller teller, boolean commits) {
        long number = transfers.incrementAndGet();
        long amount = 1 + number % 100;
        long payee = number + 1 + number % (ACCOUNT_COUNT - 1);
        var items = List.of(
                new Item("account-" + number % ACCOUNT_COUNT, "transfer-" + number + ":-" + amount),
                new Item("account-" + payee % ACCOUNT_COUNT, "transfer-" + number + ":+" + amount));
        recorder.write(lane, items, () -> teller.transfer(items, commits));
    }

    private TransactionalProducer producer(Lane lane) {
        return client.transactions(TransactionOptions.builder("load-" + lane.client())
                .timeout(Target.TIMEOUT)
                .records(Target.PRODUCER)
                .build());
    }

    private void transferGrpc(Lane lane) {
        try (var producer = producer(lane)) {
            transferAll(lane, (items, commits) -> {
                try {
                    producer.run(transaction -> {
                        items.forEach(item -> transaction.send(Rows.toGrpc(ACCOUNTS, item)));
                        if (!writers.goesOnAfter(OPEN) || !commits) {
                            throw new CancellationException();
                        }
                    });
                    return Outcome.WRITTEN;
                } catch (CancellationException _) {
                    return Outcome.NOT_WRITTEN;
                } catch (TransactionAbortedException e) {
                    recorder.add(new Event.Failed(lane.client(), e.toString()));
                    return Outcome.NOT_WRITTEN;
                }
            });
        }
    }

    private void transferKafka(Lane lane) {
        var producer = target.kafkaProducer(Map.of("transactional.id", "load-" + lane.client()));
        try {
            producer.initTransactions();
            transferAll(lane, (items, commits) -> {
                producer.beginTransaction();
                for (var item : items) {
                    var _ = producer.send(Rows.toKafka(ACCOUNTS, item));
                }
                if (!writers.goesOnAfter(OPEN) || !commits) {
                    producer.abortTransaction();
                    return Outcome.NOT_WRITTEN;
                }
                producer.commitTransaction();
                return Outcome.WRITTEN;
            });
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private void read(Lane lane) {
        try (var consumer = target.kafkaConsumer(Map.of("isolation.level", "read_committed"))) {
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(number -> new TopicPartition(ACCOUNTS, number))
                    .toList());
            positions.forEach(consumer::seek);
            while (readers.goesOnAfter(PAUSE)) {
                consumer.poll(Target.POLL).forEach(record -> {
                    var row = Rows.of(record);
                    recorder.add(new Event.Seen(row));
                    recorder.received(lane, row.item());
                    seen.add(row.item());
                    positions.put(new TopicPartition(ACCOUNTS, row.partition()), row.offset() + 1);
                });
            }
        }
    }

    private void copy(Lane lane) {
        var options = GroupOptions.builder("load-" + lane.client())
                .topic(ACCOUNTS)
                .isolation(Isolation.READ_COMMITTED)
                .manualCommits();
        try (var consumer = client.groupConsumer(options.build());
                var producer = producer(lane)) {
            while (readers.goesOnAfter(TRANSFER_PAUSE)) {
                var items = new ArrayList<Item>();
                int copied = producer.transform(consumer, Target.POLL, (records, transaction) -> {
                    records.forEach(record -> items.add(Rows.of(record).item()));
                    items.forEach(item -> transaction.send(Rows.toGrpc(STATEMENTS, item)));
                });
                if (copied > 0) {
                    items.forEach(item -> recorder.received(lane, item));
                }
            }
        }
    }

    @Override
    void conclude() {
        var committed = Rows.items(recordAll(Place.INPUT, ACCOUNTS));
        await(
                "the reader and the copier to get all transfers",
                () -> seen.containsAll(committed)
                        && Rows.items(readAll(STATEMENTS)).containsAll(committed));
        recordAll(Place.OUTPUT, STATEMENTS);
    }
}
