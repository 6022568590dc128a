package io.weirlog.kafka;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.DescribeReplicasRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.tools.ConfigCommand;
import org.apache.kafka.tools.TopicCommand;
import org.apache.kafka.tools.reassign.ReassignPartitionsCommand;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own tools change the settings of brokers.
@Tag("slow")
@Timeout(100)
class BrokerSettingsToolsTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = KafkaSetup.cluster(folder, 2)
                .with(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "unlimited")
                .startAll();
    }

    private static String run(ShellCommand.Main command, String line) throws Exception {
        var printed = ShellCommand.run(cluster.node(2), command, line.split(" ", -1));
        assertFalse(printed.contains("exit "), printed);
        return printed;
    }

    private static String configs(String line) throws Exception {
        return run(ConfigCommand::main, "--entity-type " + line);
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), text);
    }

    private static List<String> stored() {
        return cluster.node(1).client().settings().describe().stored().stream()
                .map(one -> one.key() + "=" + one.value())
                .toList();
    }

    @Test
    void configsOfTheClusterAndOfOneBroker() throws Exception {
        configs("brokers --entity-default --alter --add-config log.retention.ms=5000,max.connections=900");
        cluster.node(1).create("defaulted", 1);
        assertContains("retention.ms=5000", configs("topics --entity-name defaulted --describe --all"));
        configs("brokers --entity-name 1 --alter --add-config log.retention.ms=6000");

        var ofCluster = configs("brokers --entity-default --describe");
        assertContains("log.retention.ms=5000", ofCluster);
        assertEquals(3, ofCluster.lines().count(), ofCluster);
        assertContains(
                "{DYNAMIC_BROKER_CONFIG:log.retention.ms=6000, DYNAMIC_DEFAULT_BROKER_CONFIG:log.retention.ms=5000,",
                configs("brokers --entity-name 1 --describe"));
        assertFalse(configs("brokers --entity-name 2 --describe").contains("6000"));

        configs("brokers --entity-default --alter --delete-config log.retention.ms,max.connections");
        configs("brokers --entity-name 1 --alter --delete-config log.retention.ms");
        assertEquals(List.of(), stored());
    }

    @Test
    void theOlderApiResetsOnlyTheConfigsThatKafkaHas() throws Exception {
        var settings = cluster.node(1).client().settings();
        settings.set(Map.of("scrub.interval", "2h", "topic.defaults.segment.ms", "1h"));
        var request = new AlterConfigsRequestData();
        request.resources()
                .add(new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id()));
        try (var client = Wire.to(cluster.node(1))) {
            assertEquals(
                    Map.of(Errors.NONE, 1),
                    client.ask(ApiKeys.ALTER_CONFIGS, 2, request).errorCounts());
        }
        assertEquals(List.of("scrub.interval=2h"), stored());
        settings.unset(List.of("scrub.interval"));
    }

    @Test
    void loggers() throws Exception {
        var loggers = "broker-loggers --entity-name 1 ";
        configs(loggers + "--alter --add-config io.weirlog.replication=DEBUG,root=WARN");
        assertEquals(List.of("logging.level=warn", "logging.level.io.weirlog.replication=debug"), stored());
        var described = configs(loggers + "--describe");
        assertContains("io.weirlog.replication.link=DEBUG", described);
        assertContains("io.weirlog.server=WARN", described);
        configs(loggers + "--alter --delete-config io.weirlog.replication,root");
        assertEquals(List.of(), stored());
    }

    /// At the first throttle the move would take an hour.
    @Test
    void aThrottleSlowsAMoveUntilItIsRaised() throws Exception {
        run(TopicCommand::main, "--create --topic moved --replica-assignment 1");
        for (int i = 0; i < 8; i++) {
            assertTrue(cluster.node(1)
                    .append("moved", 0, "x".repeat(500_000))
                    .getFirst()
                    .hasAppended());
        }
        var moves = "--reassignment-json-file " + Files.writeString(folder.resolve("moves.json"), """
            {"version": 1, "partitions": [{"topic": "moved", "partition": 0, "replicas": [2]}]}
            """);
        run(ReassignPartitionsCommand::main, moves + " --execute --throttle 1000");
        assertEquals(1024, rate());
        assertContains("leader.replication.throttled.rate=1000 ", configs("brokers --entity-name 1 --describe"));
        assertContains("still in progress", run(ReassignPartitionsCommand::main, moves + " --verify"));

        run(ReassignPartitionsCommand::main, moves + " --execute --additional --throttle 50000000");
        await(() -> run(ReassignPartitionsCommand::main, moves + " --verify").contains("Clearing broker-level"));
        assertEquals(List.of(), stored());
        assertEquals(0, rate());
    }

    /// At the node's own rate the move would take eight minutes.
    @Test
    void movesBetweenDisksHaveAThrottleOfTheirOwn(@TempDir Path own) throws Exception {
        var setup = KafkaSetup.in(own.resolve("node"))
                .with(NodeKeys.DATA_DIRS, own.resolve("a") + "," + own.resolve("b"))
                .with(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "1KiB");
        try (var node = setup.start()) {
            node.create("t", 1);
            assertTrue(node.append("t", 0, "x".repeat(500_000)).getFirst().hasAppended());
            var target = own.resolve(Files.exists(own.resolve("a/partitions/t-0")) ? "b" : "a")
                    .resolve("partitions");
            var plan = """
                {"version": 1, "partitions": [{"topic": "t", "partition": 0, "replicas": [1], "log_dirs": ["%s"]}]}
                """.formatted(target);
            var moves = "--reassignment-json-file=" + Files.writeString(own.resolve("moves.json"), plan);
            assertContains(
                    "Successfully started",
                    ShellCommand.run(
                            node,
                            ReassignPartitionsCommand::main,
                            moves,
                            "--execute",
                            "--replica-alter-log-dirs-throttle=50000000"));
            await(() -> ShellCommand.run(node, ReassignPartitionsCommand::main, moves, "--verify")
                    .contains("Clearing broker-level"));
            assertTrue(Files.exists(target.resolve("t-0")));
        }
    }

    private static long rate() {
        return cluster.node(1)
                .admin()
                .describeReplicas(DescribeReplicasRequest.getDefaultInstance())
                .getReassignmentBytesPerSecond();
    }
}
