package io.weirlog.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.NodeStartException;
import io.weirlog.server.fixture.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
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
import org.junit.jupiter.api.io.TempDir;

/// What Kafka's shell scripts run, with what people see of it.
@Tag("slow")
class ShellCommandsTest {
    @TempDir
    private static Path folder;

    @AutoClose
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws NodeStartException {
        cluster = KafkaSetup.cluster(folder, 2).startAll();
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
}
