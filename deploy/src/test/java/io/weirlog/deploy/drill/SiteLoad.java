package io.weirlog.deploy.drill;

import static io.weirlog.fixture.Await.await;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.*;

import com.google.common.collect.Sets;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.JobResult;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.TransactionalProducer;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.LoadThreads;
import io.weirlog.deploy.Records;
import io.weirlog.v1.SchemaDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// A shop whose programs move between two sites. Each round writes an order, a job, a delayed job and two transactions,
/// of which one aborts. A group turns orders into `shipments`, and a queue's worker turns `mail` into `sent`.
final class SiteLoad implements AutoCloseable {
    static final List<String> TOPICS = List.of("orders", "shipments", "invoices", "ledger", "mail", "sent");

    private static final SchemaDefinition SCHEMA =
            SchemaDefinition.newBuilder().setText("\"string\"").build();
    private static final Duration DELAY_MAX = Duration.ofSeconds(20);

    /// When each value was acknowledged, which begins with its kind: `order`, `job`, `delayed` or `transaction`.
    private final Map<String, Instant> acknowledged = new ConcurrentHashMap<>();

    private final AtomicInteger rounds = new AtomicInteger();
    private final Deque<Runnable> stops = new ArrayDeque<>();
    private LoadThreads threads = new LoadThreads();

    static void create(WeirlogClient client) {
        for (var topic : TOPICS) {
            client.admin().createTopic(NewTopic.named(topic).withPartitions(topic.equals("orders") ? 1 : 3));
        }
        client.queues().create("mail");
        var _ = client.schemas().register("orders-value", SCHEMA);
    }

    /// Starts all programs. They take over the client.
    void start(WeirlogClient client) {
        startReaders(client);
        var own = threads;
        own.start("shop", () -> write(client, own));
    }

    private void startReaders(WeirlogClient client) {
        threads = new LoadThreads();
        var producer = client.producer();
        var options = GroupOptions.builder("shipping")
                .topic("orders")
                .start(StartAt.earliest())
                .build();
        var group = client.process(
                options,
                (orders, _) -> orders.stream()
                        .map(order -> producer.send(
                                ProducerRecord.of("shipments", order.valueText().orElseThrow())))
                        .toList()
                        .forEach(CompletableFuture::join));
        var worker = client.worker("mail", job -> JobResult.doneWith(List.of(ProducerRecord.of("sent", job.text()))));
        stops.addAll(List.of(group::close, worker::close, () -> client.close(Duration.ZERO)));
    }

    private void write(WeirlogClient client, LoadThreads own) {
        try (var producer = client.producer();
                var transactions = client.transactions("billing")) {
            while (own.goesOnAfter(Duration.ofSeconds(2))) {
                int round = rounds.incrementAndGet();
                producer.send(ProducerRecord.of("orders", "order " + round)).join();
                acknowledge("order " + round);
                client.queues().put(List.of(ProducerRecord.of("mail", "job " + round)));
                acknowledge("job " + round);
                var delay = round % 3 == 0 ? Duration.ofSeconds(2) : DELAY_MAX;
                client.queues().put(List.of(ProducerRecord.of("mail", "delayed " + round)), delay);
                acknowledge("delayed " + round);
                transactions.run(transaction -> {
                    transaction.send("invoices", "key " + round, "transaction " + round);
                    transaction.send("ledger", "key " + round, "transaction " + round);
                });
                acknowledge("transaction " + round);
                abortOne(client, transactions);
            }
        }
    }

    private static void abortOne(WeirlogClient client, TransactionalProducer transactions) {
        assertThrows(
                CancellationException.class,
                () -> transactions.run(transaction -> {
                    transaction.send("invoices", "aborted");
                    // This round trip gives the record the time to reach the log.
                    var _ = client.groups().committed("shipping");
                    throw new CancellationException();
                }));
    }

    private void acknowledge(String value) {
        acknowledged.put(value, Instant.now());
    }

    void awaitRounds(int more) {
        int goal = rounds.get() + more;
        threads.await("round " + goal, () -> rounds.get() > goal);
    }

    /// Stops the readers some rounds before the writer, so that orders and jobs are left for the other site.
    void stop() {
        stops.removeFirst().run();
        stops.removeFirst().run();
        awaitRounds(1);
        threads.finish();
        stops.removeFirst().run();
    }

    /// Ends the programs without waiting for their cluster, which may be gone.
    @Override
    public void close() {
        threads.close();
        if (!stops.isEmpty()) {
            try {
                stops.getLast().run();
            } catch (WeirlogException e) {
                // The group has not committed the orders of the shipments that were under way, so they come again.
            }
            stops.clear();
        }
    }

    /// Returns the values that were acknowledged before this time, and begin with one of these kinds.
    Set<String> acknowledged(Instant before, String kinds) {
        return acknowledged.entrySet().stream()
                .filter(entry -> entry.getValue().isBefore(before))
                .map(Map.Entry::getKey)
                .filter(value -> value.matches("(" + kinds + ") .*"))
                .collect(toSet());
    }

    /// Stops expecting the values from this time on, which a failover may have lost.
    void forget(Instant since) {
        acknowledged.values().removeIf(time -> !time.isBefore(since));
    }

    /// Asserts that the cluster has the schema, and each order, job and whole transaction from before this time.
    void assertStored(WeirlogClient client, Instant before) {
        assertHas(client, "orders", acknowledged(before, "order"));
        assertHas(client, "mail", acknowledged(before, "job"));
        for (var topic : List.of("invoices", "ledger")) {
            assertHas(client, topic, acknowledged(before, "transaction"));
        }
        assertFalse(values(client, "invoices").contains("aborted"));
        assertEquals(1, client.schemas().lookUp("orders-value", SCHEMA).getId());
    }

    private static void assertHas(WeirlogClient client, String topic, Set<String> wanted) {
        var values = values(client, topic);
        var distinct = Set.copyOf(values);
        assertEquals(Set.of(), Sets.difference(wanted, distinct), "missing in " + topic);
        assertEquals(0, values.size() - distinct.size() - repeatedDelays(values), "duplicates in " + topic);
    }

    /// A failover may deliver a delayed job again.
    static long repeatedDelays(List<String> values) {
        var delayed =
                values.stream().filter(value -> value.startsWith("delayed ")).toList();
        return (long) delayed.size() - Set.copyOf(delayed).size();
    }

    /// Runs the readers until each order and job of the cluster has its result, and each delayed job from before this
    /// time too. They take over the client.
    void finishWork(WeirlogClient client, Instant before) {
        startReaders(client);
        var left = new TreeSet<String>();
        await(() -> "the results of " + left, DELAY_MAX.multipliedBy(4), () -> {
            left.clear();
            left.addAll(acknowledged(before, "delayed"));
            left.addAll(values(client, "orders"));
            left.addAll(values(client, "mail"));
            left.removeAll(Set.copyOf(values(client, "shipments")));
            left.removeAll(Set.copyOf(values(client, "sent")));
            return left.isEmpty();
        });
        for (var topic : TOPICS) {
            var values = values(client, topic);
            int distinct = Set.copyOf(values).size();
            System.out.printf("%s: %d values, %d repeated%n", topic, distinct, values.size() - distinct);
        }
        while (!stops.isEmpty()) {
            stops.removeFirst().run();
        }
    }

    static List<String> values(WeirlogClient client, String topic) {
        return Records.committed(client, topic).stream()
                .map(record -> record.valueText().orElseThrow())
                .toList();
    }
}
