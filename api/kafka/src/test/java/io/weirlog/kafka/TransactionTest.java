package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.ListTransactionsResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kafka's own transactional producer, and consumers of committed records.
@Timeout(120)
class TransactionTest {
    @RegisterExtension
    static final Shared<TestNode> SHARED = KafkaSetup.sharedNode();

    private final TestNode node = SHARED.get();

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
        try (var producer = KafkaClients.transactional(node, topic);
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
        try (var producer = KafkaClients.transactional(node, SHARED.name("counters"));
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
    void offsetsAreCommittedByTopicId() throws IOException {
        var name = SHARED.name("by-id");
        node.create(name, 1);
        try (var client = Wire.to(node);
                var member = KafkaClients.consumer(node, Map.of("group.id", name, "group.protocol", "consumer"))) {
            node.append(name, 0, "a");
            member.subscribe(List.of(name));
            KafkaClients.poll(member, 1);
            var producer = TransactionSamples.begin(client, name);
            int epoch = member.groupMetadata().generationId();
            var commit = ((TxnOffsetCommitRequestData) Samples.request(ApiKeys.TXN_OFFSET_COMMIT, 6))
                    .setTransactionalId(name)
                    .setProducerId(producer.producerId())
                    .setProducerEpoch(producer.producerEpoch())
                    .setGroupId(name)
                    .setMemberId(member.groupMetadata().memberId())
                    .setGenerationIdOrMemberEpoch(epoch);
            commit.topics().getFirst().setName(name);
            assertCommit(Errors.UNKNOWN_TOPIC_ID, client, 6, TopicIds.with(Uuid.randomUuid(), commit));
            assertCommit(Errors.NONE, client, 6, TopicIds.with(KafkaSide.topicId(node, name), commit));
            commit.setGenerationIdOrMemberEpoch(epoch + 100);
            assertCommit(Errors.STALE_MEMBER_EPOCH, client, 6, commit);
            assertCommit(Errors.ILLEGAL_GENERATION, client, 5, commit);
        }
    }

    private static void assertCommit(Errors expected, Wire client, int version, TxnOffsetCommitRequestData commit)
            throws IOException {
        assertEquals(
                Set.of(expected),
                client.ask(ApiKeys.TXN_OFFSET_COMMIT, version, commit)
                        .errorCounts()
                        .keySet());
    }

    @Test
    void aSecondInstanceEndsTheFirst() {
        var topic = SHARED.name("fenced");
        node.create(topic, 2);
        try (var first = KafkaClients.transactional(node, SHARED.name("instance"));
                var reader = reader(topic)) {
            first.beginTransaction();
            write(first, topic, "of the first");
            try (var second = KafkaClients.transactional(node, SHARED.name("instance"))) {
                second.beginTransaction();
                write(second, topic, "of the second");
                second.commitTransaction();
            }
            assertThrows(ProducerFencedException.class, first::commitTransaction);
            assertEquals(List.of("of the second", "of the second"), values(KafkaClients.poll(reader, 2)));
        }
    }

    /// Flink resumes a transaction in a producer that may speak another version than the one that committed.
    @Test
    void aCommitCanBeRepeatedInAnOlderVersion() throws IOException {
        var id = SHARED.name("resumed");
        try (var client = Wire.to(node)) {
            var producer = TransactionSamples.begin(client, id);
            var commit = TransactionSamples.ending(id, producer, true);
            for (var version = 5; version >= 0; version--) {
                assertEquals(Errors.NONE, ((EndTxnResponse) client.ask(ApiKeys.END_TXN, version, commit)).error());
            }
        }
    }

    @Test
    void transactionsAreListedByPattern() throws IOException {
        var prefix = SHARED.name("listed");
        try (var client = Wire.to(node)) {
            for (var id : List.of("-1", "-2", "-1x")) {
                var _ = TransactionSamples.begin(client, prefix + id);
            }
            await(() -> listed(client, "").errorCode() == Errors.NONE.code());
            assertTrue(listed(client, "").transactionStates().size() >= 3);
            assertEquals(
                    List.of(prefix + "-1", prefix + "-2"),
                    listed(client, prefix + "-\\d").transactionStates().stream()
                            .map(one -> one.transactionalId())
                            .sorted()
                            .toList());
            for (var wrong : List.of("(", "((a{1000}){1000}){1000}")) {
                assertEquals(
                        Errors.INVALID_REGULAR_EXPRESSION.code(),
                        listed(client, wrong).errorCode());
            }
        }
    }

    private static ListTransactionsResponseData listed(Wire client, String pattern) {
        var request = new ListTransactionsRequestData().setTransactionalIdPattern(pattern);
        try {
            return ((ListTransactionsResponse) client.ask(ApiKeys.LIST_TRANSACTIONS, 2, request)).data();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
