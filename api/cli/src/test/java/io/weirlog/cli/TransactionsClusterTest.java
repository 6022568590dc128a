package io.weirlog.cli;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.ConsumerRecord;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.Isolation;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.TransactionAbortedException;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Consume, transform, produce while one of three brokers goes: each record has its effect once.
@Timeout(240)
class TransactionsClusterTest {
    private static final int PARTITIONS = 6;
    private static final int RECORDS = 600;
    private static final Duration STEP = Duration.ofMillis(50);

    @TempDir
    private Path folder;

    /// Why transactions were run again.
    private final List<String> told = new CopyOnWriteArrayList<>();

    @AutoClose
    private TestCluster nodes;

    @BeforeEach
    void start() {
        nodes = new TestCluster(folder, 3, 3).startAll();
        try (var client = WeirlogClient.connect(nodes.node(2).clientAddress())) {
            for (var topic : List.of("in", "out")) {
                client.admin().createTopic(new NewTopic(topic, PARTITIONS, 3, Map.of("min.insync.replicas", "2")));
            }
        }
    }

    private static void write(WeirlogClient client, int from, int to) {
        try (var producer = client.producer()) {
            var sent = IntStream.range(from, to)
                    .mapToObj(i -> producer.send(
                            ProducerRecord.of("in", Integer.toString(i)).toPartition(i % PARTITIONS)))
                    .toList();
            sent.forEach(CompletableFuture::join);
        }
    }

    private void transform(WeirlogClient client, AtomicBoolean done) {
        var options = GroupOptions.builder("g").topic("in").maxPollRecords(20).build();
        try (var consumer = client.groupConsumer(options);
                var producer = client.transactions("copier")) {
            while (!done.get()) {
                try {
                    producer.transform(
                            consumer,
                            STEP,
                            (records, transaction) ->
                                    records.forEach(record -> transaction.send("out", text(record), text(record))));
                } catch (TransactionAbortedException e) {
                    told.add(e.getMessage()); // The records come again.
                }
            }
        }
    }

    private static String text(ConsumerRecord record) {
        return record.valueText().orElseThrow();
    }

    private static List<Integer> committed(WeirlogClient client) {
        var options = ConsumerOptions.builder()
                .topic("out")
                .isolation(Isolation.READ_COMMITTED)
                .build();
        var read = new ArrayList<Integer>();
        try (var consumer = client.consumer(options)) {
            while (!consumer.caughtUp()) {
                consumer.poll(STEP).forEach(record -> read.add(Integer.parseInt(text(record))));
            }
        }
        return read.stream().sorted().toList();
    }

    /// @param client of the program that transforms
    /// @param go makes the broker go that it uses
    private void goesOn(WeirlogClient client, Runnable go) {
        try (var other = WeirlogClient.connect(
                nodes.node(2).clientAddress(), nodes.node(3).clientAddress())) {
            write(other, 0, RECORDS / 2);
            var done = new AtomicBoolean();
            var transforming = CompletableFuture.runAsync(
                    () -> transform(client, done), task -> Thread.ofPlatform().start(task));
            await(() -> !committed(other).isEmpty());
            go.run();
            write(other, RECORDS / 2, RECORDS);
            await(() -> transforming.isDone() || committed(other).size() >= RECORDS);
            done.set(true);
            transforming.join();
            assertEquals(IntStream.range(0, RECORDS).boxed().toList(), committed(other), told::toString);
        }
    }

    @Test
    @Tag("slow")
    void aBrokerStops() {
        try (var client = WeirlogClient.connect(nodes.node(1).clientAddress())) {
            goesOn(client, () -> nodes.stop(1));
        }
    }

    @Test
    @Tag("slow")
    void aConnectionBreaksWithoutAWord() throws Exception {
        var port = FreePorts.next();
        var loopback = InetAddress.getLoopbackAddress();
        var proxy = new LossyProxy(
                new InetSocketAddress(loopback, port),
                new InetSocketAddress(loopback, nodes.node(1).clientPort()));
        try (var client = WeirlogClient.connect("127.0.0.1:" + port)) {
            goesOn(client, () -> {
                try {
                    proxy.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                proxy.cut();
            });
        }
    }
}
