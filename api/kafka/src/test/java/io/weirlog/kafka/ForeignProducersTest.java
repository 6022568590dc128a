package io.weirlog.kafka;

import static io.weirlog.client.AccessOperation.WRITE;
import static io.weirlog.client.ResourceType.TOPIC;
import static io.weirlog.client.ResourceType.TRANSACTIONAL_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.weirlog.client.AccessRule;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two users write to one partition, and neither can use the other's producer id.
@Timeout(60)
class ForeignProducersTest {
    @AutoClose
    private static TestNode node;

    private static String bobsToken;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = KafkaSetup.enforcing(folder).start();
        var access = node.client().admin().access();
        access.createUser("ann", "secret".toCharArray());
        access.createUser("bob", "secret".toCharArray());
        bobsToken = access.createToken("bob", Duration.ofHours(1), "").text();
        for (var user : List.of("ann", "bob")) {
            var rules = List.of(
                    AccessRule.allow(user, WRITE, TOPIC, AccessRule.ANY),
                    AccessRule.allow(user, WRITE, TRANSACTIONAL_ID, user));
            access.alterRules(List.of(), rules, true);
        }
    }

    private static Producer<String, String> producer(String user, String key, String value) {
        Map<String, Object> configs = new HashMap<>(Logged.scram("SCRAM-SHA-256", user, "secret"));
        configs.put(key, value);
        return KafkaClients.producer(node, configs);
    }

    private static long send(Producer<String, String> producer, String topic) throws Exception {
        return producer.send(new ProducerRecord<>(topic, "a book")).get().offset();
    }

    private static RecordBatch firstBatch(String topic) throws IOException {
        try (var client = Wire.to(node)) {
            Logged.in(client, NodeSetup.ADMIN_TOKEN);
            var records = (MemoryRecords) Samples.fetched(client, topic).records();
            return records.batches().iterator().next();
        }
    }

    private static Errors asBob(ProduceRequestData request) throws IOException {
        try (var client = Wire.to(node)) {
            Logged.in(client, bobsToken);
            var answer = (ProduceResponseData)
                    client.ask(ApiKeys.PRODUCE, 12, request).data();
            return KafkaSide.of(node).handler(ApiKeys.PRODUCE).firstError(answer, (short) 12);
        }
    }

    @Test
    void nobodyFencesAnIdempotentProducer() throws Exception {
        node.create("plain", 1);
        try (var ann = producer("ann", "enable.idempotence", "true")) {
            assertEquals(0, send(ann, "plain"));
            var fencing = MemoryRecords.withIdempotentRecords(
                    Compression.NONE, firstBatch("plain").producerId(), (short) 1, 0, new SimpleRecord(new byte[1]));
            assertEquals(Errors.INVALID_RECORD, asBob(Samples.produce("plain", -1, fencing)));
            assertEquals(1, send(ann, "plain"));
        }
    }

    @Test
    void nobodyAddsToAnotherUsersTransaction() throws Exception {
        node.create("atomic", 1);
        try (var ann = producer("ann", "transactional.id", "ann");
                var bob = producer("bob", "transactional.id", "bob")) {
            bob.initTransactions();
            ann.initTransactions();
            ann.beginTransaction();
            assertEquals(0, send(ann, "atomic"));
            var first = firstBatch("atomic");
            var next = MemoryRecords.withTransactionalRecords(
                    Compression.NONE, first.producerId(), first.producerEpoch(), 1, new SimpleRecord(new byte[1]));
            assertNotEquals(
                    Errors.NONE, asBob(Samples.produce("atomic", -1, next).setTransactionalId("bob")));
            assertEquals(1, send(ann, "atomic"));
            ann.commitTransaction();
            ann.beginTransaction();
            assertEquals(3, send(ann, "atomic"));
            ann.commitTransaction();
        }
    }
}
