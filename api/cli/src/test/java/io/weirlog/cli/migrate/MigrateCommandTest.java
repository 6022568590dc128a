package io.weirlog.cli.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.weirlog.cli.Console;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.FreePorts;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The command against a node that speaks Kafka's protocol, which starts faster than a Kafka. The module `bench` moves
/// topics from a real one.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class MigrateCommandTest {
    private static final int KAFKA_PORT = FreePorts.next();

    @TempDir
    private static Path folder;

    @AutoClose
    private TestNode source;

    @AutoClose
    private TestNode target;

    @AutoClose
    private WeirlogClient original;

    @AutoClose
    private WeirlogClient copy;

    @BeforeAll
    void start() throws Exception {
        source = TwoClusters.servingKafka(folder.resolve("source"), KAFKA_PORT).start();
        target = NodeSetup.in(folder.resolve("target"))
                .withVariable("WEIRLOG_TOPIC_DEFAULTS_SEGMENT_MS", "3600000")
                .start();
        original = WeirlogClient.connect(source.clientAddress());
        copy = WeirlogClient.connect(target.clientAddress());
    }

    private Console migrate(String topic, String... options) {
        var arguments = new ArrayList<>(List.of("migrate", "--from", "127.0.0.1:" + KAFKA_PORT, "--topic", topic));
        arguments.addAll(List.of("-b", target.clientAddress()));
        arguments.addAll(List.of(options));
        return Console.run(arguments.toArray(String[]::new));
    }

    private static JsonObject first(Console done, String list) {
        assertEquals(0, done.code(), done.err());
        JsonArray all = JsonParser.parseString(done.out()).getAsJsonObject().getAsJsonArray(list);
        assertEquals(1, all.size());
        return all.get(0).getAsJsonObject();
    }

    private void write(String topic, String... values) {
        try (var producer = original.producer()) {
            Stream.of(values)
                    .forEach(value -> producer.send(
                                    ProducerRecord.of(topic, value).toPartition(0))
                            .join());
        }
    }

    private void create(String topic) {
        original.admin().createTopic(new NewTopic(topic, 2, 1, Map.of("retention.ms", "-1")));
        write(topic, "a", "b", "c");
    }

    @Test
    void eachRunCopiesWhatIsNew() {
        create("orders");
        var partition = new PartitionRef("orders", 0);
        original.groups().commit("readers", Map.of(partition, new GroupPosition(2, "here")));
        var begun = first(migrate("orders", "-o", "json", "-c", "durability=page-cache"), "topics");
        assertEquals("copied", begun.get("state").getAsString());
        assertEquals(3, begun.get("offsets_copied").getAsLong());
        assertEquals(3, begun.get("records_compared").getAsLong());
        var refused = Console.runWithInput("x\n", "produce", "orders", "-b", target.clientAddress());
        assertTrue(refused.err().contains("weirlog migrate --finish opens it"), refused.err());

        write("orders", "d");
        var finished = migrate("orders", "--finish", "-o", "json");
        assertEquals(1, first(finished, "topics").get("offsets_copied").getAsLong());
        assertEquals("moved", first(finished, "topics").get("state").getAsString());
        assertEquals("readers", first(finished, "groups").get("group").getAsString());
        assertEquals(
                Map.of(partition, new GroupPosition(2, "here")), copy.groups().committed("readers"));
        var read = Console.run("consume", "orders", "-b", target.clientAddress(), "--timeout", "10ms");
        assertEquals(List.of("a", "b", "c", "d"), read.lines());
        var configs = copy.admin().describeTopic("orders").configs().stream()
                .collect(Collectors.toMap(config -> config.key(), config -> config.value()));
        assertEquals("page-cache", configs.get("durability"));
        assertEquals("-1", configs.get("retention.ms"));
        assertEquals("604800000", configs.get("segment.ms"), "it has the target's default for new topics");
        assertEquals("false", configs.get("importing"));
    }

    @Test
    @Tag("slow")
    void aTopicStaysClosedUntilAllItsGroupsAreMoved() {
        create("shared");
        var partition = new PartitionRef("shared", 0);
        original.groups().commit("billing", Map.of(partition, GroupPosition.of(1)));
        original.groups().commit("shipping", Map.of(partition, GroupPosition.of(2)));
        var begun = migrate("shared", "--finish", "--group", "billing");
        assertEquals(1, begun.code());
        assertTrue(begun.err().contains("topic shared: it stays closed: group shipping reads it"), begun.err());

        // It has gone on in Kafka: what it was moved with would make it read a record twice.
        original.groups().commit("billing", Map.of(partition, GroupPosition.of(3)));
        var behind = migrate("shared", "--finish", "--group", "shipping");
        assertEquals(1, behind.code());
        assertTrue(behind.err().contains("it stays closed: group billing reads it"), behind.err());

        assertEquals(1, migrate("shared", "--finish", "--group", "none").code());
        var finished = migrate("shared", "--finish", "--group", "billing", "-o", "json");
        assertEquals("moved", first(finished, "topics").get("state").getAsString());
        assertEquals(Map.of(partition, GroupPosition.of(3)), copy.groups().committed("billing"));
        assertEquals(Map.of(partition, GroupPosition.of(2)), copy.groups().committed("shipping"));
    }

    @Test
    @Tag("slow")
    void aMovedGroupKeepsWhatItHasCommittedInWeirlogSince() {
        create("twice");
        var partition = new PartitionRef("twice", 0);
        var early = List.of("ahead", "rewound", "both", "resumed");
        early.forEach(group -> original.groups().commit(group, Map.of(partition, GroupPosition.of(1))));
        original.groups().commit("late", Map.of(partition, GroupPosition.of(1)));
        assertEquals(
                1,
                migrate("twice", "--finish", "--group", String.join("|", early)).code());

        copy.groups().commit("ahead", Map.of(partition, GroupPosition.of(3)));
        copy.groups().commit("rewound", Map.of(partition, GroupPosition.of(0)));
        copy.groups().commit("both", Map.of(partition, GroupPosition.of(3)));
        original.groups().commit("both", Map.of(partition, GroupPosition.of(2)));
        original.groups().commit("resumed", Map.of(partition, GroupPosition.of(2)));
        // A trial with the copy, before the group was moved: its program has not processed these records.
        copy.groups().commit("late", Map.of(partition, GroupPosition.of(3)));

        migrate("twice", "--finish").succeeded();
        Map.of("ahead", 3, "rewound", 0, "both", 3, "resumed", 2, "late", 1)
                .forEach((group, offset) -> assertEquals(
                        Map.of(partition, GroupPosition.of(offset)),
                        copy.groups().committed(group),
                        group));
    }

    @Test
    void anotherTopicOfTheSameNameIsNoticed() {
        create("again");
        assertEquals(0, migrate("again").code());
        original.admin().deleteTopic("again");
        create("again");
        var refused = migrate("again");
        assertEquals(1, refused.code());
        assertTrue(refused.err().contains("topic again: it was deleted and recreated in Kafka"), refused.err());
    }

    @Test
    @Tag("slow")
    void aCopyThatDiffersIsNoticed() {
        create("altered");
        copy.admin().createTopic(new NewTopic("altered", 2, 1, Map.of("importing", "true")));
        try (var other = copy.importTo(new PartitionRef("altered", 0), 0)) {
            other.append(ImportedBatches.of(0, 2, 1_700_000_000_000L, 1));
            other.flush();
        }
        var refused = migrate("altered");
        assertEquals(1, refused.code());
        assertTrue(refused.err().contains("topic altered: altered-0 lacks the record at offset 0"), refused.err());
        assertTrue(refused.out().contains("not moved"), refused.out());
    }

    /// As after an unclean election in Kafka: the records that were compared are not those that it has now.
    @Test
    void anOriginalThatWasCutAndHasGrownAgainIsNoticed() {
        create("cut");
        assertEquals(0, migrate("cut").code());
        var partition = new PartitionRef("cut", 0);
        var mark = Objects.requireNonNull(
                copy.groups().committed("weirlog-migrate").get(partition));
        assertEquals(3, mark.nextOffset());
        copy.admin().deleteTopic("cut");
        copy.admin().createTopic(new NewTopic("cut", 2, 1, Map.of("importing", "true")));
        try (var other = copy.importTo(partition, 0)) {
            other.append(ImportedBatches.of(0, 3, 1_700_000_000_000L, 0, 1, 2));
            other.flush();
        }
        assertEquals(Map.of(), copy.groups().commit("weirlog-migrate", Map.of(partition, mark)));
        var refused = migrate("cut", "--finish");
        assertEquals(1, refused.code());
        assertTrue(refused.err().contains("topic cut: the copy of the record at offset 0"), refused.err());
    }

    @Test
    void whatIsWrongIsSaidAtOnce() throws IOException {
        assertEquals(
                Console.failure(2, "name the Kafka cluster: --from host:port; see weirlog migrate --help"),
                Console.run("migrate"));
        assertEquals(
                Console.failure(1, "no such file: " + folder.resolve("none")),
                Console.run("migrate", "--from-config", folder.resolve("none").toString()));
        assertEquals(Console.failure(1, "the Kafka cluster has no such topic"), migrate("nothing"));

        var impatient = Files.writeString(
                folder.resolve("impatient.properties"),
                "bootstrap.servers=127.0.0.1:%d\ndefault.api.timeout.ms=300\nrequest.timeout.ms=300\n"
                        .formatted(FreePorts.next()));
        var unreached = Console.run("migrate", "--from-config", impatient.toString(), "-b", target.clientAddress());
        assertEquals(1, unreached.code());
        assertTrue(unreached.err().startsWith("weirlog: Kafka: its topics cannot be listed: "), unreached.err());
        assertEquals(1, unreached.err().lines().count(), unreached.err());
    }
}
