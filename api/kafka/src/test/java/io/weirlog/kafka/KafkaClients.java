package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;

import io.weirlog.server.fixture.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Kafka's own producer and consumer, of text.
public final class KafkaClients {
    private static final Duration POLL = Duration.ofMillis(200);

    private KafkaClients() {}

    public static Producer<String, String> producer(TestNode node, Map<String, Object> configs) {
        var all = new HashMap<String, Object>(configs);
        all.put("bootstrap.servers", KafkaSide.of(node).address());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    /// Returns a producer whose transactions are initialized.
    static Producer<String, String> transactional(TestNode node, String transactionalId) {
        var producer = producer(node, Map.of("transactional.id", transactionalId));
        producer.initTransactions();
        return producer;
    }

    /// Writes numbers to the first partitions in turn, and returns them as they are read.
    static List<String> write(TestNode node, String topic, int partitions, int from, int to) {
        var values = IntStream.range(from, to).mapToObj(Integer::toString).toList();
        try (var producer = producer(node, Map.of())) {
            for (var number = from; number < to; number++) {
                var _ = producer.send(new ProducerRecord<>(topic, number % partitions, null, Integer.toString(number)));
            }
        }
        return values;
    }

    static Consumer<String, String> consumer(TestNode node, Map<String, Object> configs) {
        // A consumer waits for its fetch in flight before it closes, or fetches from a new partition.
        var all = new HashMap<String, Object>(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 100));
        all.putAll(configs);
        all.put("bootstrap.servers", KafkaSide.of(node).address());
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    /// The first records of a partition.
    public static List<ConsumerRecord<String, String>> read(TestNode node, String topic, int count) {
        try (var consumer = consumer(node, Map.of())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            return poll(consumer, count);
        }
    }

    static List<ConsumerRecord<String, String>> poll(Consumer<String, String> consumer, int count) {
        var found = new ArrayList<ConsumerRecord<String, String>>();
        await(() -> count + " records, but only these came: " + found, () -> {
            consumer.poll(POLL).forEach(found::add);
            return found.size() >= count;
        });
        return found;
    }
}
