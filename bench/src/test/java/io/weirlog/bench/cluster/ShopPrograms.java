package io.weirlog.bench.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.fixture.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// The programs of a team that moves. They run against one cluster and then another, and remember what they saw in
/// both. The writer sends each number to `orders`, `payments`, `jobs`, `words` and `homes`.
final class ShopPrograms implements AutoCloseable {
    /// The first orders are large, so that they fill segments.
    static final int LARGE_ORDERS = 200;

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int WORDS = 7;
    private static final int NUMBERS_PER_TRANSACTION = 10;

    private final Path folder;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, Future<?>> running = new HashMap<>();
    /// The numbers that each group has read.
    private final Map<String, Queue<Integer>> seen = new ConcurrentHashMap<>();
    private final Map<String, String> homes = new ConcurrentHashMap<>();
    private final AtomicInteger written = new AtomicInteger();
    private volatile Map<String, String> cluster = Map.of();
    private volatile boolean writing;
    private volatile boolean reading;
    private Optional<NodeProcess> streams = Optional.empty();

    ShopPrograms(Path folder) {
        this.folder = folder;
    }

    static Path save(Path folder, Map<String, String> configs) throws IOException {
        var file = Files.createTempFile(folder, "client", ".properties");
        var properties = new Properties();
        configs.forEach(properties::setProperty);
        try (var writer = Files.newBufferedWriter(file)) {
            properties.store(writer, null);
        }
        return file;
    }

    /// @param reset the consumers' `auto.offset.reset`
    void start(Map<String, String> login, String reset) throws IOException {
        cluster = login;
        writing = true;
        reading = true;
        running.put("writer", threads.submit(() -> {
            write();
            return true;
        }));
        read(
                "billing",
                numbers -> consume(
                        "orders",
                        Map.of("group.id", "billing", "group.protocol", "classic", "auto.offset.reset", reset),
                        numbers));
        read(
                "ledger",
                numbers -> consume(
                        "payments",
                        Map.of("group.id", "ledger", "group.protocol", "consumer", "auto.offset.reset", reset),
                        numbers));
        read("workers", this::work);
        var configs = new HashMap<>(login);
        configs.putAll(Map.of("replication.factor", "1", "num.stream.threads", "1", "commit.interval.ms", "1000"));
        var state = Files.createTempDirectory(folder, "streams");
        var command = List.of(
                NodeProcess.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-cp",
                "../deploy/programs/target/lib/*",
                "../deploy/programs/src/Counts.java",
                login.getOrDefault("bootstrap.servers", ""),
                "words",
                "counts",
                state.toString(),
                "exactly_once_v2",
                save(folder, configs).toString());
        streams = Optional.of(NodeProcess.start(command, Map.of(), state.resolve("output")));
    }

    private Map<String, Object> configs(Map<String, String> own) {
        var all = new HashMap<String, Object>(cluster);
        all.putAll(own);
        return all;
    }

    private void write() throws InterruptedException, ExecutionException {
        var text = new StringSerializer();
        try (var plain = new KafkaProducer<>(configs(Map.of("linger.ms", "500", "batch.size", "1000000")), text, text);
                var atomic = new KafkaProducer<>(configs(Map.of("transactional.id", "cashier")), text, text)) {
            atomic.initTransactions();
            while (writing) {
                atomic.beginTransaction();
                atomic.send(new ProducerRecord<>("payments", "-1")).get();
                atomic.abortTransaction();
                atomic.beginTransaction();
                var sent = new ArrayList<Future<?>>();
                for (int number = written.get(); number < written.get() + NUMBERS_PER_TRANSACTION; number++) {
                    var value = Integer.toString(number);
                    sent.add(atomic.send(new ProducerRecord<>("payments", value, value)));
                    sent.add(plain.send(new ProducerRecord<>(
                            "orders", value, value + " ".repeat(number < LARGE_ORDERS ? 64_000 : 0))));
                    sent.add(plain.send(new ProducerRecord<>("jobs", value, value)));
                    sent.add(plain.send(new ProducerRecord<>("words", value, "word" + number % WORDS)));
                    // Each key gets four records, and a third of the keys end with a tombstone.
                    var key = "key" + number / 4;
                    var home = number % 3 == 0 ? null : value;
                    sent.add(plain.send(new ProducerRecord<>("homes", key, home)));
                    homes.compute(key, (_, _) -> home);
                }
                atomic.commitTransaction();
                for (var one : sent) {
                    one.get();
                }
                written.addAndGet(NUMBERS_PER_TRANSACTION);
            }
        }
    }

