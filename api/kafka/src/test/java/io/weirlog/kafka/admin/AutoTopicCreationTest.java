package io.weirlog.kafka.admin;

import static io.weirlog.kafka.Admins.known;
import static io.weirlog.kafka.Admins.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.Admins;
import io.weirlog.kafka.KafkaClients;
import io.weirlog.kafka.KafkaSetup;
import io.weirlog.kafka.Wire;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Topics that make themselves, where the node is told to let them.
class AutoTopicCreationTest {
    private static final int CLIENTS = 40;

    @AutoClose
    private static TestCluster cluster;

    private static TestNode node;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        cluster = KafkaSetup.cluster(folder, 2)
                .with(NodeKeys.AUTO_CREATE_TOPICS_ENABLE, "true")
                .with(TopicKeys.NUM_PARTITIONS, "3")
                .startAll();
        node = cluster.node(1);
        admin = Admins.of(node);
    }

    @Test
    void aProducerFindsItsTopic() throws Exception {
        try (var producer = KafkaClients.producer(node, Map.of("max.block.ms", 20_000))) {
            producer.send(new ProducerRecord<>("written", 0, "key", "value")).get();
        }
        assertEquals("value", KafkaClients.read(node, "written", 1).getFirst().value());
        var found = admin.describeTopics(List.of("written")).allTopicNames().get();
        var partitions = known(found.get("written")).partitions();
        assertEquals(3, partitions.size());
        assertEquals(2, partitions.getFirst().replicas().size());
    }

    private static MetadataResponse lookFor(TestNode node, String name, boolean toUseIt) throws Exception {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(toUseIt)
                .setTopics(List.of(new MetadataRequestTopic().setName(name)));
        try (var client = Wire.to(node)) {
            return (MetadataResponse) client.ask(ApiKeys.METADATA, 12, request);
        }
    }

    private static Errors error(MetadataResponse answer, String name) {
        return answer.errors().getOrDefault(name, Errors.NONE);
    }

    @Test
    void manyClientsGetOneTopic() throws Exception {
        var ids = new HashSet<Uuid>();
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<MetadataResponse>> looking = new ArrayList<>();
            for (var i = 0; i < CLIENTS; i++) {
                var asked = cluster.node(1 + i % 2);
                looking.add(() -> lookFor(asked, "shared", true));
            }
            for (var answer : clients.invokeAll(looking)) {
                assertEquals(Errors.NONE, error(answer.get(), "shared"));
                ids.add(answer.get().data().topics().find("shared").topicId());
            }
        }
        assertEquals(1, ids.size());
    }

    @Test
    void whoeverOnlyLooksMakesNothing() throws Exception {
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(lookFor(node, "looked-for", false), "looked-for"));
        refused(
                UnknownTopicOrPartitionException.class,
                admin.describeTopics(List.of("looked-for")).allTopicNames());
        assertTrue(!admin.listTopics().names().get().contains("looked-for"));
    }

    @Test
    void namesThatNoTopicCanHaveAreRefused() throws Exception {
        assertEquals(Errors.INVALID_TOPIC_EXCEPTION, error(lookFor(node, "no name", true), "no name"));
        assertEquals(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                error(lookFor(node, "__consumer_offsets", true), "__consumer_offsets"));
    }

    @Test
    void nothingIsMadeUnlessTheNodeIsToldTo(@TempDir Path folder) throws Exception {
        try (var usual = KafkaSetup.in(folder).start()) {
            assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(lookFor(usual, "wanted", true), "wanted"));
        }
    }

    @Test
    void itCanBeSwitchedOffAtRunTime() throws Exception {
        var key = NodeKeys.AUTO_CREATE_TOPICS_ENABLE.name();
        node.client().settings().set(Map.of(key, "false"));
        try {
            assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, error(lookFor(node, "switched", true), "switched"));
        } finally {
            node.client().settings().unset(List.of(key));
        }
        assertEquals(Errors.NONE, error(lookFor(node, "switched", true), "switched"));
    }
}
