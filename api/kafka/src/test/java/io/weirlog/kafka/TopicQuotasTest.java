package io.weirlog.kafka;

import static io.weirlog.server.fixture.SomeRequests.appendOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.client.CapacityKey;
import io.weirlog.client.CapacityQuota;
import io.weirlog.client.CapacitySubject;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.TopicListing;
import io.weirlog.client.WeirlogException;
import io.weirlog.fixture.Await;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.AppendResult;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.Problem;
import io.weirlog.v1.ProducerSequence;
import io.weirlog.v1.WriteRequest;
import io.weirlog.wire.Problems;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Quotas on the partitions and stored bytes of topics, at three nodes and over both protocols.
@Tag("slow")
@Timeout(120)
class TopicQuotasTest {
    private static final int BROKERS = 3;
    private static final String VALUE = "v".repeat(100_000);

    @AutoClose
    private static TestCluster cluster;

    private static TestNode node;
    private static io.weirlog.client.Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = KafkaSetup.cluster(folder, BROKERS)
                .with(NodeKeys.AUTO_CREATE_TOPICS_ENABLE, "true")
                .startAll();
        node = cluster.node(1);
        admin = node.client().admin();
    }

    private static void limit(String prefix, CapacityKey key, long max) {
        admin.access()
                .alterCapacityQuota(new CapacitySubject.Topics(prefix), Map.of(key, max), Set.of(), Optional.of("ann"));
    }

    private static long used(String prefix, CapacityKey key) {
        return admin.access().listCapacityQuotas().stream()
                .filter(quota -> quota.subject().equals(new CapacitySubject.Topics(prefix)))
                .mapToLong(quota -> quota.used().getOrDefault(key, -1L))
                .sum();
    }

    private static NewTopic topic(String name, int partitions) {
        return new NewTopic(name, partitions, BROKERS, Map.of());
    }

    /// Goes through the first node, which forwards it if another one leads.
    private static AppendResult append(String topic, int partition) {
        return node.append(topic, partition, VALUE).getFirst();
    }

    /// Returns the default instance if the request is appended.
    private static Problem refusal(AppendRequest.Builder request) {
        try {
            var _ = node.producer().append(request.build());
            return Problem.getDefaultInstance();
        } catch (StatusRuntimeException e) {
            return Problems.fromThrowable(e);
        }
    }

    /// Changes nothing: no log ends at this offset.
    private static void awaitEachLeader(String topic, ErrorReason answer) {
        for (int partition = 0; partition < BROKERS; partition++) {
            var probe = request(topic, partition).setExpectedBaseOffset(1_000_000);
            Await.await(
                    "partition " + partition + " does not answer " + answer,
                    () -> refusal(probe).getReason() == answer);
        }
    }

    private static AppendRequest.Builder request(String topic, int partition) {
        return appendOf(topic, partition, TestNode.records(VALUE));
    }

    @Test
    void partitionsHoldOverBothProtocols() throws Exception {
        limit("few-", CapacityKey.PARTITIONS, 3);
        admin.createTopic(topic("few-a", 3));
        for (var request : List.<Executable>of(
                () -> admin.createTopic(topic("few-b", 1)),
                () -> admin.validateTopic(topic("few-b", 1)),
                () -> admin.createPartitions("few-a", 4))) {
            var refused = assertThrows(WeirlogException.class, request);
            assertEquals(ErrorReason.ERROR_REASON_QUOTA_FULL, refused.reason());
            assertEquals("partitions", refused.metadata().get("quota"));
        }
        try (var kafka = Admins.of(cluster.node(2))) {
            var more = List.of(new org.apache.kafka.clients.admin.NewTopic("few-b", 1, (short) 1));
            for (var request : List.of(
                    kafka.createTopics(more).all(),
                    kafka.createTopics(more, new CreateTopicsOptions().validateOnly(true))
                            .all(),
                    kafka.createPartitions(Map.of("few-a", NewPartitions.increaseTo(4)))
                            .all())) {
                var message = Admins.refused(PolicyViolationException.class, request);
                assertTrue(message.contains("the topics few-* have 3 of the 3 partitions"), message);
            }
        }
        try (var client = Wire.to(node)) {
            var topics = Stream.of("few-auto", "free-auto")
                    .map(name -> new MetadataRequestTopic().setName(name))
                    .toList();
            client.ask(
                    ApiKeys.METADATA,
                    12,
                    new MetadataRequestData().setTopics(topics).setAllowAutoTopicCreation(true));
        }
        assertEquals(
                List.of("few-a", "free-auto"),
                admin.listTopics().stream()
                        .map(TopicListing::name)
                        .filter(name -> name.startsWith("f"))
                        .toList());
        assertEquals(3, used("few-", CapacityKey.PARTITIONS));
        assertTrue(
                admin.health()
                        .notices()
                        .contains(
                                "the topics few-* of user ann have 3 partitions, and their quota is 3: no more can be created"));
    }

    @Test
    void storedBytesHoldOverBothProtocolsUntilThereIsRoom() throws Exception {
        admin.createTopic(topic("shop-a", BROKERS));
        admin.createTopic(topic("bank", 1));
        // Each leader will have less than half of it.
        limit("shop-", CapacityKey.STORED_BYTES, 800_000);
        var numbered = request("shop-a", 1)
                .setProducer(ProducerSequence.newBuilder().setClientId("once"))
                .build();
        try (var open = KafkaClients.producer(node, Map.of("transactional.id", "open"));
                var streaming = node.client().producer();
                var plain = KafkaClients.producer(node, Map.of())) {
            open.initTransactions();
            open.beginTransaction();
            open.send(new ProducerRecord<>("shop-a", 0, null, VALUE)).get();
            assertTrue(node.producer().append(numbered).getResults(0).hasAppended());
            assertTrue(append("shop-a", 2).hasAppended());
            awaitEachLeader("shop-a", ErrorReason.ERROR_REASON_QUOTA_FULL);
            long used = used("shop-", CapacityKey.STORED_BYTES);
            assertTrue(used > 900_000 && used < 902_000, () -> used + " bytes");

            for (int partition = 0; partition < BROKERS; partition++) {
                var metadata = refusal(request("shop-a", partition)).getMetadataMap();
                assertEquals("NOT_APPENDED", metadata.get(Problems.OUTCOME_KEY));
                assertEquals("stored_bytes", metadata.get("quota"));
                var sent = plain.send(new ProducerRecord<>("shop-a", partition, null, VALUE));
                var refused = assertInstanceOf(
                        PolicyViolationException.class,
                        assertThrows(ExecutionException.class, sent::get).getCause());
                assertTrue(
                        String.valueOf(refused.getMessage()).contains("their quota is 800000 bytes"),
                        refused::getMessage);
            }
            var waiting = streaming.send("shop-a", "key", "small");
            var write = WriteRequest.newBuilder().setRequestId(ByteString.copyFromUtf8("order-0000000001"));
            write.addRecordsBuilder()
                    .setTopic("shop-a")
                    .addAllRecords(TestNode.records(VALUE).getRecordsList());
            var atomic = assertThrows(
                    StatusRuntimeException.class, () -> node.transactions().write(write.build()));
            assertEquals(
                    ErrorReason.ERROR_REASON_QUOTA_FULL,
                    Problems.fromThrowable(atomic).getReason());
            assertTrue(append("bank", 0).hasAppended());
            assertTrue(
                    node.producer().append(numbered).getResults(0).getAppended().getRepeated());
            open.commitTransaction();
            try (var reader = KafkaClients.consumer(node, Map.of("isolation.level", "read_committed"))) {
                reader.assign(List.of(new TopicPartition("shop-a", 0)));
                assertEquals(VALUE, KafkaClients.poll(reader, 1).getFirst().value());
            }
            assertEquals(
                    "QUOTA_FULL",
                    admin.explain().topic("shop-a").findings().getFirst().kind());
            assertTrue(admin.explain().cluster().findings().stream()
                    .anyMatch(one -> one.kind().equals("QUOTA_FULL")));
            assertTrue(admin.explain().topic("bank").findings().stream()
                    .noneMatch(one -> one.kind().equals("QUOTA_FULL")));
            assertTrue(admin.health().notices().stream()
                    .anyMatch(one -> one.startsWith("the topics shop-* of user ann store")));

            assertFalse(waiting.isDone());
            admin.deleteRecords(Map.of(new PartitionRef("shop-a", 1), 1L, new PartitionRef("shop-a", 2), 1L));
            awaitEachLeader("shop-a", ErrorReason.ERROR_REASON_UNEXPECTED_OFFSET);
            waiting.get();
            for (int partition = 0; partition < BROKERS; partition++) {
                plain.send(new ProducerRecord<>("shop-a", partition, null, "small"))
                        .get();
            }
        }
    }

    @Test
    void storedBytesHoldWhileABrokerIsAway() {
        admin.createTopic(topic("away-a", BROKERS));
        for (int partition = 0; partition < BROKERS; partition++) {
            assertTrue(append("away-a", partition).hasAppended());
        }
        limit("away-", CapacityKey.STORED_BYTES, 800_000);
        awaitEachLeader("away-a", ErrorReason.ERROR_REASON_QUOTA_FULL);
        long before = used("away-", CapacityKey.STORED_BYTES);
        cluster.stop(3);
        try {
            Await.await("the use differs", () -> used("away-", CapacityKey.STORED_BYTES) == before);
            awaitEachLeader("away-a", ErrorReason.ERROR_REASON_QUOTA_FULL);
            limit("away-", CapacityKey.STORED_BYTES, 10_000_000);
            Await.await(
                    "a raised quota still refuses",
                    () -> refusal(request("away-a", 0)).getMessage().isEmpty());
        } finally {
            cluster.start(3);
        }
    }

    @Test
    void kafkasToolsAndOlderClientsNeitherMeetNorEraseThem() throws Exception {
        var carol = new CapacitySubject.User("carol");
        admin.access().alterCapacityQuota(carol, Map.of(CapacityKey.CONNECTIONS, 5L), Set.of(), Optional.empty());
        limit("kept-", CapacityKey.PARTITIONS, 5);
        var entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "carol"));
        try (var kafka = Admins.of(node)) {
            var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1e6);
            kafka.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(rate))))
                    .all()
                    .get();
            assertEquals(
                    Map.of(entity, Map.of("producer_byte_rate", 1e6)),
                    kafka.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get());
        }
        var listed = admin.access().listQuotas();
        assertEquals(1, listed.size());
        admin.access().alterQuota(listed.getFirst().subject(), Map.of(), EnumSet.allOf(QuotaKey.class));
        var subjects = admin.access().listCapacityQuotas().stream()
                .map(CapacityQuota::subject)
                .toList();
        assertTrue(subjects.containsAll(List.of(carol, new CapacitySubject.Topics("kept-"))), subjects::toString);
    }
}
