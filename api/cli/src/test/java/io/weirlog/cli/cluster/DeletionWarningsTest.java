package io.weirlog.cli.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.weirlog.cli.Console;
import io.weirlog.client.NewTopic;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Commands say that records will be deleted before it happens.
@Tag("slow")
@Timeout(120)
class DeletionWarningsTest {
    @AutoClose
    private static TestCluster cluster;

    private static WeirlogClient client;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = new TestCluster(folder, 2, 1)
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("store").toString())
                .with(NodeSetup.ARCHIVES_NEW_TOPICS, "false")
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                .startAll();
        client = cluster.node(1).client();
    }

    private static String[] words(String line) {
        return (line + " -b " + cluster.node(1).clientAddress()).split(" ");
    }

    private static Console done(String line) {
        return Console.run(words(line)).succeeded();
    }

    private static void write(String topic, int partition, int count, Duration age) {
        try (var producer = client.producer()) {
            for (int i = 0; i < count; i++) {
                var _ = producer.send(ProducerRecord.of(topic, "k", "v")
                        .toPartition(partition)
                        .at(System.currentTimeMillis() - age.toMillis()));
            }
        }
    }

    /// A busy leader may stay uncounted in one attempt.
    private static void awaitDryRun(String change, String said) {
        var line = "topic alter " + change + " --dry-run";
        await(() -> done(line).out(), () -> done(line).lines().contains(said));
    }

    private static String retention(String topic) {
        return cluster.node(1).describe(topic).getConfigsList().stream()
                .filter(config -> config.getKey().equals("retention.ms"))
                .findAny()
                .orElseThrow()
                .getValue();
    }

    @Test
    void aDryRunCountsTheRecordsOfAllLeaders() {
        done("topic create counted -p 2 -r 1 -c retention.ms=-1 -c segment.ms=60d");
        write("counted", 0, 3, Duration.ofDays(30));
        write("counted", 1, 2, Duration.ofDays(30));
        write("counted", 1, 5, Duration.ZERO);

        awaitDryRun(
                "counted -c retention.ms=30",
                "Retention will delete 10 of the 10 records of topic counted at its next check: it keeps 30 milliseconds.");
        awaitDryRun(
                "counted --delete-config retention.ms",
                "Retention will delete 5 of the 10 records of topic counted later, with the last write of their"
                        + " segment: it keeps 7 days.");
        awaitDryRun(
                "counted -c cleanup.policy=compact",
                "Compaction will delete all but the latest record of each key, among 10 of the 10 records of topic counted.");
        awaitDryRun("counted -c retention.ms=40d", "This change deletes no stored record now.");
        await(() -> JsonParser.parseString(done("topic alter counted -c retention.ms=7d --dry-run -o json")
                                .out())
                        .getAsJsonObject()
                        .get("records_max")
                        .getAsLong()
                == 5);
        assertEquals("-1", retention("counted"));
    }

    @Test
    void aSizeAndANewPolicyDeleteWholeSegments() {
        done("topic create sized -r 1 -c cleanup.policy=compact -c segment.bytes=1MiB -c retention.bytes=1");
        try (var producer = client.producer()) {
            for (int i = 0; i < 3; i++) {
                producer.send(ProducerRecord.of("sized", "k" + i, "v".repeat(600_000)))
                        .join();
            }
        }
        awaitDryRun(
                "sized -c cleanup.policy=compact,delete",
                "Retention will delete 2 of the 3 records of topic sized at its next check: it keeps 7 days, and 1 byte of"
                        + " each partition.");
    }

    @Test
    void archivedRecordsCount() {
        done("topic create tiered -r 1 -c retention.ms=-1 -c remote.storage.enable=true");
        write("tiered", 0, 4, Duration.ofDays(30));
        await(() -> Console.run(words("archive flush tiered")).code() == 0);
        write("tiered", 0, 1, Duration.ZERO);
        await(() -> Console.run(words("archive flush tiered")).code() == 0);
        assertEquals("", done("topic alter tiered -c local.retention.bytes=0").err());

        awaitDryRun(
                "tiered -c remote.storage.enable=false -c remote.log.delete.on.disable=true",
                "Only the archive has 5 of the 5 records of topic tiered: those beyond local.retention.ms and"
                        + " local.retention.bytes will be deleted with it.");
        awaitDryRun("tiered -c retention.ms=1d", "This change deletes no stored record now.");
        awaitDryRun(
                "tiered -c retention.ms=30",
                "Retention will delete 5 of the 5 records of topic tiered at its next check: it keeps 30 milliseconds.");
    }

    @Test
    void aChangeThatDeletesNeedsConsent() {
        done("topic create asked -r 1 -c retention.ms=-1");
        write("asked", 0, 1, Duration.ZERO);
        var declined = Console.runAtTerminal("n\n", words("topic alter asked -c retention.ms=30"));
        assertEquals(1, declined.code());
        assertTrue(declined.err().contains("Change topic asked? [y/N]"), declined.err());
        assertEquals("-1", retention("asked"));

        var altered = "altered topic asked, with 1 partition\n";
        assertEquals(
                new Console(0, altered, ""),
                Console.runAtTerminal("", words("topic alter asked -c max.message.bytes=5000")));
        assertEquals(
                1, Console.run(words("topic alter asked -c retention.ms=30")).code());
        assertEquals("-1", retention("asked"));
        var scripted = done("topic alter asked -c retention.ms=30 --yes");
        assertEquals(altered, scripted.out());
        assertTrue(scripted.err().matches("weirlog: .* delete .* topic asked .*\n"), scripted.err());
        assertEquals("30", retention("asked"));
    }

    @Test
    void aRestoreTakesOnlyTheNameThatWasShown() {
        done("topic create undone -r 1");
        write("undone", 0, 2, Duration.ZERO);
        done("topic delete undone");
        await(() -> done("trash list undone").out().contains(" complete "));
        assertTrue(done("trash empty undone --dry-run").out().contains("1 entry is erased"));

        var stale =
                Console.runWithLateInput(() -> done("topic create undone -r 1"), "y\n", words("trash restore undone"));

        assertEquals(1, stale.code(), stale::toString);
        assertTrue(stale.err().contains("has changed since the plan"), stale::toString);
        assertTrue(stale.out().matches("(?s).*\\nundone +planned.*\\nundone.restored +planned.*"), stale::toString);
        assertFalse(done("topic list").out().contains("undone.restored"));
        Console.runWithInput("y\n", words("trash restore undone")).succeeded();
        assertEquals(2, cluster.node(1).values("undone.restored", 0).size());
    }

    @Test
    void aDeletionWithTooFewReplicasIsRefusedBeforeItsQuestion() {
        done("topic create short -r 2 -c min.insync.replicas=2");
        write("short", 0, 2, Duration.ZERO);
        cluster.stop(2);
        try {
            var line = words("topic delete-records short --before 1");
            await(
                    () -> Console.run(line).toString(),
                    () -> Console.run(line).err().contains("min.insync.replicas"));
        } finally {
            cluster.start(2);
        }
    }

    @Test
    void aUserWhoMayNotSeeOffsetsLearnsNoCounts(@TempDir Path folder) throws Exception {
        try (var node = NodeSetup.secured(folder, "on").start()) {
            node.client().admin().createTopic(NewTopic.named("hidden"));
            var admin = " -b " + node.clientAddress() + " --token=" + NodeSetup.ADMIN_TOKEN;
            Console.runWithInput("a long password\n", ("user add --password-file - ann" + admin).split(" "));
            Console.run(("acl add ann --operation alter_configs:topic:hidden" + admin).split(" "));
            var token =
                    Console.run(("token create ann" + admin).split(" ")).out().strip();
            var said = Console.run(("topic alter hidden -c retention.ms=30 -y -b " + node.clientAddress() + " --token="
                                    + token)
                            .split(" "))
                    .succeeded();
            assertTrue(said.err().endsWith("counting them needs DESCRIBE on the topic\n"), said.err());
        }
    }
}