    private void read(String group, Consumer<Queue<Integer>> reader) {
        var numbers = seen.computeIfAbsent(group, _ -> new ConcurrentLinkedQueue<>());
        running.put(group, threads.submit(() -> reader.accept(numbers)));
    }

    private KafkaConsumer<String, String> consumer(Map<String, String> own) {
        var all = configs(own);
        all.put("isolation.level", "read_committed");
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private void consume(String topic, Map<String, String> own, Queue<Integer> numbers) {
        try (var consumer = consumer(own)) {
            consumer.subscribe(List.of(topic));
            while (reading) {
                consumer.poll(POLL)
                        .forEach(record ->
                                numbers.add(Integer.parseInt(record.value().strip())));
            }
            consumer.commitSync();
        }
    }

    private void work(Queue<Integer> numbers) {
        try (var worker = new KafkaShareConsumer<>(
                configs(Map.of("group.id", "workers")), new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            while (reading) {
                worker.poll(POLL).forEach(record -> numbers.add(Integer.parseInt(record.value())));
                worker.commitSync();
            }
        }
    }

    /// Fails at once if a program has failed.
    void await(String what, Await.Condition<Exception> condition) throws Exception {
        Await.await(() -> what, PATIENCE, () -> {
            for (var program : running.values()) {
                if (program.isDone()) {
                    program.get();
                }
            }
            return condition.holds();
        });
    }

    void awaitWritten(int more) throws Exception {
        int goal = written.get() + more;
        await("more is written", () -> written.get() >= goal);
    }

    /// Waits until each reader has handled as many numbers as are written now.
    void awaitRead() throws Exception {
        int goal = written.get();
        for (var group : seen.entrySet()) {
            await(group.getKey() + " has read " + goal, () -> group.getValue().size() >= goal);
        }
        records("counts", goal);
    }

    void stopReaders() throws Exception {
        reading = false;
        streams.orElseThrow().stopCleanly();
        for (var group : seen.keySet()) {
            join(group);
        }
    }

    void stopWriter() throws Exception {
        writing = false;
        join("writer");
    }

    private void join(String program) throws Exception {
        Objects.requireNonNull(running.get(program)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /// Returns the committed records of a topic.
    List<ConsumerRecord<String, String>> records(String topic) throws Exception {
        return records(topic, 0);
    }

    private List<ConsumerRecord<String, String>> records(String topic, int countMin) throws Exception {
        try (var consumer = consumer(Map.of("auto.offset.reset", "earliest"))) {
            var partitions = consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList();
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions).entrySet();
            var records = new ArrayList<ConsumerRecord<String, String>>();
            await(topic + " is read", () -> {
                consumer.poll(POLL).forEach(records::add);
                return records.size() >= countMin
                        && ends.stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
            return records;
        }
    }

    /// Asserts that each group has read each number once, and that all counts and living keys are exact.
    void assertExact() throws Exception {
        var all = IntStream.range(0, written.get()).boxed().toList();
        seen.forEach(
                (group, numbers) -> assertEquals(all, numbers.stream().sorted().toList(), group));
        assertEquals(
                all,
                records("orders").stream()
                        .map(record -> Integer.valueOf(record.key()))
                        .sorted()
                        .toList());
        var counts = new HashMap<String, Long>();
        records("counts")
                .forEach(record ->
                        assertEquals(counts.merge(record.key(), 1L, Long::sum), Long.valueOf(record.value())));
        assertEquals(
                all.stream().collect(Collectors.groupingBy(number -> "word" + number % WORDS, Collectors.counting())),
                counts);
        var living = new HashMap<String, String>();
        records("homes").forEach(record -> living.compute(record.key(), (_, _) -> record.value()));
        assertEquals(homes, living);
        System.out.println(all.size() + " records of each topic were read once; " + living.size() + " keys live");
    }

    @Override
    public void close() {
        writing = false;
        reading = false;
        streams.ifPresent(NodeProcess::kill);
        threads.shutdownNow();
    }
}
