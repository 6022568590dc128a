package io.weirlog.deploy.kafka;

import static org.junit.jupiter.api.Assertions.fail;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Reads all of a topic with Kafka's consumer, and only what is committed. For one thread.
public final class CommittedReader implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    /// A group waits for up to 45 s for a member that died while its coordinator changed.
    private static final Duration PATIENCE = Duration.ofSeconds(150);

    private final List<TopicPartition> partitions;
    private final Consumer<ConsumerRecord<String, String>> taker;
    private final KafkaConsumer<String, String> consumer;
    /// Tells where the log ends, whatever is committed.
    private final KafkaConsumer<String, String> uncommitted;

    /// @param taker gets each record, those of a partition in their order
    public CommittedReader(
            String bootstrap, String topic, int partitions, Consumer<ConsumerRecord<String, String>> taker) {
        this.partitions = IntStream.range(0, partitions)
                .mapToObj(number -> new TopicPartition(topic, number))
                .toList();
        this.taker = taker;
        this.consumer = consumer(bootstrap, "read_committed");
        this.uncommitted = consumer(bootstrap, "read_uncommitted");
        consumer.assign(this.partitions);
    }

    private static KafkaConsumer<String, String> consumer(String bootstrap, String isolation) {
        var configs = Map.<String, Object>of(
                "bootstrap.servers",
                bootstrap,
                "isolation.level",
                isolation,
                "auto.offset.reset",
                "earliest",
                "request.timeout.ms",
                5_000);
        return new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
    }

    /// Reads on until the condition holds.
    void readUntil(Supplier<String> what, BooleanSupplier condition) {
        var deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        do {
            if (System.nanoTime() - deadlineNanos > 0) {
                fail("not within " + PATIENCE.toSeconds() + " s: " + what.get());
            }
            consumer.poll(POLL).forEach(taker);
        } while (!condition.getAsBoolean());
    }

    /// Reads on to the last record of each partition. A transaction that nobody ends would hold it up.
    public void readToEnds() {
        var ends = uncommitted.endOffsets(partitions);
        readUntil(
                () -> "read only to " + positions() + " of " + ends,
                // The marker of a transaction that was still open lies beyond the end.
                () -> ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue()));
    }

    private Map<TopicPartition, Long> positions() {
        return partitions.stream().collect(Collectors.toMap(partition -> partition, consumer::position));
    }

    @Override
    public String toString() {
        return positions().toString();
    }

    @Override
    public void close() {
        consumer.close();
        uncommitted.close();
    }
}
