package io.weirlog.cli.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.cli.Console;
import io.weirlog.client.GroupListing;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.TopicConfig;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Moves what Kafka's clients can store and gRPC clients cannot. The source is a node's Kafka port.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class MigrateEdgesTest {
    private final int kafkaPort = FreePorts.next();
    private final String from = "127.0.0.1:" + kafkaPort;

    @AutoClose
    private TestNode source;

    @AutoClose
    private TestNode target;

    @AutoClose
    private Admin kafka;

    /// Kafka's Java client refuses negative offsets, which other clients commit.
    private static final class AnyOffset extends OffsetAndMetadata {
        private static final long serialVersionUID = 1;
        private final long any;

        AnyOffset(long any) {
            super(0);
            this.any = any;
        }

        @Override
        public long offset() {
            return any;
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        source = TwoClusters.servingKafka(folder.resolve("source"), kafkaPort).start();
        target = NodeSetup.in(folder.resolve("target")).start();
        kafka = Admin.create(Map.of("bootstrap.servers", from));
    }

    private Console migrate(int code, String topic, String... options) {
        var arguments =
                new ArrayList<>(List.of("migrate", "--from", from, "--topic", topic, "-b", target.clientAddress()));
        arguments.addAll(List.of(options));
        var done = Console.run(arguments.toArray(String[]::new));
        assertEquals(code, done.code(), done.err());
        return done;
    }

    /// Moves a topic, and expects each text from the dry run and from the move.
    private void moveSaying(String topic, String... texts) {
        var foreseen = migrate(0, topic, "--dry-run").err();
        assertTrue(target.client().admin().listTopics().stream()
                .noneMatch(one -> one.name().equals(topic)));
        var said = migrate(0, topic, "--finish").err();
        for (var text : texts) {
            assertTrue(foreseen.contains(text), foreseen);
            assertTrue(said.contains(text), said);
        }
    }

    private void create(String topic, Map<String, String> configs) throws Exception {
        kafka.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(configs)))
                .all()
                .get();
    }

    private void fill(String topic) throws Exception {
        create(topic, Map.of());
        source.append(topic, 0, "a", "b", "c");
    }

    private void commit(String group, String topic, long offset) throws Exception {
        kafka.alterConsumerGroupOffsets(group, Map.of(new TopicPartition(topic, 0), new AnyOffset(offset)))
                .all()
                .get();
    }

    private void assertMoved(String group, String topic, long offset) {
        assertEquals(
                Map.of(new PartitionRef(topic, 0), GroupPosition.of(offset)),
                target.client().groups().committed(group));
    }

    private Set<String> groups() {
        return target.client().groups().list().groups().stream()
                .map(GroupListing::group)
                .collect(Collectors.toSet());
    }

    @Test
    void anOffsetBeyondTheEndSkipsNothing() throws Exception {
        fill("short");
        commit("far", "short", 50);
        moveSaying("short", "group far has committed an offset beyond the end");
        assertMoved("far", "short", 0);
    }

    @Test
    void aLateGroupThatHasReadBeyondTheMoveBeginsAtItsEnd() throws Exception {
        fill("late");
        moveSaying("late");
        source.append("late", 0, "d");
        commit("behind", "late", 4);
        migrate(1, "late", "--finish");
        assertMoved("behind", "late", 3);
    }

    @Test
    void negativeOffsetsKeepTheirMeaning() throws Exception {
        fill("reset");
        source.client().admin().deleteRecords(Map.of(new PartitionRef("reset", 0), 1L));
        commit("rewound", "reset", -2);
        commit("unset", "reset", -1);
        moveSaying("reset", "group rewound has committed -2", "group unset has committed a negative offset");
        assertMoved("rewound", "reset", 1);
        assertTrue(!groups().contains("unset"));
    }

    @Test
    void groupsOfAnyIdAreMoved() throws Exception {
        fill("named");
        var ids = List.of("", "g".repeat(255), "trailing ");
        for (var id : ids) {
            commit(id, "named", 2);
        }
        moveSaying("named");
        ids.forEach(id -> assertMoved(id, "named", 2));
    }

    @Test
    void aGroupCanBeLeftBehind() throws Exception {
        fill("old");
        commit("forgotten", "old", 1);
        commit("wanted", "old", 2);
        var closed = migrate(1, "old", "--dry-run", "--group", "wanted").err();
        assertTrue(closed.contains("group forgotten reads it") && closed.contains("--skip-group"), closed);
        var done = migrate(0, "old", "--finish", "--skip-group", "forgot.*");
        assertTrue(done.err().contains("group forgotten is left behind"), done.err());
        assertMoved("wanted", "old", 2);
        assertTrue(!groups().contains("forgotten"));
    }

    @Test
    void configsBecomeTheNearestOnes() throws Exception {
        create("wide", Map.of("max.message.bytes", "104857600", "min.insync.replicas", "3", "cleanup.policy", ""));
        assertTrue(migrate(0, "wide", "--dry-run").err().contains("max.request.bytes"));
        moveSaying(
                "wide",
                "max.message.bytes=104857600 becomes 67108864",
                "min.insync.replicas becomes 1",
                "empty cleanup.policy");
        var configs = target.client().admin().describeTopic("wide").configs().stream()
                .collect(Collectors.toMap(TopicConfig::key, TopicConfig::value));
        Map.of(
                        "max.message.bytes",
                        "67108864",
                        "min.insync.replicas",
                        "1",
                        "cleanup.policy",
                        "delete",
                        "retention.ms",
                        "-1")
                .forEach((key, value) -> assertEquals(value, configs.get(key), key));
    }

    @Test
    void timesBefore1970AreCopied() {
        var partition = new PartitionRef("history", 0);
        source.create("history", 1, Map.of("importing", "true", "retention.ms", "-1"));
        try (var writer = source.client().importTo(partition, 0)) {
            writer.append(ImportedBatches.of(0, 3, -86_400_000, 0, 1, 2));
            writer.append(ImportedBatches.of(3, 5, -86_400_000, 3, 4));
            writer.flush();
        }
        source.client().admin().alterTopic("history", Map.of(), Set.of("importing"));
        source.client().admin().deleteRecords(Map.of(partition, 1L));
        var done = migrate(0, "history", "--finish").out();
        assertTrue(done.lines().anyMatch(line -> line.matches("history +1 +4 +4 +moved")), done);
    }

    @Test
    void aDryRunNamesWhatCannotBeMoved() throws Exception {
        fill("taken");
        fill("replicated");
        target.create("taken", 1);
        var said = migrate(1, "taken|replicated", "--dry-run", "-r", "2").err();
        assertTrue(said.contains("topic taken: Weirlog has a topic of that name"), said);
        assertTrue(said.lines().anyMatch(line -> line.matches(".*topic replicated: .*replication factor.*")), said);
    }

    @Test
    void anyPropertiesFileOfKafkaIsRead(@TempDir Path folder) throws Exception {
        fill("configured");
        for (var line : List.of("request.timeout.ms=60000", "default.api.timeout.ms=15000", "# M\u00fcller")) {
            var file = Files.writeString(folder.resolve("client.properties"), line);
            migrate(0, "configured", "--dry-run", "--from-config", file.toString());
        }
        var latin = Files.writeString(folder.resolve("latin.properties"), "# M\u00fcller", ISO_8859_1);
        var refusal = migrate(1, "configured", "--dry-run", "--from-config", latin.toString())
                .err();
        assertTrue(refusal.contains("has invalid UTF-8 at line 1, column 4: save it as UTF-8"), refusal);
    }
}
