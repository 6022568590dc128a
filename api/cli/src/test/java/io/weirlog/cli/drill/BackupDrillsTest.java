package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.weirlog.client.Isolation;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.Transaction;
import io.weirlog.client.TransactionBlock;
import io.weirlog.client.TransactionOptions;
import io.weirlog.client.TransactionalProducer;
import io.weirlog.server.fixture.TestCluster;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// An archived topic, its records, the whole cluster or the store of its archive are lost, mostly while a transaction
/// is open.
@Tag("slow")
class BackupDrillsTest extends LocalDrill {
    private static final String INVOICES = "invoices";
    private static final String STORE = "/mnt/archive";
    private static final Map<String, String> UNARCHIVED = Map.of("remote.storage.enable", "false");

    private String clusterId = "";

    @BeforeEach
    void hideValuesOfThisRun() {
        operator.varying("(?<=shop\\.)\\p{XDigit}+")
                .varying("(?<=read )\\d+(?= objects)")
                .varying("(?<=producer )\\d+");
    }

    @Test
    @Drill(of = "runbooks/archive-fails.md#symptoms", runs = "cluster health", withOutput = true)
    @Drill(of = "runbooks/archive-fails.md#the-store-fails", withOutput = true)
    @Drill(of = "runbooks/archive-fails.md#uploads-are-late", withOutput = true)
    @Drill(of = "runbooks/archive-fails.md#the-store-has-lost-records", withOutput = true)
    @Drill(of = "runbooks/archive-fails.md#verify", withOutput = true)
    void theStoreVanishesLagsAndLosesAnObject() throws Exception {
        beginIdle(archived(1));
        flush();
        topics.create(INVOICES, Map.of(), 1);
        var objects = new LinkedHashSet<Path>();
        for (int offset = 0; offset < 2; offset++) {
            topics.write(INVOICES, offset, offset + 1);
            flush();
            filesBelow(store().toFile())
                    .filter(file -> file.toString().endsWith(".records"))
                    .forEach(objects::add);
        }

        var unmounted = moveAway(store());
        topics.write(INVOICES, 2, 3);
        operator.awaitStep("explain broker", "cannot use the archive's store");
        operator.awaitSuccess("cluster health");
        operator.awaitStep("archive status", "partition 0: the folder");
        Files.move(unmounted, store());
        operator.step("archive check", "/etc/weirlog/weirlog.yaml", bundles.installed(1, "weirlog.yaml"));
        flush();

        try (var producer = billing()) {
            producer.run(transaction -> {
                writeUncommitted(transaction);
                operator.awaitStep("explain topic", "A transaction is still open");
            });
        }

        flush();
        succeed("topic alter invoices -c local.retention.bytes=0");
        await(() -> !Files.exists(log(1, INVOICES).resolve("00000000000000000000.log")));
        Files.delete(objects.getLast());
        operator.awaitStep("archive repair", objects.getLast().getFileName().toString());
        operator.step("archive repair");

        operator.awaitStep("archive flush", "flushed all");
        operator.awaitStep("archive status", "ok; 1 given up");
        topics.assertHolds(INVOICES, Isolation.READ_COMMITTED, List.of("0", "2", "uncommitted"));
        operator.assertAllRan();
    }

    @Test
    @Drill(
            of = "guides/backups.md#records-from-a-copy",
            runs = {"log export invoices", "topic create", "produce"})
    @Drill(of = "runbooks/deleted-records.md#a-deleted-topic-from-the-archive", withOutput = true)
    void aDeletedTopicReturnsFromACopyAndFromTheArchive() throws Exception {
        var records = beginWithInvoices();
        whileTransactionIsOpen(_ -> {
            // A replica that is out of sync may lack records.
            awaitHealthy();
            var copy = copyOf(2);
            topics.client().admin().deleteTopic(INVOICES);

            operator.run("log export invoices", "copy", copy);
            operator.run("topic create");
            operator.run("produce");

            // Each command may reach another broker, which waits only a second for the newest metadata.
            nodes.awaitServing();
            operator.awaitSuccessfulStep("archive list", INVOICES);
            var declined = operator.improvise("archive restore invoices").toString();
            assertContains(declined, "planned");
            assertContains(declined, "nothing was restored");
            assertContains(operator.step("archive restore"), "restored 1 topic");
        });

        assertContinues("recovered", records);
        assertContinues(INVOICES, records);
        assertRecovered();
    }

