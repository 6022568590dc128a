package io.weirlog.kafka;

import static io.weirlog.fixture.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.DescribeReplicasRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.tools.ConfigCommand;
import org.apache.kafka.tools.ConsoleProducer;
import org.apache.kafka.tools.DeleteRecordsCommand;
import org.apache.kafka.tools.GetOffsetShell;
import org.apache.kafka.tools.LeaderElectionCommand;
import org.apache.kafka.tools.LogDirsCommand;
import org.apache.kafka.tools.TopicCommand;
import org.apache.kafka.tools.consumer.ConsoleConsumer;
import org.apache.kafka.tools.consumer.group.ConsumerGroupCommand;
import org.apache.kafka.tools.reassign.ReassignPartitionsCommand;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What Kafka's shell scripts run, with what people see of it.
@Tag("slow")
@Timeout(100)
class ShellCommandsTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws NodeStartException {
        cluster = KafkaSetup.cluster(folder, 2)
                .with(StorageKeys.REASSIGNMENT_BYTES_PER_SECOND, "unlimited")
                .startAll();
    }

    private static String run(ShellCommand.Main command, String... args) throws Exception {
        return ShellCommand.run(cluster.node(2), command, args);
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), () -> '"' + expected + "\" expected in: " + text);
    }

    private static String json(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name + ".json"), content).toString();
    }

    private static void write(String topic, int records) throws Exception {
        try (var producer = KafkaClients.producer(cluster.node(1), Map.of())) {
            for (var i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, 0, "key " + i, "value"))
                        .get();
            }
        }
    }

    /// The steps of every tutorial.
    @Test
    void kafkaConsoleProducerKafkaConsoleConsumerAndKafkaConsumerGroups() throws Exception {
        var ofTopic = new String[] {"--topic", "quickstart-events"};
        run(TopicCommand::main, with(ofTopic, "--create", "--partitions", "3"));
        var in = System.in;
        // Each partition gets a record. The consumer may end before it has a position in an empty one.
        var typed = "ann:two books\nbob:a lamp\nann:a chair\njoe:a pen\n";
        System.setIn(new ByteArrayInputStream(typed.getBytes(UTF_8)));
        try {
            var keyed = with(ofTopic, "--property", "parse.key=true", "--property", "key.separator=:");
            run(ConsoleProducer::main, keyed);
        } finally {
            System.setIn(in);
        }
        var read = with(ofTopic, "--property", "print.key=true", "--max-messages", "4");
        var events = Set.of("ann\ttwo books", "bob\ta lamp", "ann\ta chair", "joe\ta pen");
        var all = run(ConsoleConsumer::main, with(read, "--from-beginning"))
                .lines()
                .toList();
        assertTrue(
                all.containsAll(events) && all.indexOf("ann\ttwo books") < all.indexOf("ann\ta chair"), all::toString);

        var inGroup = with(read, "--group", "shoppers", "--from-beginning");
        assertTrue(run(ConsoleConsumer::main, inGroup).lines().toList().containsAll(events));
        assertContains("shoppers", run(ConsumerGroupCommand::main, "--list"));
        var ofGroup = new String[] {"--group", "shoppers"};
        var described = run(ConsumerGroupCommand::main, with(ofGroup, "--describe"));
        assertEquals(List.of("0 1 0", "1 1 0", "2 2 0"), columns(described, "PARTITION", "CURRENT-OFFSET", "LAG"));
        assertContains("Empty", run(ConsumerGroupCommand::main, with(ofGroup, "--describe", "--state")));
        var reset = with(with(ofGroup, ofTopic), "--reset-offsets", "--to-earliest", "--execute");
        assertContains("quickstart-events", run(ConsumerGroupCommand::main, reset));
        assertTrue(run(ConsoleConsumer::main, inGroup).lines().toList().containsAll(events), "once more");
        assertContains("successful", run(ConsumerGroupCommand::main, with(ofGroup, "--delete")));
        assertTrue(!run(ConsumerGroupCommand::main, "--list").contains("shoppers"));
    }

    /// The rows of a group's description, sorted, with only the named columns.
    private static List<String> columns(String described, String... names) {
        var rows = described
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> List.of(line.trim().split(" +")))
                .dropWhile(row -> !row.contains("LAG"))
                .toList();
        var header = rows.getFirst();
        return rows.stream()
                .skip(1)
                .map(row -> Stream.of(names).map(header::indexOf).map(row::get).collect(joining(" ")))
                .sorted()
                .toList();
    }

    @Test
    void kafkaTopics() throws Exception {
        assertContains(
                "Created topic a.first.",
                run(
                        TopicCommand::main,
                        "--create",
                        "--topic",
                        "a.first",
                        "--partitions",
                        "2",
                        "--replication-factor",
                        "2",
                        "--config",
                        "cleanup.policy=compact"));
        assertContains("exit 1", run(TopicCommand::main, "--create", "--topic", "a.first"));
        assertTrue(!run(TopicCommand::main, "--create", "--topic", "a.first", "--if-not-exists")
                .contains("exit"));
        assertContains("a.first", run(TopicCommand::main, "--list"));
        run(TopicCommand::main, "--alter", "--topic", "a.first", "--partitions", "3");
        var described = run(TopicCommand::main, "--describe", "--topic", "a.first");
        assertContains("PartitionCount: 3", described);
        assertContains("ReplicationFactor: 2", described);
        assertContains("cleanup.policy=compact", described);
        assertEquals("", run(TopicCommand::main, "--describe", "--under-replicated-partitions"));
        run(TopicCommand::main, "--delete", "--topic", "a.first");
        assertContains("exit 1", run(TopicCommand::main, "--describe", "--topic", "a.first"));
    }

    @Test
    void kafkaConfigs() throws Exception {
        cluster.node(1).create("configured", 1);
        var ofTopic = new String[] {"--entity-type", "topics", "--entity-name", "configured"};
        run(ConfigCommand::main, with(ofTopic, "--alter", "--add-config", "retention.ms=5000,cleanup.policy=compact"));
        var described = run(ConfigCommand::main, with(ofTopic, "--describe"));
        assertContains("retention.ms=5000", described);
        assertContains("cleanup.policy=compact", described);
        run(ConfigCommand::main, with(ofTopic, "--alter", "--delete-config", "retention.ms"));
        assertTrue(!run(ConfigCommand::main, with(ofTopic, "--describe")).contains("retention.ms"));
        var ofBroker =
                run(ConfigCommand::main, "--entity-type", "brokers", "--entity-name", "2", "--describe", "--all");
        assertContains("node.id=2", ofBroker);
    }

    private static String[] with(String[] some, String... more) {
        return Stream.concat(Stream.of(some), Stream.of(more)).toArray(String[]::new);
    }

    @Test
    void kafkaGetOffsetsAndKafkaDeleteRecords() throws Exception {
        cluster.node(1).create("counted", 2);
        write("counted", 5);
        assertEquals("counted:0:5\ncounted:1:0\n", run(GetOffsetShell::main, "--topic", "counted"));
        var before = json("delete", """
            {"version": 1, "partitions": [{"topic": "counted", "partition": 0, "offset": 3}]}\
            """);
        assertContains("low_watermark: 3", run(DeleteRecordsCommand::main, "--offset-json-file", before));
        assertEquals(
                "counted:0:3\ncounted:1:0\n", run(GetOffsetShell::main, "--topic", "counted", "--time", "earliest"));
    }

    @Test
    void kafkaLogDirs() throws Exception {
        cluster.node(1).create("listed", 1);
        var listed = run(LogDirsCommand::main, "--describe", "--topic-list", "listed");
        assertContains("\"partition\":\"listed-0\"", listed);
        assertContains("\"broker\":2", listed);
    }

    @Test
    void kafkaReassignPartitionsAndKafkaLeaderElection() throws Exception {
        run(TopicCommand::main, "--create", "--topic", "moved", "--replica-assignment", "1:2");
        write("moved", 1);
        var moves = json("moves", """
            {"version": 1, "partitions": [{"topic": "moved", "partition": 0, "replicas": [2, 1]}]}\
            """);
        assertContains(
                "Successfully started partition reassignment for moved-0",
                run(ReassignPartitionsCommand::main, "--reassignment-json-file", moves, "--execute"));
        assertContains(
                "Reassignment of partition moved-0 is completed.",
                run(ReassignPartitionsCommand::main, "--reassignment-json-file", moves, "--verify"));
        assertContains(
                "partitions moved-0",
                run(
                        LeaderElectionCommand::main,
                        "--election-type",
                        "preferred",
                        "--topic",
                        "moved",
                        "--partition",
                        "0"));
        assertContains("Leader: 2", run(TopicCommand::main, "--describe", "--topic", "moved"));
    }

    private static String succeed(ShellCommand.Main command, String line) throws Exception {
        var printed = run(command, line.split(" ", -1));
        assertFalse(printed.contains("exit "), printed);
        return printed;
    }

    private static String configs(String line) throws Exception {
        return succeed(ConfigCommand::main, "--entity-type " + line);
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
        succeed(TopicCommand::main, "--create --topic throttled --replica-assignment 1");
        for (int i = 0; i < 8; i++) {
            assertTrue(cluster.node(1)
                    .append("throttled", 0, "x".repeat(500_000))
                    .getFirst()
                    .hasAppended());
        }
        var moves = "--reassignment-json-file " + Files.writeString(folder.resolve("throttled.json"), """
            {"version": 1, "partitions": [{"topic": "throttled", "partition": 0, "replicas": [2]}]}
            """);
        succeed(ReassignPartitionsCommand::main, moves + " --execute --throttle 1000");
        assertEquals(1024, rate());
        assertContains("leader.replication.throttled.rate=1000 ", configs("brokers --entity-name 1 --describe"));
        assertContains("still in progress", succeed(ReassignPartitionsCommand::main, moves + " --verify"));

        succeed(ReassignPartitionsCommand::main, moves + " --execute --additional --throttle 50000000");
        await(() ->
                succeed(ReassignPartitionsCommand::main, moves + " --verify").contains("Clearing broker-level"));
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
