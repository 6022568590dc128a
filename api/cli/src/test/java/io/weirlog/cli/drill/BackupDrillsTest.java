package io.weirlog.cli.drill;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.client.Isolation;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.Transaction;
import io.weirlog.client.TransactionOptions;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A topic or the whole cluster is lost while a transaction is open in that topic.
@Tag("slow")
class BackupDrillsTest extends DrillBase {
    private static final String INVOICES = "invoices";

    @Test
    @Drill(
            of = "guides/backups.md#records-from-a-copy",
            runs = {"log export", "topic create", "produce"})
    @Drill(
            of = "guides/backups.md#a-deleted-topic",
            runs = {"archive list", "archive restore"})
    void aDeletedTopicReturnsFromACopyAndFromTheArchive() throws Exception {
        var records = beginWithInvoices();
        try (var producer = topics.client().transactions("billing")) {
            assertThrows(
                    CancellationException.class,
                    () -> producer.run(transaction -> {
                        writeUncommitted(transaction);
                        var copy = copyOf(2);
                        topics.client().admin().deleteTopic(INVOICES);

                        operator.run("log export", "copy", copy);
                        operator.run("topic create");
                        operator.run("produce");

                        assertContains(operator.run("archive list"), INVOICES);
                        var declined =
                                operator.improvise("archive restore invoices").toString();
                        assertContains(declined, "planned");
                        assertContains(declined, "nothing was restored");
                        assertContains(operator.run("archive restore"), "restored 1 topic");
                        throw new CancellationException();
                    }));
        }

        assertContinues("recovered", records);
        assertContinues(INVOICES, records);
        assertRecovered();
    }

    @Test
    @Drill(of = "guides/backups.md#records-from-the-archive", runs = "log export invoices")
    @Drill(
            of = "guides/backups.md#a-lost-cluster",
            runs = {"archive list", "archive restore"})
    @Drill(of = "guides/backups.md#delayed-jobs")
    @Drill(of = "guides/backups.md#if-a-restore-fails")
    @Drill(
            of = "guides/backups.md#releasing-the-old-backup",
            runs = {"archive release", "archive adopt"})
    void aLostClusterIsRestoredOnFewerBrokers() throws Exception {
        var records = beginWithInvoices();
        var reminder = ProducerRecord.of(INVOICES, "reminder");
        topics.client().queues().put(List.of(reminder, reminder), Duration.ofDays(30));
        await(() -> operator.improvise("archive flush").code() == 0);
        var impatient = TransactionOptions.builder("billing")
                .timeout(Duration.ofSeconds(5))
                .build();
        try (var producer = topics.client().transactions(impatient)) {
            assertThrows(
                    CancellationException.class,
                    () -> producer.run(transaction -> {
                        writeUncommitted(transaction);
                        nodes.close();
                        throw new CancellationException();
                    }));
        }
        end();
        moveAway(dataDir(1));

        operator.run("log export invoices", "archive", store());
        assertEquals(
                records,
                Files.readAllLines(folder.resolve("invoices.jsonl")).stream()
                        .sorted()
                        .toList());
        beginIdle(archived(1));
        operator.awaitOutput("archive list", "shop");
        assertContains(operator.run("archive restore"), "restored 5 topics, 2 delayed jobs");
        assertContains(
                operator.improvise("archive restore --from shop -o json").out(), "\"state\":\"restored before\"");
        operator.run("archive restore");
        // A discarded cluster of version 0.3.0 has left this mark.
        Files.writeString(find(store(), "restored-by").getFirst().resolve("trial.5f1c09a2d7"), "trial.5f1c09a2d7");
        operator.run("archive release");
        await(() -> operator.improvise("archive adopt shop").err().contains("nothing was adopted"));
        operator.run("archive adopt");

        assertContinues(INVOICES, records);
        // This topic of the load had no archive, and `min.insync.replicas=2`.
        topics.assertContinues("open", 0, 0);
        awaitHealthy();
        operator.assertAllRan();
    }