    @Test
    @Drill(of = "guides/backups.md#records-from-the-archive", runs = "log export invoices")
    @Drill(of = "runbooks/cluster-lost.md#symptoms", withOutput = true)
    @Drill(of = "runbooks/cluster-lost.md#steps", runs = "archive restore", withOutput = true)
    @Drill(of = "runbooks/cluster-lost.md#verify", withOutput = true)
    @Drill(of = "guides/backups.md#delayed-jobs")
    @Drill(of = "runbooks/cluster-lost.md#if-a-restore-fails")
    @Drill(of = "runbooks/cluster-lost.md#releasing-the-old-backup", runs = "archive list", withOutput = true)
    void aLostClusterIsRestoredOnFewerBrokers() throws Exception {
        var records = beginWithInvoices();
        var reminder = ProducerRecord.of(INVOICES, "reminder");
        topics.client().queues().put(List.of(reminder, reminder), Duration.ofDays(30));
        flush();
        whileTransactionIsOpen(_ -> nodes.close());
        end();
        moveAway(dataDir(1));

        operator.run("log export invoices", "archive", store());
        assertEquals(
                records,
                Files.readAllLines(folder.resolve("invoices.jsonl")).stream()
                        .sorted()
                        .toList());
        operator.step("archive verify", STORE, store());
        bundles.install(1, "--remove " + Bundles.host(2) + " --remove " + Bundles.host(3));
        beginIdle(bundles.nodes(1, 1));
        flush();
        // The list is ordered by the random names.
        operator.varying("this one|another");
        var backups = operator.awaitStep("archive list", "another");
        assertContains(backups, "this one");
        assertContains(operator.step("archive restore", "shop", clusterId), "restored 5 topics, 2 delayed jobs");
        assertContains(
                operator.improvise("archive restore --from " + clusterId + " -o json")
                        .out(),
                "\"state\":\"restored before\"");
        operator.run("archive restore", "shop", clusterId);
        operator.step("consume");
        // A discarded cluster of version 0.3.0 has left this mark.
        var ownMark = filesBelow(store().toFile())
                .filter(file -> file.toString().contains("/restored-by/"))
                .findFirst()
                .orElseThrow();
        Files.writeString(ownMark.resolveSibling("trial.5f1c09a2d7"), "trial.5f1c09a2d7");
        assertContains(operator.run("archive list"), "trial.5f1c09a2d7");
        operator.step("archive release", "shop", clusterId);
        await(() -> operator.improvise("archive adopt " + clusterId).err().contains("nothing was adopted"));
        operator.step("archive adopt", "shop", clusterId);

        assertContinues(INVOICES, records);
        // This topic of the load had no archive, and `min.insync.replicas=2`.
        topics.assertContinues("open", 0, 0);
        awaitHealthy();
        operator.assertAllRan();
    }

    @Test
    @Drill(of = "runbooks/archive-fails.md#another-metadata-lineage-in-the-archive", withOutput = true)
    void copiesOfAllNodesContinueAfterTheNewerRecords() throws Exception {
        beginIdle(archived(3));
        topics.client().admin().createTopic(new NewTopic(INVOICES, 1, 3, Map.of()));
        topics.write(ProducerRecord.of(INVOICES, "before the copy"));
        flush();
        List.of(3, 2, 1).forEach(nodes::stop);
        var copies = List.of(copyOfStopped(1), copyOfStopped(2), copyOfStopped(3));
        nodes.start(1, 2, 3);
        topics.write(ProducerRecord.of(INVOICES, "after the copy"));
        flush();
        var records = records(INVOICES, 2);
        end();
        for (int node = 1; node <= 3; node++) {
            replace(dataDir(node), copies.get(node - 1));
        }
        start(nodes);
        awaitHealthy();
        for (var line : List.of("archive status", "explain cluster", "cluster health")) {
            await(line, () -> operator.improvise(line).toString().contains("--newer-heads"));
        }

        operator.awaitSuccessfulStep("archive resume --newer-heads --dry-run", "yes");
        assertContains(operator.step("archive resume --newer-heads"), "took 1 of 1 newer head");

        assertContinues(INVOICES, records);
        await(() -> operator.improvise("recovery end --yes").code() == 0);
        awaitHealthy();
        operator.assertAllRan();
    }

