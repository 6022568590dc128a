package io.weirlog.kafka;

import static io.weirlog.client.AccessOperation.ALL;
import static io.weirlog.client.AccessOperation.WRITE;
import static io.weirlog.client.ResourceType.GROUP;
import static io.weirlog.client.ResourceType.TOPIC;
import static io.weirlog.client.ResourceType.TRANSACTIONAL_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessRule;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A user with a few rules, at a node that creates topics on demand.
@Timeout(60)
class RestrictedClientsTest {
    @AutoClose
    private static TestNode node;

    private static String token;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder)
                .with(NodeKeys.AUTO_CREATE_TOPICS_ENABLE, "true")
                .start();
        node.create("foreign", 1);
        node.create("results", 1);
        var access = node.client().admin().access();
        access.createUser("ann", "secret".toCharArray());
        token = access.createToken("ann", Duration.ofHours(1), "").text();
        var rules = List.of(
                AccessRule.allow("ann", ALL, TOPIC, "own"),
                AccessRule.allow("ann", WRITE, TOPIC, "writable"),
                AccessRule.allow("ann", ALL, TOPIC, "results"),
                AccessRule.allow("ann", ALL, GROUP, "app"),
                AccessRule.allow("ann", WRITE, TRANSACTIONAL_ID, "app"));
        access.alterRules(List.of(), rules, true);
    }

    private static MetadataResponseTopic lookUp(MetadataRequestTopic topic) throws IOException {
        try (var client = Wire.to(node)) {
            Logged.in(client, token);
            var request = new MetadataRequestData().setTopics(List.of(topic)).setAllowAutoTopicCreation(true);
            var answer = (MetadataResponseData)
                    client.ask(ApiKeys.METADATA, 12, request).data();
            return answer.topics().iterator().next();
        }
    }

    @Test
    void aLookupCreatesOnlyTopicsThatTheUserMayCreate() throws IOException {
        for (var refused : List.of("foreign", "missing", "writable")) {
            var told = lookUp(new MetadataRequestTopic().setName(refused));
            assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), told.errorCode(), refused);
        }
        lookUp(new MetadataRequestTopic().setName("own"));
        assertEquals(
                List.of("foreign", "own", "results"),
                node.client().admin().listTopics().stream()
                        .map(topic -> topic.name())
                        .filter(name -> !name.startsWith("__"))
                        .sorted()
                        .toList());
    }

    @Test
    void anIdRevealsNoName() throws IOException {
        var told = lookUp(new MetadataRequestTopic().setName(null).setTopicId(KafkaSide.topicId(node, "foreign")));
        assertEquals(Errors.TOPIC_AUTHORIZATION_FAILED.code(), told.errorCode());
        assertNull(told.name());
        assertEquals(List.of(), told.partitions());
    }

    @Test
    void aTransactionWithOffsetsOfAForeignTopicLeavesNothing() throws Exception {
        var login = Logged.scram("SCRAM-SHA-256", "ann", "secret");
        var writing = new HashMap<>(login);
        writing.put("transactional.id", "app");
        var reading = new HashMap<>(login);
        reading.putAll(Map.of("group.id", "app", "isolation.level", "read_committed", "enable.auto.commit", "false"));
        var results = new TopicPartition("results", 0);
        try (var producer = KafkaClients.producer(node, writing);
                var next = KafkaClients.producer(node, writing);
                var consumer = KafkaClients.consumer(node, reading)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("results", "aborted")).get();
            var foreign = new TopicPartition("foreign", 0);
            var offsets = Map.of(results, new OffsetAndMetadata(1), foreign, new OffsetAndMetadata(0));
            var refused = assertThrows(
                    KafkaException.class, () -> producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata()));
            assertTrue(refused.toString().contains("Topic authorization failed"), refused::toString);

            // Kafka's producer treats this error as fatal. Its successor aborts the transaction.
            next.initTransactions();
            next.beginTransaction();
            next.send(new ProducerRecord<>("results", "committed")).get();
            next.commitTransaction();
            consumer.assign(List.of(results));
            assertEquals("committed", KafkaClients.poll(consumer, 1).getFirst().value());
            assertNull(consumer.committed(consumer.assignment()).get(results));
        }
    }
}
