package io.weirlog.kafka;

import static io.weirlog.kafka.Admins.known;
import static io.weirlog.kafka.Admins.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigType;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Configs are read and changed by Kafka's own client.
class ConfigAdministrationTest {
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder)
                .with(TopicKeys.NUM_PARTITIONS, "4")
                .withVariable("WEIRLOG_TOPIC_DEFAULTS_MAX_MESSAGE_BYTES", "500000")
                .start();
        admin = Admins.of(node);
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private static Config describe(ConfigResource resource) throws Exception {
        return describe(resource, new DescribeConfigsOptions());
    }

    private static Config describe(ConfigResource resource, DescribeConfigsOptions options) throws Exception {
        return known(
                admin.describeConfigs(List.of(resource), options).all().get().get(resource));
    }

    private static KafkaFuture<Void> alter(ConfigResource resource, OpType operation, String name, String value) {
        return admin.incrementalAlterConfigs(
                        Map.of(resource, List.of(new AlterConfigOp(new ConfigEntry(name, value), operation))))
                .all();
    }

    @Test
    void describesATopic() throws Exception {
        node.create("compacted", 1, Map.of("cleanup.policy", "compact"));
        var all = new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
        var policy = describe(topic("compacted"), all).get("cleanup.policy");
        assertEquals("compact", policy.value());
        assertEquals(ConfigSource.DYNAMIC_TOPIC_CONFIG, policy.source());
        assertEquals(ConfigType.LIST, policy.type());
        assertTrue(!policy.isReadOnly() && !policy.isSensitive());
        assertTrue(known(policy.documentation()).contains("compacted"));
        assertEquals(
                List.of("compact", "delete"),
                policy.synonyms().stream().map(ConfigEntry.ConfigSynonym::value).toList());
        var plain = describe(topic("compacted")).get("cleanup.policy");
        assertEquals(null, plain.documentation());
        assertEquals(List.of(), plain.synonyms());
    }

    @Test
    void describesOnlyTheConfigsAskedFor() throws IOException {
        node.create("filtered", 1);
        assertEquals(List.of("retention.ms"), names(List.of("retention.ms", "unknown")));
        assertTrue(names(List.of()).size() > 30);
    }

    private static List<String> names(List<String> wanted) throws IOException {
        var request = new DescribeConfigsRequestData()
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName("filtered")
                        .setConfigurationKeys(wanted)));
        try (var client = Wire.to(node)) {
            var answer = (DescribeConfigsResponse) client.ask(ApiKeys.DESCRIBE_CONFIGS, 4, request);
            return answer.data().results().getFirst().configs().stream()
                    .map(DescribeConfigsResourceResult::name)
                    .toList();
        }
    }

    @Test
    void saysWhichTopicIsNotThere() {
        var values = admin.describeConfigs(List.of(topic("nothing"), topic("no name")))
                .values();
        refused(UnknownTopicOrPartitionException.class, values.get(topic("nothing")));
        refused(InvalidTopicException.class, values.get(topic("no name")));
        refused(UnknownTopicOrPartitionException.class, alter(topic("nothing"), OpType.SET, "retention.ms", "5"));
    }

    @Test
    void setsAndTakesBack() throws Exception {
        node.create("changing", 1);
        alter(topic("changing"), OpType.SET, "retention.ms", "5000").get();
        assertEquals("5000", describe(topic("changing")).get("retention.ms").value());
        alter(topic("changing"), OpType.DELETE, "retention.ms", "").get();
        var back = describe(topic("changing")).get("retention.ms");
        assertEquals("604800000", back.value());
        assertEquals(ConfigSource.DEFAULT_CONFIG, back.source());
    }

    /// A built-in default may be less safe than the one that topics are created with.
    @Test
    void goesBackToTheDefaultsOfTheNode() throws Exception {
        node.create("back", 1);
        alter(topic("back"), OpType.SET, "max.message.bytes", "600000").get();
        assertEquals("600000", describe(topic("back")).get("max.message.bytes").value());
        alter(topic("back"), OpType.DELETE, "max.message.bytes", "").get();
        assertEquals("500000", describe(topic("back")).get("max.message.bytes").value());
        assertEquals(Errors.NONE, replace("back", "segment.bytes", "1048576"));
        assertEquals("500000", describe(topic("back")).get("max.message.bytes").value());
    }

    @Test
    void changesListsItemByItem() throws Exception {
        node.create("listed", 1);
        alter(topic("listed"), OpType.APPEND, "cleanup.policy", "compact").get();
        alter(topic("listed"), OpType.APPEND, "cleanup.policy", "compact").get();
        assertEquals(
                "delete,compact",
                describe(topic("listed")).get("cleanup.policy").value());
        alter(topic("listed"), OpType.SUBTRACT, "cleanup.policy", "delete").get();
        assertEquals("compact", describe(topic("listed")).get("cleanup.policy").value());
        refused(InvalidConfigurationException.class, alter(topic("listed"), OpType.APPEND, "retention.ms", "5"));
        assertEquals("compact", describe(topic("listed")).get("cleanup.policy").value());
    }

    @Test
    void changesABrokersListItemByItem() throws Exception {
        try {
            alter(BROKER, OpType.APPEND, "log.cleanup.policy", "compact").get();
            assertEquals(
                    "delete,compact", describe(BROKER).get("log.cleanup.policy").value());
            alter(BROKER, OpType.SUBTRACT, "log.cleanup.policy", "delete").get();
            assertEquals("compact", describe(BROKER).get("log.cleanup.policy").value());
            refused(InvalidConfigurationException.class, alter(BROKER, OpType.APPEND, "log.retention.ms", "5"));
        } finally {
            alter(BROKER, OpType.DELETE, "log.cleanup.policy", "").get();
        }
    }

    @Test
    void checksWithoutChanging() throws Exception {
        node.create("checked", 1);
        var change = List.of(new AlterConfigOp(new ConfigEntry("retention.ms", "5000"), OpType.SET));
        var onlyChecked = new AlterConfigsOptions().validateOnly(true);
        admin.incrementalAlterConfigs(Map.of(topic("checked"), change), onlyChecked)
                .all()
                .get();
        assertEquals("604800000", describe(topic("checked")).get("retention.ms").value());
    }

    @Test
    void refusesByNameWhatIsNotDoneHere() throws Exception {
        node.create("plain", 1);
        var tiered = alter(topic("plain"), OpType.SET, "remote.storage.enable", "true");
        assertTrue(refused(InvalidConfigurationException.class, tiered).contains("remote.storage.enable"));
        alter(topic("plain"), OpType.SET, "remote.storage.enable", "false").get();
        alter(topic("plain"), OpType.DELETE, "follower.replication.throttled.replicas", "")
                .get();
        var shown = describe(topic("plain")).get("remote.storage.enable");
        assertEquals("false", shown.value());
        assertFalse(shown.isReadOnly());
    }

    /// Clients from before KIP-339 know nothing else.
    @Test
    void replacesAllConfigsForOldClients() throws Exception {
        node.create("replaced", 1, Map.of("retention.ms", "5000", "durability", "page-cache"));
        assertEquals(Errors.NONE, replace("replaced", "segment.bytes", "1048576"));
        var configs = describe(topic("replaced"));
        assertEquals("604800000", configs.get("retention.ms").value());
        assertEquals("1048576", configs.get("segment.bytes").value());
        assertEquals("page-cache", configs.get("durability").value());
        assertEquals(Errors.INVALID_CONFIG, replace("replaced", "segment.bytes", "1"));
        assertEquals(Errors.UNKNOWN_TOPIC_OR_PARTITION, replace("nothing", "segment.bytes", "1048576"));
    }

    private static Errors replace(String topic, String name, String value) throws IOException {
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(topic);
        resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(value));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        try (var client = Wire.to(node)) {
            var counts = client.ask(ApiKeys.ALTER_CONFIGS, 2, request).errorCounts();
            assertEquals(1, counts.size());
            return counts.keySet().iterator().next();
        }
    }

    @Test
    void tellsWhatABrokerWasStartedWith() throws Exception {
        var configs = describe(BROKER);
        var partitions = configs.get("num.partitions");
        assertEquals("4", partitions.value());
        assertEquals(ConfigSource.STATIC_BROKER_CONFIG, partitions.source());
        assertFalse(partitions.isReadOnly());
        assertTrue(configs.get("shards").isReadOnly());
        assertEquals(
                ConfigSource.DEFAULT_CONFIG,
                configs.get("auto.create.topics.enable").source());
        assertEquals(List.of(), entries(new ConfigResource(ConfigResource.Type.BROKER, "")));
        assertEquals(
                "INFO",
                describe(new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1"))
                        .get("root")
                        .value());
    }

    private static Collection<ConfigEntry> entries(ConfigResource resource) throws Exception {
        return List.copyOf(describe(resource).entries());
    }

    @Test
    void refusesWhatABrokerCannotChange() throws Exception {
        var change = alter(BROKER, OpType.SET, "shards", "5");
        assertTrue(refused(InvalidRequestException.class, change).contains("shards"));
        refused(InvalidRequestException.class, alter(BROKER, OpType.SET, "log.retention.ms", "soon"));
        refused(InvalidRequestException.class, alter(BROKER, OpType.SET, "log.retention.hours", "1"));
        var loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");
        refused(InvalidConfigurationException.class, alter(loggers, OpType.SET, "no.such.logger", "WARN"));
        refused(InvalidConfigurationException.class, alter(loggers, OpType.SET, "root", "LOUD"));
        // Whoever moved partitions takes back a throttle that may have been.
        alter(BROKER, OpType.DELETE, "leader.replication.throttled.rate", "").get();
    }
}
