package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.COMPACTED;
import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.missing;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.log.archive.ArchiveKey;
import io.weirlog.log.archive.ManifestCodec;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.RestoreSettings;
import io.weirlog.server.fixture.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A restore and an export return what is left in a store that has lost a part.
@Tag("slow")
@Timeout(120)
class RestoreRemainsTest {
    private static final List<String> TOPICS = List.of("orders", "prices");

    private final RestoreScene scene;

    RestoreRemainsTest(@TempDir Path folder) throws IOException {
        scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
    }

    /// Only a flush makes this node upload.
    private TestNode startOld() throws NodeStartException {
        var old = scene.startNode("old", setup -> setup.with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "3600000"));
        old.create("orders", 1, TIERED);
        old.create("prices", 1, COMPACTED);
        return old;
    }

    private static void flush(TestNode node, int count, int valueBytes) {
        var value = new byte[valueBytes];
        new Random(1).nextBytes(value);
        try (var producer = node.client().producer()) {
            for (int i = 0; i < count; i++) {
                TOPICS.forEach(topic -> producer.send(ProducerRecord.of(
                                topic, UUID.randomUUID().toString().getBytes(UTF_8), value))
                        .join());
            }
        }
        assertEquals(
                0, new Backups(node.client()).flush(Optional.empty(), TIMEOUT).getUnflushedCount());
    }

    private static int exported(BackupFolder backup, String topic) throws IOException {
        var count = new AtomicInteger();
        ArchivedBatches.readTopic(
                backup.store(),
                new ArchivedBatches.Point(backup.name(), Optional.empty()),
                topic,
                Optional.empty(),
                _ -> {},
                new ArchivedBatches.Visitor() {
                    @Override
                    public void visit(int partition, RecordBatch batch, long startOffset) {
                        count.addAndGet(batch.recordCount());
                    }

                    @Override
                    public void lost(int partition, IOException cause) {}
                });
        return count.get();
    }

    @Test
    void aFlippedBitCostsOneBlock() throws Exception {
        BackupFolder backup;
        try (var old = startOld()) {
            flush(old, 12, 900_000);
            backup = scene.backupOf(old.client());
        }
        for (var object : scene.files("", ".records")) {
            var bytes = Files.readAllBytes(object);
            bytes[bytes.length / 2] ^= 1;
            Files.write(object, bytes);
        }
        assertEquals(7, exported(backup, "orders"));
        try (var node = scene.startNode("new")) {
            var options = RestoreOptions.cluster(backup.name());
            var lost = List.of("LOST 5-10", "LOST 5-10");
            assertEquals(lost, missing(restore(node.client(), options)));
            assertEquals(
                    lost,
                    missing(new Backups(node.client())
                            .restore(options, RestoreSettings.DEFAULT.acceptingLoss(), TIMEOUT, _ -> {})));
            for (var topic : TOPICS) {
                RestoreScene.write(node.client(), topic, 0, 1);
                assertEquals(8, records(node.client(), topic).size());
            }
        }
    }

    @Test
    void uploadsAfterTheLastCheckpointAreNamedAndRestoredOnRequest() throws Exception {
        BackupFolder backup;
        List<CheckpointKey> early;
        try (var old = startOld()) {
            flush(old, 2, 1);
            backup = scene.backupOf(old.client());
            early = backup.checkpoints();
            flush(old, 2, 1);
            flush(old, 2, 1);
        }
        for (var key : backup.checkpoints()) {
            if (!early.contains(key)) {
                backup.store().delete(key.text());
            }
        }
        assertEquals(6, exported(backup, "orders"));
        try (var node = scene.startNode("new")) {
            var backups = new Backups(node.client());
            var options = RestoreOptions.cluster(backup.name());
            var notes = backups.plan(options, TIMEOUT).notes().toString();
            assertTrue(notes.contains("orders-0 up to offset 5, prices-0 up to offset 5"), notes);
            var settings = RestoreSettings.DEFAULT.withNewerHeads();
            assertRefused("no time", () -> backups.plan(options, settings.at(Instant.now()), TIMEOUT));
            assertEquals(
                    List.of(),
                    backups.restore(options, settings, TIMEOUT, _ -> {}).problems());
            for (var topic : TOPICS) {
                scene.archive(node, topic, 1);
                assertEquals(7, records(node.client(), topic).size());
            }
            for (var object : scene.files(backup.name(), ".records")) {
                assertTrue(ArchiveKey.parse(object.toString()).orElseThrow().version()
                        < backup.marks().versionsEnd(List.of()));
            }
        }
    }

    @Test
    void aLostPageIsRebuilt() throws Exception {
        BackupFolder backup;
        try (var old = startOld()) {
            flush(old, 2, 1);
            flush(old, 2, 1);
            backup = scene.backupOf(old.client());
        }
        for (var file : scene.files("", ".manifest")) {
            var page = scene.root().relativize(file).toString().replace(".manifest", ".page");
            Files.write(
                    file,
                    ManifestCodec.encode(
                            ManifestCodec.decode(Files.readAllBytes(file)).withEntriesIn(page)));
        }
        try (var node = scene.startNode("new")) {
            assertEquals(
                    List.of(),
                    restore(node.client(), RestoreOptions.cluster(backup.name()))
                            .problems());
            for (var topic : TOPICS) {
                assertEquals(4, records(node.client(), topic).size());
            }
        }
    }

    /// The rebuild cannot read the object's leader epochs, so the restore must read the object to find its loss.
    @Test
    void aDamagedObjectOfALostManifestIsGivenUpAlthoughTheReadingIsSkipped() throws Exception {
        BackupFolder backup;
        String id;
        Path object;
        try (var old = startOld()) {
            id = old.client().admin().describeTopic("orders").id().toString();
            flush(old, 2, 1);
            object = scene.files(id, ".records").getFirst();
            // The rebuild would leave a hole for a damaged last object, which needs no reading.
            flush(old, 2, 1);
            backup = scene.backupOf(old.client());
        }
        for (var manifest : scene.files(id, ".manifest")) {
            Files.delete(manifest);
        }
        var bytes = Files.readAllBytes(object);
        bytes[30] ^= 1;
        Files.write(object, bytes);
        try (var node = scene.startNode("new")) {
            var options =
                    new RestoreOptions(Optional.of(backup.name()), Optional.of("orders"), Optional.empty(), false);
            var skipsReading = new RestoreSettings(Optional.empty(), Map.of(), false, true, false, false);

            var report = new Backups(node.client()).restore(options, skipsReading.acceptingLoss(), TIMEOUT, _ -> {});

            assertEquals(List.of("LOST 0-2"), missing(report), report::toString);
            assertEquals(2, records(node.client(), "orders").size());
        }
    }

    @Test
    void aCopyKeepsItsObjectsInTheNextClusterWhichNeedsItsFeatureLevel() throws Exception {
        BackupFolder backup;
        try (var old = startOld()) {
            flush(old, 2, 1);
            new Backups(old.client())
                    .restore(
                            RestoreOptions.copyOf("orders", "former"),
                            RestoreSettings.DEFAULT.at(Instant.now()),
                            TIMEOUT,
                            _ -> {});
            flush(old, 2, 1);
            backup = scene.backupOf(old.client());
        }
        try (var node = scene.startNode("new", setup -> setup.with(ArchiveKeys.ARCHIVE_KEEP_MS, "200"))) {
            var client = node.client();
            restore(client, RestoreOptions.cluster(backup.name()));
            new Backups(client).adopt(backup.name(), true);
            TOPICS.forEach(client.admin()::deleteTopic);
            await("a sweep", () -> scene.files(backup.name(), ".records").size() <= 1);
            scene.awaitBackup(client);
            var own = scene.backupOf(client);
            assertEquals(2, exported(own, "former"));
        }
    }
}
