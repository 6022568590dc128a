package io.weirlog.bench.failover;

import io.weirlog.bench.cluster.ClusterFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/// The [Program] of Kafka's Java client. A further first argument is its `request.timeout.ms`.
final class KafkaClients extends Clients {
    private static final Duration POLL = Duration.ofMillis(100);

    private final Map<String, Object> common;
    private final String topic;
    private final KafkaProducer<String, String> producer;
    private @Nullable KafkaProducer<String, String> transactions;

    private KafkaClients(String requestTimeoutMillis, String addresses, String topic, ClusterFolder folder)
            throws IOException {
        this.common = folder.kafkaClient(addresses);
        common.put("request.timeout.ms", requestTimeoutMillis);
        this.topic = topic;
        this.producer = producer(Map.of());
        // The time until a member's first record does not include loading the library.
        try (var consumer = reader()) {
            consumer.poll(Duration.ofSeconds(1));
        }
    }

    public static void main(String[] arguments) throws IOException {
        new KafkaClients(arguments[0], arguments[1], arguments[2], new ClusterFolder(Path.of(arguments[4])))
                .run(arguments[3]);
    }

    private Map<String, Object> config(Map<String, Object> more) {
        var config = new HashMap<>(common);
        config.putAll(more);
        return config;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        return new KafkaProducer<>(config(more), new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        var config = config(more);
        config.put("auto.offset.reset", "earliest");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    @Override
    void send(String key, String value) {
        var _ = producer.send(new ProducerRecord<>(topic, key, value), (_, problem) -> {
            if (problem == null) {
                succeeded(Waits.WRITER, key, value);
            } else {
                failed(problem);
            }
        });
    }

    @Override
    void transact(String sent) {
        var open = transactions == null ? producer(Map.of("transactional.id", topic)) : transactions;
        try {
            if (transactions == null) {
                open.initTransactions();
            }
            open.beginTransaction();
            for (var key : KEYS) {
                var _ = open.send(new ProducerRecord<>(topic + TRANSACTIONS_SUFFIX, key, sent));
            }
            open.commitTransaction();
            transactions = open;
        } catch (RuntimeException e) {
            transactions = null;
            open.close(Duration.ZERO);
            throw e;
        }
    }

    @Override
    List<Runnable> readers() {
        return List.of(
                () -> {
                    var consumer = reader();
                    repeat(() -> received("reader", consumer.poll(POLL)));
                },
                () -> {
                    var worker = new KafkaShareConsumer<>(
                            config(Map.of("group.id", topic)), new StringDeserializer(), new StringDeserializer());
                    worker.subscribe(List.of(topic));
                    repeat(() -> received("worker", worker.poll(POLL)));
                });
    }

    private KafkaConsumer<String, String> reader() {
        var consumer = consumer(Map.of());
        consumer.assign(IntStream.range(0, KEYS.size())
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList());
        return consumer;
    }

    @Override
    List<Runnable> members() {
        return List.of(() -> member("classic", "classic"), () -> member("group", "consumer"));
    }

    private void member(String kind, String protocol) {
        try (var member = consumer(Map.of("group.id", topic + "-" + kind, "group.protocol", protocol))) {
            member.subscribe(List.of(topic));
            repeat(() -> received(kind, member.poll(POLL)));
        }
    }

    private static void received(String kind, ConsumerRecords<String, String> records) {
        records.forEach(record -> succeeded(kind, record.key(), record.value()));
    }
}