    @Test
    @Drill(of = "guides/backups.md#another-history-in-the-archive", runs = "archive resume --newer-heads")
    void copiesOfAllNodesContinueAfterTheNewerRecords() throws Exception {
        Files.createDirectory(store());
        beginIdle(archived(3));
        topics.client().admin().createTopic(new NewTopic(INVOICES, 1, 3, Map.of("remote.storage.enable", "true")));
        write(ProducerRecord.of(INVOICES, "before the copy"));
        List.of(3, 2, 1).forEach(nodes::stop);
        var copies = List.of(copyOfStopped(1), copyOfStopped(2), copyOfStopped(3));
        nodes.start(1, 2, 3);
        write(ProducerRecord.of(INVOICES, "after the copy"));
        await(() -> operator.improvise("log export invoices --archive " + store())
                .err()
                .contains("exported 2 records"));
        var records = records(INVOICES, 2);
        end();
        for (int node = 1; node <= 3; node++) {
            replace(dataDir(node), copies.get(node - 1));
        }
        beginIdle(nodes);
        awaitHealthy();
        for (var line : List.of("archive status", "explain cluster", "cluster health")) {
            await(line, () -> operator.improvise(line).toString().contains("--newer-heads"));
        }

        assertContains(operator.run("archive resume --newer-heads"), "took 1 of 1 newer head");

        assertContinues(INVOICES, records);
        await(() -> operator.improvise("recovery end --yes").code() == 0);
        awaitHealthy();
        operator.assertAllRan();
    }

    @Test
    @Drill(
            of = "guides/backups.md#an-earlier-time",
            runs = {"archive checkpoints", "archive restore"})
    void deletedRecordsReturnBesideTheirTopic() throws Exception {
        var records = beginWithInvoices();
        topics.client().admin().deleteRecords(Map.of(new PartitionRef(INVOICES, 0), 2L));
        operator.awaitOutput("archive checkpoints", "a deletion of records in invoices");
        var line = operator.improvise("archive checkpoints --archive " + store()).lines().stream()
                .filter(one -> one.contains(INVOICES))
                .findFirst()
                .orElseThrow();
        var time = line.substring(0, line.indexOf(' '));

        assertContains(
                operator.improvise("log export invoices --archive " + store() + " --at " + time)
                        .err(),
                "exported 4 records");
        assertContains(operator.run("archive restore", "2026-03-02T09:14:00Z", time), "restored 1 topic");
        assertContinues("recovered", records);
        assertRecovered();
    }

    private Path store() {
        return folder.resolve("archive");
    }

    private TestCluster archived(int size) {
        return cluster(size, 1)
                .with(NodeKeys.CLUSTER_ID, "shop")
                .with(ArchiveKeys.ARCHIVE_URL, store().toString())
                .with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "50")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "200");
    }

    /// Returns the four records as JSON, once a checkpoint has them.
    private List<String> beginWithInvoices() throws IOException {
        Files.createDirectory(store());
        begin(archived(3));
        topics.client().admin().createTopic(new NewTopic(INVOICES, 2, 3, Map.of("remote.storage.enable", "true")));
        for (int i = 0; i < 4; i++) {
            write(ProducerRecord.of(INVOICES, "key " + i, "value " + i)
                    .toPartition(i % 2)
                    .withHeader("from", "shop".getBytes(StandardCharsets.UTF_8)));
        }
        // Without a time, an export also has the uploads after the last checkpoint.
        await(() -> operator.improvise("log export invoices --archive " + store() + " --at " + Instant.now())
                .err()
                .contains("exported 4 records"));
        return records(INVOICES, 4);
    }

    private void write(ProducerRecord record) {
        try (var producer = topics.client().producer()) {
            producer.send(record).join();
        }
    }

    private void writeUncommitted(Transaction transaction) {
        transaction.send(ProducerRecord.of(INVOICES, "uncommitted").toPartition(0));
        try (var consumer = topics.consumer(INVOICES, Isolation.READ_UNCOMMITTED)) {
            await(() -> Topics.poll(consumer).contains("uncommitted"));
        }
    }

    private void assertContinues(String topic, List<String> old) {
        write(ProducerRecord.of(topic, "afterwards").toPartition(0));
        var all = records(topic, old.size() + 1);
        assertEquals(
                old, all.stream().filter(line -> !line.contains("afterwards")).toList());
    }

    private List<String> records(String topic, int count) {
        var read = operator.improvise("consume " + topic + " --from earliest -n " + count + " --timeout 30s -o json");
        assertEquals(count, read.lines().size(), read::toString);
        return read.lines().stream()
                .map(line -> line.replace(topic, INVOICES))
                .sorted()
                .toList();
    }
}
