package io.weirlog.deploy.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.client.GroupOptions;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.LoadThreads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A program that writes numbers to a topic and reads the whole topic in a group, over gRPC or Kafka's protocol. Any
/// exception of its clients fails the test. It can be stopped and started with other settings, and goes on counting.
final class EchoLoad implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(30);

    private final String topic;
    private final int partitions;
    private final Duration pollTime;
    private final AtomicInteger acknowledged = new AtomicInteger();
    /// The partition and offset of each number that the present reader has seen.
    private final Map<Integer, String> read = new ConcurrentHashMap<>();

    private LoadThreads threads = new LoadThreads();
    private volatile boolean closed;

    @FunctionalInterface
    private interface Sender {
        Future<?> send(int partition, String value);
    }

    EchoLoad(String topic, int partitions) {
        this(topic, partitions, POLL);
    }

    /// @param pollTime sets the pace: one record is written for each poll that finds nothing
    EchoLoad(String topic, int partitions, Duration pollTime) {
        this.pollTime = pollTime;
        this.topic = topic;
        this.partitions = partitions;
    }

    /// @param group a new one, so that it reads from the beginning
    void startGrpc(WeirlogClient.Builder builder, String group) {
        var options = GroupOptions.builder(group).topic(topic).start(StartAt.earliest());
        start(() -> {
            try (var client = builder.build();
                    var producer = client.producer();
                    var consumer = client.groupConsumer(options.build())) {
                exchange(
                        (partition, value) ->
                                producer.send(ProducerRecord.of(topic, value).toPartition(partition)),
                        () -> consumer.poll(pollTime)
                                .forEach(one -> seen(one.valueText().orElseThrow(), one.partition(), one.offset())));
            }
        });
    }

    /// @param group a new one, so that it reads from the beginning
    void startKafka(Map<String, Object> connection, String group) {
        var reading = new HashMap<>(connection);
        reading.putAll(Map.of("group.id", group, "auto.offset.reset", "earliest"));
        start(() -> {
            try (var producer = new KafkaProducer<>(connection, new StringSerializer(), new StringSerializer());
                    var consumer = new KafkaConsumer<>(reading, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(topic));
                exchange(
                        (partition, value) -> producer.send(
                                new org.apache.kafka.clients.producer.ProducerRecord<>(topic, partition, null, value)),
                        () -> consumer.poll(pollTime).forEach(one -> seen(one.value(), one.partition(), one.offset())));
            }
        });
    }

    private void start(LoadThreads.Work program) {
        read.clear();
        threads = new LoadThreads();
        threads.start("load-" + topic, program);
    }

    private void exchange(Sender sender, Runnable poll) throws Exception {
        while (!closed && (threads.goesOn() || read.size() < acknowledged.get())) {
            if (threads.goesOn()) {
                int number = acknowledged.get();
                sender.send(number % partitions, Integer.toString(number)).get();
                acknowledged.incrementAndGet();
            }
            poll.run();
            // A poll returns at once while there are records, and the nodes need the processors to restart.
            poll.run();
        }
    }

    private void seen(String value, int partition, long offset) {
        var place = partition + "@" + offset;
        assertEquals(place, read.computeIfAbsent(Integer.valueOf(value), _ -> place), "the place of " + value);
    }

    int acknowledged() {
        return acknowledged.get();
    }

    /// Waits until a new record was written to every partition and read again.
    void awaitProgress() {
        int goal = acknowledged.get() + partitions + 1;
        threads.await("records of " + topic + " are written and read", () -> read.size() >= goal);
    }

    /// Stops the program, and checks that it has read each acknowledged record, and that none is stored twice.
    void finish() {
        threads.finish();
        Set<Integer> all = IntStream.range(0, acknowledged.get()).boxed().collect(Collectors.toSet());
        assertEquals(all, read.keySet());
        System.out.println(all.size() + " records of " + topic + " were acknowledged and read");
    }

    @Override
    public void close() {
        closed = true;
    }
}
