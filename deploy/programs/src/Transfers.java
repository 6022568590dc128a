import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A program over Kafka's Java clients, of any version from 3.9 on: a member of a group that takes numbers from one
/// topic and writes each to another, in transactions that have the group's offsets in them (KIP-447). It runs until it
/// is killed. Arguments: `bootstrap.servers`, the topic with the numbers, the one for the results, the `group.id`, and
/// a `transactional.id`.
public final class Transfers {
    private static final int PARTITIONS = 6;

    private final String[] args;

    private Transfers(String[] args) {
        this.args = args;
    }

    public static void main(String[] args) {
        System.out.println("clients " + ClientVersion.get());
        var transfers = new Transfers(args);
        while (true) {
            try {
                transfers.run();
            } catch (KafkaException | IllegalStateException e) {
                // Another instance has fenced this one, its transaction was over its time, or it cannot tell whether
                // its commit came through. Its next instance finds out.
                System.out.println("begins anew: " + e);
            }
        }
    }

    private void run() {
        try (var consumer = new KafkaConsumer<>(consumer(), new StringDeserializer(), new StringDeserializer());
                var producer = new KafkaProducer<>(producer(), new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            consumer.subscribe(List.of(args[1]));
            while (true) {
                transfer(consumer, producer);
            }
        }
    }

    private Map<String, Object> consumer() {
        return Map.of(
                "bootstrap.servers",
                args[0],
                "group.id",
                args[3],
                "isolation.level",
                "read_committed",
                "enable.auto.commit",
                false,
                "auto.offset.reset",
                "earliest",
                "session.timeout.ms",
                6_000,
                "heartbeat.interval.ms",
                1_000,
                "request.timeout.ms",
                5_000,
                "default.api.timeout.ms",
                20_000);
    }

    private Map<String, Object> producer() {
        return Map.of(
                "bootstrap.servers", args[0],
                "transactional.id", args[4],
                "transaction.timeout.ms", 8_000,
                "max.block.ms", 20_000,
                "request.timeout.ms", 5_000,
                "delivery.timeout.ms", 10_000);
    }

    private void transfer(KafkaConsumer<String, String> consumer, KafkaProducer<String, String> producer) {
        var records = consumer.poll(Duration.ofMillis(100));
        if (records.isEmpty()) {
            return;
        }
        var next = new HashMap<TopicPartition, OffsetAndMetadata>();
        producer.beginTransaction();
        try {
            for (var record : records) {
                // Those of one partition go to all.
                var partition = (int) (Long.parseLong(record.value()) / PARTITIONS % PARTITIONS);
                producer.send(new ProducerRecord<>(args[2], partition, null, record.value()));
                next.put(
                        new TopicPartition(record.topic(), record.partition()),
                        new OffsetAndMetadata(record.offset() + 1));
            }
            producer.sendOffsetsToTransaction(next, consumer.groupMetadata());
            producer.commitTransaction();
        } catch (KafkaException e) {
            System.out.println("aborts: " + e);
            // Fails where the producer cannot go on.
            producer.abortTransaction();
            rewind(consumer);
        }
    }

    /// What was aborted is read again.
    private static void rewind(KafkaConsumer<String, String> consumer) {
        var committed = consumer.committed(consumer.assignment());
        for (var partition : consumer.assignment()) {
            var offset = committed.get(partition);
            if (offset == null) {
                consumer.seekToBeginning(List.of(partition));
            } else {
                consumer.seek(partition, offset);
            }
        }
    }
}
