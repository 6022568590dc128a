package io.weirlog.bench.load;

import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.GroupOptions;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// Consumers that read a topic from its start as fast as they can, each with its own thread and connections.
final class Readers implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(500);

    private final Side side;
    private final String topic;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());
    private final LongAdder records = new LongAdder();
    private final Map<Thread, Integer> assigned = new ConcurrentHashMap<>();
    private volatile @Nullable RuntimeException failure;

    Readers(Side side, String topic) {
        this.side = side;
        this.topic = topic;
    }

    void addReader(int partition) {
        if (side.usesGrpc()) {
            addOwn(client -> client.consumer(
                    ConsumerOptions.builder().partition(topic, partition).build()));
        } else {
            addKafka(Map.of(), consumer -> consumer.assign(List.of(new TopicPartition(topic, partition))));
        }
    }

    /// Adds a member of the group that has the topic's name.
    ///
    /// @param rack empty for none
    void addMember(String rack) {
        if (side.usesGrpc()) {
            addOwn(client -> client.groupConsumer(GroupOptions.builder(topic)
                    .topic(topic)
                    .start(StartAt.earliest())
                    .rack(rack)
                    .build()));
        } else {
            addKafka(Map.of("group.id", topic, "client.rack", rack), consumer -> consumer.subscribe(List.of(topic)));
        }
    }

    private void addOwn(Function<WeirlogClient, io.weirlog.client.Consumer> open) {
        start(() -> {
            try (var client = WeirlogClient.connect(side.nodes().addresses().split(","));
                    var consumer = open.apply(client)) {
                read(() -> consumer.poll(POLL).size(), consumer::assignment);
            }
        });
    }

    private void addKafka(Map<String, Object> settings, Consumer<KafkaConsumer<?, ?>> subscribe) {
        var config = side.kafkaConfig();
        config.put("auto.offset.reset", "earliest");
        config.putAll(settings);
        start(() -> {
            try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                subscribe.accept(consumer);
                read(() -> consumer.poll(POLL).count(), consumer::assignment);
            }
        });
    }

    private void start(Runnable reader) {
        threads.execute(() -> {
            try {
                reader.run();
            } catch (RuntimeException e) {
                failure = e;
            }
        });
    }

    private void read(IntSupplier poll, Supplier<Set<?>> assignment) {
        while (!threads.isShutdown()) {
            records.add(poll.getAsInt());
            assigned.put(Thread.currentThread(), assignment.get().size());
        }
    }

    long records() {
        requireSuccess();
        return records.sum();
    }

    /// Returns how many readers have exactly one partition.
    int withOnePartition() {
        requireSuccess();
        return Collections.frequency(assigned.values(), 1);
    }

    private void requireSuccess() {
        if (failure != null) {
            throw new IllegalStateException("a reader of " + topic + " failed", failure);
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
