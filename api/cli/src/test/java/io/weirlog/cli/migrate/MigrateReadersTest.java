package io.weirlog.cli.migrate;

import static io.weirlog.cli.migrate.TwoClusters.assertSays;
import static io.weirlog.cli.migrate.TwoClusters.config;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.GroupPosition;
import io.weirlog.client.JobResult;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.FreePorts;
import io.weirlog.kafka.KafkaPort;
import io.weirlog.kafka.migrate.SourceGroup;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// No reader of a moved topic skips a record.
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
class MigrateReadersTest {
    @AutoClose
    private TwoClusters clusters;

    private WeirlogClient original;
    private WeirlogClient copy;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        clusters = new TwoClusters(folder);
        original = clusters.source.client();
        copy = clusters.target.client();
    }

    @Test
    void hiddenGroupsAndTopicsAreUnproved(@TempDir Path folder) throws Exception {
        int port = FreePorts.next();
        var login = Files.writeString(
                folder.resolve("login"), """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-256
                sasl.jaas.config=%s required username="ann" password="pencil";
                """.formatted("org.apache.kafka.common.security.scram.ScramLoginModule"));
        BiFunction<Integer, String, String> migrate = (code, line) -> TwoClusters.migrate(
                port,
                clusters.target,
                code,
                "nothing",
                Stream.concat(Stream.of("--from-config", login.toString(), "--topic"), Stream.of(line.split(" ", -1)))
                        .toArray(String[]::new));
        try (var secured = NodeSetup.secured(folder, "on")
                .with(NodeKeys.KAFKA_PORT, Integer.toString(port))
                .serving(KafkaPort::new)
                .start()) {
            List.of("bills", "bills.old", "secret").forEach(topic -> secured.create(topic, 1));
            secured.write("bills", 0, 0, 100);
            var position = Map.of(new PartitionRef("bills", 0), GroupPosition.of(40));
            secured.client().groups().commit("billing", position);
            secured.client().admin().access().createUser("ann", "pencil".toCharArray());
            allow(secured, AccessOperation.READ, ResourceType.TOPIC, "bills*");
            allow(secured, AccessOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "bills*");
            assertSays("DESCRIBE on the cluster", migrate.apply(1, "bills --finish"));
            assertSays("DESCRIBE on the cluster", migrate.apply(1, "bills --dry-run"));
            assertSays("left behind", migrate.apply(0, "bills.old --finish --skip-hidden-groups"));

            allow(secured, AccessOperation.DESCRIBE, ResourceType.CLUSTER, AccessRule.CLUSTER);
            assertSays("DESCRIBE on group billing", migrate.apply(1, "bills --finish"));
            assertEquals("true", config(clusters.target, "bills", "importing"));

            allow(secured, AccessOperation.DESCRIBE, ResourceType.GROUP, "billing");
            assertEquals("", migrate.apply(0, "bills --finish"));
            assertEquals(position, copy.groups().committed("billing"));
            assertSays("topic secret: Kafka hides it", migrate.apply(1, ".*"));
        }
    }

    private static void allow(TestNode node, AccessOperation operation, ResourceType type, String name) {
        node.client()
                .admin()
                .access()
                .alterRules(List.of(), List.of(AccessRule.allow("ann", operation, type, name)), true);
    }

    private void share(String group, String topic, long start) throws Exception {
        clusters.sourceAdmin
                .alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 0), start))
                .all()
                .get();
    }

    private ConfigResource configure(String group, String key, String value) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        clusters.sourceAdmin
                .incrementalAlterConfigs(Map.of(resource, List.of(change)))
                .all()
                .get();
        return resource;
    }

    private void assertSameConfigs(ConfigResource group) throws Exception {
        assertEquals(
                clusters.sourceAdmin.describeConfigs(List.of(group)).all().get(),
                clusters.targetAdmin.describeConfigs(List.of(group)).all().get());
    }

    private void awaitReady(String queue, long jobs) {
        Await.await(
                jobs + " jobs are ready",
                () -> copy.queues().describe(queue).figures().ready() == jobs);
    }

    @Test
    void aShareGroupBecomesAQueueWithItsWaitingJobs() throws Exception {
        clusters.fill("jobs", Map.of());
        clusters.fill("chores", Map.of());
        share("workers", "jobs", 40);
        share("workers", "chores", 90);
        var group = configure("workers", "share.delivery.count.limit", "9");
        assertSays("group workers reads it", clusters.migrate(1, "jobs", "--finish", "--group", "none"));
        clusters.migrate(0, "jobs", "--finish");
        awaitReady("workers", 60);
        assertSameConfigs(group);

        var queues = copy.queues();
        queues.settle(queues.take("workers", 1, Duration.ofSeconds(30)), JobResult.done());
        clusters.migrate(0, "jobs|chores", "--finish");
        awaitReady("workers", 69);
    }

    @Test
    void aConsumerGroupKeepsItsConfigs() throws Exception {
        for (var millis : List.of("50000", "55000")) {
            var topic = "news" + millis;
            original.groups().commit("patient", Map.of(clusters.fill(topic, Map.of()), GroupPosition.of(1)));
            var group = configure("patient", "consumer.session.timeout.ms", millis);
            clusters.migrate(0, topic, "--finish");
            assertSameConfigs(group);
        }
    }

    @Test
    void anotherQueueOfTheSameNameIsLeftAlone() throws Exception {
        clusters.fill("letters", Map.of());
        share("mail", "letters", 40);
        copy.queues().create("mail");
        assertSays("Weirlog has a queue of that name", clusters.migrate(1, "letters", "--dry-run"));
        assertSays("Weirlog has a queue of that name", clusters.migrate(1, "letters", "--finish"));
    }

    @Test
    void aDeadTopicMustBeMovedToo() throws Exception {
        clusters.fill("tasks", Map.of());
        clusters.fill("failures", Map.of());
        share("doers", "tasks", 40);
        var group = configure("doers", "errors.deadletterqueue.topic.name", "failures");
        assertSays("its dead topic failures", clusters.migrate(1, "tasks", "--finish"));
        clusters.migrate(0, "tasks|failures", "--dry-run");
        clusters.migrate(0, "tasks|failures", "--finish");
        assertSameConfigs(group);
    }

    @Test
    void aMissedGroupMovesLaterAndNoOtherIsSetBack() {
        var partition = clusters.fill("late", Map.of());
        var at40 = Map.of(partition, GroupPosition.of(40));
        var at100 = Map.of(partition, GroupPosition.of(100));
        List.of("missed", "hasty", "moved", "retired")
                .forEach(group -> original.groups().commit(group, at40));
        clusters.migrate(0, "late", "--finish", "--skip-group", "missed|hasty");
        copy.groups().commit("moved", at100);
        copy.groups().commit("hasty", at100);
        copy.groups().delete("retired");

        assertSays("may have skipped", clusters.migrate(1, "late", "--finish"));
        assertEquals(at40, copy.groups().committed("missed"));
        assertEquals(at100, copy.groups().committed("moved"));
        assertTrue(copy.groups().list().groups().stream()
                .noneMatch(one -> one.group().equals("retired")));

        copy.groups().commit("missed", at100);
        copy.groups().delete("hasty");
        clusters.migrate(0, "late", "--finish");
        assertEquals(at40, copy.groups().committed("hasty"));
        assertEquals(at100, copy.groups().committed("missed"));
    }

    @Test
    void aConsumerGroupMovesWithoutConfigsThatCannotBeCarried() throws Exception {
        var at40 = Map.of(clusters.fill("prints", Map.of()), GroupPosition.of(40));
        original.groups().commit("printer", at40);
        configure("printer", "consumer.session.timeout.ms", "50000");
        copy.queues().create("printer");
        assertSays("are left out", clusters.migrate(0, "prints", "--finish"));
        assertEquals(at40, copy.groups().committed("printer"));

        var notes = new StringBuilder();
        var hidden = new SourceGroup("modest", SourceGroup.Type.CONSUMER, false, Map.of(), Optional.empty());
        new TargetGroups(copy).move(hidden, at40, notes::append);
        assertSays("DESCRIBE_CONFIGS", notes.toString());
        assertEquals(at40, copy.groups().committed("modest"));
    }
}
