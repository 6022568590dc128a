package io.weirlog.deploy.kafka;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// MirrorMaker 2 copies topics from Apache Kafka to Weirlog and others back, exactly once, while each of Weirlog's
/// nodes is killed in turn. The copies get the configs of their originals, and later changes of them.
@Tag("side-by-side")
@Needs(Tool.MIRROR_MAKER)
@Tag("long")
class MirrorMakerTest {
    private static final int PARTITIONS = 3;
    /// With two that have another effect in Weirlog than in Kafka.
    private static final Map<String, String> CONFIGS = Map.of(
            "cleanup.policy", "compact",
            "retention.ms", "259200000",
            "max.message.bytes", "104857600",
            "compression.zstd.level", "6");

    /// MirrorMaker only warns of a config that it cannot copy.
    private static final String LOGGING = ConnectWorker.LOGGING + """
        logger.mirror=INFO
        logger.mirror.name=org.apache.kafka.connect.mirror.MirrorSourceTask
        logger.configs=WARN
        logger.configs.name=org.apache.kafka.connect.mirror
        """;

    @TempDir
    private Path folder;

    @Test
    void recordsAndConfigsArriveInBothDirections() throws Exception {
        try (var kafka = ApacheKafka.launch(folder);
                var nodes = KafkaNodes.start(folder)) {
            createOriginals(kafka, nodes);
            try (var mirror = mirrorMaker(kafka, nodes)) {
                awaitConfigs(nodes.admin, "kafka.prices", CONFIGS, mirror);
                awaitConfigs(kafka.admin, "weirlog.prices", CONFIGS, mirror);
                copyWhileNodesAreKilled(kafka, nodes, mirror);

                var changed = change(kafka.admin, "86400000");
                awaitConfigs(nodes.admin, "kafka.prices", changed, mirror);
                changed = change(nodes.admin, "172800000");
                awaitConfigs(kafka.admin, "weirlog.prices", changed, mirror);
            }
        }
    }

    private static void createOriginals(ApacheKafka kafka, KafkaNodes nodes) throws Exception {
        var numbers = new NewTopic("numbers", PARTITIONS, (short) 1);
        var prices = new NewTopic("prices", 1, (short) 1).configs(CONFIGS);
        var creation = kafka.admin.createTopics(List.of(numbers, prices)).all();
        assertDoesNotThrow(() -> creation.get(), kafka::output);

        nodes.create("numbers", PARTITIONS);
        // Kafka would refuse the whole copy if MirrorMaker passed this config on.
        var configs = new TreeMap<>(CONFIGS);
        configs.put("durability", "page-cache");
        prices = new NewTopic("prices", 1, (short) KafkaNodes.COUNT).configs(configs);
        nodes.admin.createTopics(List.of(prices)).all().get();
    }

    private static void copyWhileNodesAreKilled(ApacheKafka kafka, KafkaNodes nodes, Run mirror) throws Exception {
        try (var inKafka = SteadyProducer.ofNumbers(kafka.bootstrap, "numbers", PARTITIONS);
                var inWeirlog = SteadyProducer.ofNumbers(nodes.bootstrap(), "numbers", PARTITIONS);
                var fromKafka = new CommittedNumbers(nodes.bootstrap(), "kafka.numbers", PARTITIONS, PARTITIONS);
                var fromWeirlog = new CommittedNumbers(kafka.bootstrap, "weirlog.numbers", PARTITIONS, PARTITIONS)) {
            new NodeKills(nodes, inKafka::sent).eachInTurn(() -> {
                var sentToWeirlog = inWeirlog.sent();
                fromKafka.await(inKafka.sent() + 1, mirror);
                fromWeirlog.await(sentToWeirlog + 1, mirror);
            });
            var ofKafka = inKafka.finish();
            var ofWeirlog = inWeirlog.finish();
            fromKafka.assertEachOnce(ofKafka, mirror::output);
            fromWeirlog.assertEachOnce(ofWeirlog, mirror::output);
            System.out.println(ofKafka + " numbers from Kafka and " + ofWeirlog + " from Weirlog, each copied once");
        }
    }

    /// A single process of MirrorMaker opens no port.
    private Run mirrorMaker(ApacheKafka kafka, KafkaNodes nodes) throws IOException, InterruptedException {
        var properties = """
            clusters=kafka,weirlog
            kafka->weirlog.enabled=true
            weirlog->kafka.enabled=true
            topics=numbers,prices
            refresh.topics.interval.seconds=5
            sync.topic.configs.interval.seconds=5
            emit.heartbeats.enabled=false
            """ + cluster("kafka", kafka.bootstrap, 1)
                + cluster("weirlog", nodes.bootstrap(), KafkaNodes.COUNT) + """
            # The default of each broker: 1 in Kafka, 3 in Weirlog.
            replication.factor=-1
            offset-syncs.topic.replication.factor=-1
            checkpoints.topic.replication.factor=-1
            heartbeats.topic.replication.factor=-1
            """;
        var file = Files.writeString(folder.resolve("mirror.properties"), properties);
        Files.writeString(folder.resolve("log4j2.properties"), LOGGING);
        var classPath = folder + File.pathSeparator + Programs.MIRROR;
        var mirror = Programs.java(classPath, "org.apache.kafka.connect.mirror.MirrorMaker", file.toString());
        return Programs.started(mirror, "topic-partitions kafka->weirlog");
    }

    private static String cluster(String alias, String bootstrap, int replicas) {
        return """
            %1$s.bootstrap.servers=%2$s
            %1$s.exactly.once.source.support=enabled
            %1$s.consumer.isolation.level=read_committed
            # Each poll is a transaction. This makes two a second of them.
            %1$s.consumer.fetch.min.bytes=65536
            %1$s.config.storage.replication.factor=%3$d
            %1$s.offset.storage.replication.factor=%3$d
            %1$s.offset.storage.partitions=1
            %1$s.status.storage.replication.factor=%3$d
            %1$s.status.storage.partitions=1
            %1$s.scheduled.rebalance.max.delay.ms=0
            %1$s.plugin.discovery=service_load
            """.formatted(alias, bootstrap, replicas);
    }

    /// Changes one config of the original and deletes another. Returns the configs that it has then.
    private static Map<String, String> change(Admin admin, String retentionMillis) throws Exception {
        var changes = List.of(
                new AlterConfigOp(new ConfigEntry("retention.ms", retentionMillis), OpType.SET),
                new AlterConfigOp(new ConfigEntry("max.message.bytes", ""), OpType.DELETE));
        admin.incrementalAlterConfigs(Map.of(topic("prices"), changes)).all().get();
        var changed = new TreeMap<>(CONFIGS);
        changed.put("retention.ms", retentionMillis);
        changed.remove("max.message.bytes");
        return changed;
    }

    private static void awaitConfigs(Admin admin, String topic, Map<String, String> expected, Run mirror)
            throws Exception {
        var own = new TreeMap<String, String>();
        await(() -> topic + " has " + own + ", not " + expected + "\n" + mirror.output(), () -> {
            assertTrue(mirror.isAlive(), mirror::output);
            own.clear();
            try {
                admin.describeConfigs(List.of(topic(topic))).all().get().values().stream()
                        .flatMap(config -> config.entries().stream())
                        .filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                        .forEach(entry -> own.put(entry.name(), entry.value()));
            } catch (ExecutionException e) {
                // The copy may not exist yet.
                if (!(e.getCause() instanceof RetriableException)) {
                    throw e;
                }
            }
            return own.equals(expected);
        });
    }

    private static ConfigResource topic(String name) {
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }
}
