package io.weirlog.deploy.library;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.fixture.LossyProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Kafka's producer and a member of a group, with their defaults. Both sites advertise the proxy's address to them.
final class KafkaBehindProxy implements AutoCloseable {
    static final String TOPIC = "kafka-records";
    private static final int PORT = 9092;
    private static final String HOST = "127.146." + ProcessHandle.current().pid() % 250 + ".1";
    private static final InetSocketAddress NOWHERE = new InetSocketAddress(HOST, PORT + 1);
    private static final int RECORDS_BETWEEN = 5;

    private final LossyProxy proxy = new LossyProxy(new InetSocketAddress(HOST, PORT), NOWHERE);
    private final AtomicInteger sent = new AtomicInteger();
    private final Set<String> read = ConcurrentHashMap.newKeySet();
    private final List<Exception> failures = new CopyOnWriteArrayList<>();
    private Optional<CompletableFuture<Void>> program = Optional.empty();
    private volatile boolean stopping;

    KafkaBehindProxy() throws IOException {}

    String[] settings() {
        return new String[] {"kafka.port=" + PORT, "kafka.advertised.host=" + HOST};
    }

    void start(String site) {
        leadTo(site);
        program = Optional.of(
                CompletableFuture.runAsync(this::run, Thread.ofPlatform().daemon()::start));
    }

    /// @param site the address of its node for gRPC
    void leadTo(String site) {
        proxy.leadTo(new InetSocketAddress(site.substring(0, site.indexOf(':')), PORT));
    }

    void leadNowhere() {
        proxy.leadTo(NOWHERE);
        proxy.cut();
    }

    private void run() {
        var address = HOST + ":" + PORT;
        var reading = Map.<String, Object>of(
                "bootstrap.servers", address, "group.id", "kafka-reader", "auto.offset.reset", "earliest");
        try (var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", address),
                        new StringSerializer(),
                        new StringSerializer());
                var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (!stopping) {
                var record = new ProducerRecord<String, String>(TOPIC, Integer.toString(sent.getAndIncrement()));
                var _ = producer.send(
                        record, (_, failure) -> Optional.ofNullable(failure).ifPresent(failures::add));
                consumer.poll(Duration.ofMillis(50)).forEach(one -> read.add(one.value()));
            }
        }
    }

    /// Waits until the member has all records so far, and some more.
    void awaitProgress() {
        long begunNanos = System.nanoTime();
        var count = sent.get() + RECORDS_BETWEEN;
        await(() -> "Kafka's member has " + read.size() + " of " + count + " records", () -> {
            assertEquals(List.of(), failures);
            program.filter(CompletableFuture::isDone).ifPresent(CompletableFuture::join);
            return read.size() >= count;
        });
        System.out.println("Kafka's clients go on after another " + Duration.ofNanos(System.nanoTime() - begunNanos));
    }

    /// Returns the number of records sent.
    int finish() {
        stopping = true;
        program.orElseThrow().join();
        assertEquals(List.of(), failures);
        return sent.get();
    }

    @Override
    public void close() throws IOException {
        stopping = true;
        proxy.close();
    }
}
