package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.Isolation;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The work that brokers 1 to 3 have throughout a drill: a producer and a consumer that are never restarted, an open
/// transaction, and a replica that moves from broker 2 to 3. Broker 1 has a replica of each of their topics.
public final class Load implements AutoCloseable {
    private static final List<String> STEADY = List.of("steady-2", "steady-3");
    private static final String OPEN = "open";
    static final String MOVING = "moving";
    private static final String THROTTLE = "reassignment.bytes.per.second";
    private static final int MOVING_RECORDS = 20;

    private final Topics topics;
    private final WeirlogClient client;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch recovered = new CountDownLatch(1);
    private final List<Future<?>> clients = new ArrayList<>();

    Load(Topics topics) {
        this.topics = topics;
        this.client = topics.client();
    }

    void start() {
        start(Map.of());
    }

    /// @param configs of the load's topics
    void start(Map<String, String> configs) {
        var twoCopies = new HashMap<>(configs);
        twoCopies.put("min.insync.replicas", "2");
        topics.create(STEADY.getFirst(), twoCopies, 2, 3, 1);
        topics.create(STEADY.getLast(), twoCopies, 3, 2, 1);
        topics.create(OPEN, twoCopies, 2, 3, 1);
        topics.create(MOVING, configs, 2, 1);
        client.settings().set(Map.of(THROTTLE, "1KiB"));
        STEADY.forEach(topic -> clients.add(threads.submit(() -> writeAndRead(topic))));
        clients.add(threads.submit(this::holdTransaction));
        topics.write(MOVING, 0, MOVING_RECORDS, 100_000);
        topics.assertHolds(OPEN, Isolation.READ_UNCOMMITTED, List.of("0"));
        var target = List.of(new BrokerId(3), new BrokerId(1));
        assertEquals(Map.of(), client.reassignments().start(Map.of(new PartitionRef(MOVING, 0), target)));
    }

    private @Nullable Void writeAndRead(String topic) throws Exception {
        var read = new ArrayList<String>();
        int written = 0;
        var producer = client.producer();
        try (var consumer = topics.consumer(topic, Isolation.READ_COMMITTED)) {
            for (boolean last = false; !last; written++) {
                last = recovered.await(Topics.POLL.toMillis(), TimeUnit.MILLISECONDS);
                producer.send(ProducerRecord.of(topic, Integer.toString(written)))
                        .get();
                read.addAll(Topics.poll(consumer));
            }
            var acknowledged = Topics.numbers(0, written);
            await("the running consumer of " + topic + " reaches the end", () -> {
                read.addAll(Topics.poll(consumer));
                return read.contains(acknowledged.getLast());
            });
            assertEquals(acknowledged, read, topic);
        } finally {
            // A plain close would wait for brokers that a drill has stopped for good.
            producer.close(Duration.ZERO);
        }
        topics.assertContinues(topic, 0, written);
        return null;
    }

    private @Nullable Void holdTransaction() throws InterruptedException {
        try (var producer = client.transactions(
                TransactionOptions.builder(OPEN).timeout(Duration.ofMinutes(5)).build())) {
            producer.run(transaction -> {
                transaction.send(OPEN, "0");
                recovered.await();
                transaction.send(OPEN, "1");
            });
        }
        topics.assertContinues(OPEN, 0, 2);
        return null;
    }

    /// Lets the move end. A procedure that waits for moves calls this itself.
    public void liftThrottle() {
        client.settings().set(Map.of(THROTTLE, "unlimited"));
    }

    /// Ends the work, and asserts that no client has failed and that each record is stored once, in order.
    void finish() throws Exception {
        liftThrottle();
        recovered.countDown();
        for (var running : clients) {
            running.get(90, TimeUnit.SECONDS);
        }
        await("the move ends", () -> client.reassignments().ongoing().isEmpty());
        topics.assertContinues(MOVING, 0, MOVING_RECORDS);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