    @Test
    @Drill(of = "runbooks/deleted-records.md#an-earlier-time", withOutput = true)
    void deletedRecordsReturnBesideTheirTopic() throws Exception {
        var records = beginWithInvoices();
        topics.client().admin().deleteRecords(Map.of(new PartitionRef(INVOICES, 0), 2L));
        var reason = "a deletion of records in invoices";
        var line = operator.awaitStep("archive checkpoints", reason)
                .lines()
                .filter(one -> one.contains(reason))
                .findFirst()
                .orElseThrow();
        // The newest checkpoint supplies the reasons, and that of a second writer may lack this one.
        await(() -> operator.improvise("archive checkpoints --archive " + store())
                .out()
                .contains(reason));
        var time = line.substring(0, line.indexOf(' '));

        assertContains(
                operator.improvise("log export invoices --archive " + store() + " --at " + time)
                        .err(),
                "exported 4 records");
        assertContains(operator.step("archive restore", "2027-01-02T17:07:06.664Z", time), "restored 1 topic");
        assertContinues("recovered", records);
        assertRecovered();
    }

    /// `Files.walk` would fail at a checkpoint that the broker has just deleted.
    private static Stream<Path> filesBelow(File file) {
        var children = file.listFiles();
        return children == null ? Stream.of(file.toPath()) : Stream.of(children).flatMap(BackupDrillsTest::filesBelow);
    }

    private Path store() {
        return bundles.store();
    }

    private TestCluster archived(int size) throws IOException {
        var cluster = cluster(size, 1, "-c archive.interval.ms=50 -c archive.checkpoint.interval.ms=200");
        clusterId = cluster.config(1).clusterId().orElseThrow();
        operator.showing(clusterId, "shop");
        return cluster;
    }

    /// Returns the four records as JSON, once a checkpoint has them.
    private List<String> beginWithInvoices() throws IOException {
        beginIdle(archived(3));
        // The pages count the objects and records of the backup, and the load would keep adding some.
        startLoad(UNARCHIVED);
        topics.client().admin().createTopic(new NewTopic(INVOICES, 2, 3, Map.of()));
        for (int i = 0; i < 4; i++) {
            topics.write(ProducerRecord.of(INVOICES, "key " + i, "value " + i)
                    .toPartition(i % 2)
                    .withHeader("from", "shop".getBytes(StandardCharsets.UTF_8)));
            // The pages show the size of four objects. Records that shared an upload would share one footer.
            flush();
        }
        return records(INVOICES, 4);
    }

    private void flush() {
        await("a flush succeeds", () -> operator.improvise("archive flush").code() == 0);
    }

    /// The timeout outlasts the drill, because the archive would get the record and the marker of an abort.
    private TransactionalProducer billing() {
        return topics.client()
                .transactions(TransactionOptions.builder("billing")
                        .timeout(Duration.ofMinutes(5))
                        .build());
    }

    /// Runs the steps after an uncommitted record, and then aborts its transaction.
    private void whileTransactionIsOpen(TransactionBlock<IOException> steps) throws Exception {
        try (var producer = billing()) {
            producer.run(transaction -> {
                writeUncommitted(transaction);
                steps.run(transaction);
                throw new Abort();
            });
            fail("the producer has swallowed the block's exception");
        } catch (Abort _) {
            // The steps have passed.
        }
    }

    private static final class Abort extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private void writeUncommitted(Transaction transaction) {
        transaction.send(ProducerRecord.of(INVOICES, "uncommitted").toPartition(0));
        try (var consumer = topics.consumer(INVOICES, Isolation.READ_UNCOMMITTED)) {
            await(() -> Topics.poll(consumer).contains("uncommitted"));
        }
    }

    private void assertContinues(String topic, List<String> old) {
        topics.write(ProducerRecord.of(topic, "afterwards").toPartition(0));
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
