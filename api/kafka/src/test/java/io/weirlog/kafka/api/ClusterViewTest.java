package io.weirlog.kafka.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.kafka.Admins;
import io.weirlog.kafka.KafkaSetup;
import io.weirlog.kafka.KafkaSide;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.security.authorizer.AclEntry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What Kafka's own client for administration finds out.
class ClusterViewTest {
    @AutoClose
    private static TestNode node;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder).start();
        admin = Admins.of(node);
    }

    @Test
    void describesTheCluster() throws Exception {
        var cluster = admin.describeCluster();
        assertEquals(1, cluster.nodes().get().size());
        assertEquals(KafkaSide.of(node).address(), address(cluster.controller().get()));
        assertTrue(!cluster.clusterId().get().isEmpty());
    }

    private static String address(Node broker) {
        return broker.host() + ":" + broker.port();
    }

    @Test
    void describesTopics() throws Exception {
        node.create("orders", 3);
        var found = only(admin.describeTopics(List.of("orders")).allTopicNames().get());
        assertEquals(3, found.partitions().size());
        assertEquals(
                KafkaSide.of(node).address(), address(found.partitions().get(2).leader()));
        assertTrue(admin.listTopics().names().get().contains("orders"));
        var byId = admin.describeTopics(TopicCollection.ofTopicIds(List.of(found.topicId())));
        assertEquals("orders", only(byId.allTopicIds().get()).name());
    }

    /// As with Kafka's brokers that have no authorizer.
    @Test
    void everythingMayBeDoneWithoutRights() throws Exception {
        node.create("free", 1);
        var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
        assertEquals(
                AclEntry.supportedOperations(ResourceType.CLUSTER),
                cluster.authorizedOperations().get());
        var topics =
                admin.describeTopics(List.of("free"), new DescribeTopicsOptions().includeAuthorizedOperations(true));
        assertEquals(
                AclEntry.supportedOperations(ResourceType.TOPIC),
                only(topics.allTopicNames().get()).authorizedOperations());
    }

    private static TopicDescription only(Map<?, TopicDescription> found) {
        assertEquals(1, found.size());
        return found.values().iterator().next();
    }

    @Test
    void saysWhichTopicIsNotThere() {
        Admins.refused(
                UnknownTopicOrPartitionException.class,
                admin.describeTopics(List.of("nothing")).allTopicNames());
    }
}
