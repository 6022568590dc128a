package io.weirlog.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kafka's own transactional producer, and consumers of committed records.
@Timeout(120)
class TransactionTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

    private Producer<String, String> producer(String transactionalId) {
        var producer = KafkaClients.producer(node, Map.of("transactional.id", transactionalId));
        producer.initTransactions();
        return producer;
    }

    private Consumer<String, String> reader(String topic) {
        var consumer = KafkaClients.consumer(node, Map.of("isolation.level", "read_committed"));
        consumer.assign(List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)));
        return consumer;
    }

    /// To both partitions, so that each has to be told of the end.
    private static void write(Producer<String, String> producer, String topic, String value) {
        for (var partition = 0; partition < 2; partition++) {
            var _ = producer.send(new ProducerRecord<>(topic, partition, null, value));
        }
        producer.flush();
    }

    private static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(ConsumerRecord::value).sorted().toList();
    }

    @Test
    void readersSeeWhatIsCommittedAndNothingElse() {
        var topic = SHARED.name("outcomes");
        node.create(topic, 2);
        try (var producer = producer(topic);
                var reader = reader(topic)) {
            for (var round = 0; round < 5; round++) {
                producer.beginTransaction();
                write(producer, topic, "aborted " + round);
                producer.abortTransaction();
                producer.beginTransaction();
                write(producer, topic, "committed " + round);
                var partition = new TopicPartition(topic, 0);
                var stable = reader.endOffsets(List.of(partition)).get(partition);
                producer.commitTransaction();
                assertEquals(List.of("committed " + round, "committed " + round), values(KafkaClients.poll(reader, 2)));
                // While the second was open: two records and their markers for each round before, and the aborted.
                assertEquals(4 * round + 2, stable);
            }
        }
    }

    @Test
    void offsetsAreCommittedWithTheRecords() {
        var topic = SHARED.name("counted");
        node.create(topic, 2);
        var read = new TopicPartition(topic, 0);
        try (var producer = producer(SHARED.name("counters"));
                var consumer = KafkaClients.consumer(node, Map.of("group.id", SHARED.name("counters")))) {
            producer.beginTransaction();
            write(producer, topic, "first");
            producer.sendOffsetsToTransaction(Map.of(read, new OffsetAndMetadata(3)), consumer.groupMetadata());
            producer.commitTransaction();
            assertEquals(Map.of(read, new OffsetAndMetadata(3)), consumer.committed(Set.of(read)));

            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(read, new OffsetAndMetadata(4)), consumer.groupMetadata());
            // The transaction may yet change this offset, and nobody else's.
            var nowhere = new TopicPartition(SHARED.name("nowhere"), 0);
            assertNull(consumer.committed(Set.of(nowhere)).get(nowhere));
            assertThrows(TimeoutException.class, () -> consumer.committed(Set.of(read), Duration.ofMillis(500)));
            producer.abortTransaction();
            assertEquals(Map.of(read, new OffsetAndMetadata(3)), consumer.committed(Set.of(read)));
        }
    }

    @Test
    void aSecondInstanceEndsTheFirst() {
        var topic = SHARED.name("fenced");
        node.create(topic, 2);
        try (var first = producer(SHARED.name("instance"));
                var reader = reader(topic)) {
            first.beginTransaction();
            write(first, topic, "of the first");
            try (var second = producer(SHARED.name("instance"))) {
                second.beginTransaction();
                write(second, topic, "of the second");
                second.commitTransaction();
            }
            assertThrows(ProducerFencedException.class, first::commitTransaction);
            assertEquals(List.of("of the second", "of the second"), values(KafkaClients.poll(reader, 2)));
        }
    }
}
