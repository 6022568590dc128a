package io.weirlog.kafka;

import static io.weirlog.kafka.Admins.known;
import static io.weirlog.kafka.Admins.refused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.WeirlogException;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The requests of tools that mirror, reconcile or display a cluster.
class ConfigToolsTest {
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final String THREE_DAYS = "259200000";

    @AutoClose
    private static TestNode node;

    @AutoClose
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws NodeStartException {
        node = KafkaSetup.in(folder)
                .withVariable("WEIRLOG_TOPIC_DEFAULTS_RETENTION_MS", THREE_DAYS)
                .withVariable("WEIRLOG_TOPIC_DEFAULTS_DURABILITY", "page-cache")
                .start();
        admin = Admins.of(node);
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private static Config describe(ConfigResource resource) throws Exception {
        var all = new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
        return known(admin.describeConfigs(List.of(resource), all).all().get().get(resource));
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), OpType.SET);
    }

    private static AlterConfigOp delete(String name) {
        return new AlterConfigOp(new ConfigEntry(name, null), OpType.DELETE);
    }

    private static KafkaFuture<Void> alter(ConfigResource resource, AlterConfigOp... changes) {
        return admin.incrementalAlterConfigs(Map.of(resource, List.of(changes))).all();
    }

    private static KafkaFuture<Config> create(String name, Map<String, String> configs) {
        return admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs)))
                .config(name);
    }

    private static List<String> retention(String topic) throws Exception {
        return describe(topic(topic)).get("retention.ms").synonyms().stream()
                .map(synonym -> synonym.source() + " " + synonym.name() + "=" + synonym.value())
                .toList();
    }

    @Test
    void aDefaultOfTheNodeIsNoConfigOfTheTopic() throws Exception {
        var ofTheNode = "STATIC_BROKER_CONFIG log.retention.ms=" + THREE_DAYS;
        var builtIn = "DEFAULT_CONFIG log.retention.ms=604800000";

        var created = create("inheriting", Map.of()).get();
        assertEquals(
                ConfigSource.STATIC_BROKER_CONFIG, created.get("retention.ms").source());
        assertEquals(List.of(ofTheNode, builtIn), retention("inheriting"));

        alter(topic("inheriting"), set("retention.ms", THREE_DAYS)).get();
        assertEquals(
                List.of("DYNAMIC_TOPIC_CONFIG retention.ms=" + THREE_DAYS, ofTheNode, builtIn),
                retention("inheriting"));

        alter(topic("inheriting"), delete("retention.ms")).get();
        assertEquals(List.of(ofTheNode, builtIn), retention("inheriting"));
        refused(InvalidConfigurationException.class, alter(topic("inheriting"), set("topic.defaults.flush.ms", "1")));
    }

    /// MirrorMaker deletes each config that has its default at the source, also those of Kafka 3.
    @Test
    void deletingAnUnknownConfigChangesTheOthers() throws Exception {
        node.create("mirrored", 1);

        alter(topic("mirrored"), delete("message.format.version"), set("retention.ms", "5000"))
                .get();

        assertEquals("5000", describe(topic("mirrored")).get("retention.ms").value());
    }

    @Test
    void keepsTheValuesThatKafkaAccepts() throws Exception {
        var wanted = Map.of(
                "max.message.bytes", "104857600",
                "compression.zstd.level", "6",
                "retention.bytes", "-2",
                "min.insync.replicas", "20",
                "cleanup.policy", "",
                "segment.index.bytes", "4",
                "local.retention.ms", "1000",
                "leader.replication.throttled.replicas", "0:1,0:2");
        create("created", wanted).get();
        create("altered", Map.of()).get();
        for (var config : wanted.entrySet()) {
            alter(topic("altered"), set(config.getKey(), config.getValue())).get();
        }

        for (var name : List.of("created", "altered")) {
            var found = new HashMap<String, String>();
            describe(topic(name)).entries().stream()
                    .filter(config -> config.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                    .forEach(config -> found.put(config.name(), config.value()));
            assertEquals(wanted, found);
        }
        assertEquals(KafkaClients.write(node, "created", 1, 0, 1), List.of(first("created")));
        var level = describe(topic("created")).get("compression.zstd.level");
        assertTrue(known(level.documentation()).contains("compresses") && !level.isReadOnly());
        var idle = describe(topic("created")).get("remote.copy.lag.ms");
        assertTrue(known(idle.documentation()).contains("no effect") && !idle.isReadOnly());
        refused(InvalidConfigurationException.class, alter(topic("altered"), set("compression.zstd.level", "23")));
    }

    private static String first(String topic) {
        return KafkaClients.read(node, topic, 1).getFirst().value();
    }

    @Test
    void otherClientsKeepTheStricterChecks() {
        for (var config : List.of(Map.of("retention.bytes", "-2"), Map.of("min.insync.replicas", "2"))) {
            var topic = new io.weirlog.client.NewTopic("strict", 1, 1, config);
            var refused = assertThrows(
                    WeirlogException.class, () -> node.client().admin().createTopic(topic));
            assertTrue(known(refused.getMessage())
                    .contains(config.keySet().iterator().next()));
        }
    }

    /// MirrorMaker leaves out read-only configs, and Kafka would refuse these.
    @Test
    void configsThatKafkaLacksAreReadOnly() throws Exception {
        node.create("own", 1, Map.of("durability", "fsync", "importing", "false"));

        var configs = describe(topic("own"));

        assertTrue(configs.get("durability").isReadOnly(), "durability");
        assertTrue(configs.get("importing").isReadOnly(), "importing");
        assertFalse(configs.get("retention.ms").isReadOnly());
    }

    @Test
    void aCompactedTopicCanStopBeingCompacted() throws Exception {
        create("compacted", Map.of("cleanup.policy", "compact")).get();

        alter(topic("compacted"), set("cleanup.policy", "delete")).get();

        assertEquals(
                "delete", describe(topic("compacted")).get("cleanup.policy").value());
    }

    @Test
    void acceptsTheThrottlesOfAMove() throws Exception {
        node.create("moved", 1);
        var replicas = "follower.replication.throttled.replicas";

        alter(BROKER, set("leader.replication.throttled.rate", "1000")).get();
        alter(topic("moved"), set(replicas, "0:1")).get();
        alter(topic("moved"), new AlterConfigOp(new ConfigEntry(replicas, "0:2"), OpType.APPEND))
                .get();

        assertEquals("0:1,0:2", describe(topic("moved")).get(replicas).value());
        refused(InvalidConfigurationException.class, alter(topic("moved"), set(replicas, "some")));
    }

    @Test
    void aBrokerHasItsValuesUnderKafkasNames() throws Exception {
        var configs = describe(BROKER);

        Map.of(
                        "default.replication.factor", "1",
                        "message.max.bytes", "1048588",
                        "min.insync.replicas", "1",
                        "log.retention.ms", THREE_DAYS,
                        "log.retention.hours", "72",
                        "delete.topic.enable", "true",
                        "broker.id", "1",
                        "authorizer.class.name", "",
                        "log.cleaner.dedupe.buffer.size", "134217728")
                .forEach((name, value) -> assertEquals(
                        value,
                        configs.get(name) == null ? null : configs.get(name).value(),
                        name));
        assertEquals(
                ConfigSource.STATIC_BROKER_CONFIG,
                configs.get("log.retention.hours").source());
        assertEquals(
                ConfigSource.DEFAULT_CONFIG, configs.get("message.max.bytes").source());
        assertEquals(configs.get("data.dir").value(), configs.get("log.dirs").value());
        assertNull(configs.get("broker.rack").value());
    }

    @Test
    void namesItsFeatures() throws Exception {
        var features = admin.describeFeatures().featureMetadata().get();

        var levels = new HashMap<String, Integer>();
        features.finalizedFeatures().forEach((name, range) -> levels.put(name, (int) range.maxVersionLevel()));
        assertEquals(
                Map.of(
                        "metadata.version",
                        33,
                        "share.version",
                        2,
                        "group.version",
                        1,
                        "transaction.version",
                        2,
                        "eligible.leader.replicas.version",
                        1),
                levels);
        assertEquals(levels.keySet(), features.supportedFeatures().keySet());
    }

    @Test
    void describesTheQuorum() throws Exception {
        var quorum = admin.describeMetadataQuorum().quorumInfo().get();

        assertEquals(1, quorum.leaderId());
        assertEquals(
                List.of(1),
                quorum.voters().stream().map(QuorumInfo.ReplicaState::replicaId).toList());
        assertTrue(quorum.highWatermark() > 0);
        assertTrue(quorum.voters().getFirst().logEndOffset() >= quorum.highWatermark());
        assertEquals(1, known(quorum.nodes().get(1)).endpoints().size());
    }

    @Test
    void listsWhatHasConfigs() throws Exception {
        node.create("listed", 1);

        assertTrue(admin.listConfigResources().all().get().containsAll(List.of(BROKER, topic("listed"))));
        var brokers = admin.listConfigResources(Set.of(ConfigResource.Type.BROKER), new ListConfigResourcesOptions());
        assertEquals(List.of(BROKER), List.copyOf(brokers.all().get()));
    }
}
