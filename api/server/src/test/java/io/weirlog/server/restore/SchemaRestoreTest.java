package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.ConsumerOptions;
import io.weirlog.client.LeaderElection;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.RestoreReport;
import io.weirlog.client.StartAt;
import io.weirlog.coordinator.schemas.SchemaChecks;
import io.weirlog.log.archive.ArchiveCheck;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.IdRules;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.schemas.SchemaException;
import io.weirlog.schemas.SchemaFormat;
import io.weirlog.schemas.SchemaSource;
import io.weirlog.schemas.parser.SchemaParser;
import io.weirlog.server.InternalTopics;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.Checkpoint;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.RestoreSettings;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.CompatibilityLevel;
import io.weirlog.v1.ListSchemaVersionsRequest;
import io.weirlog.v1.RegisterSchemaRequest;
import io.weirlog.v1.SchemaDefinition;
import io.weirlog.v1.SchemaMode;
import io.weirlog.v1.SchemaReference;
import io.weirlog.v1.SchemaVersion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(400)
class SchemaRestoreTest extends RivalScene {
    private static final OptionalInt NONE = OptionalInt.empty();
    private static final RestoreOptions REGISTRY = RestoreOptions.deletedTopic(InternalTopics.SCHEMAS);

    SchemaRestoreTest(@TempDir Path folder) throws IOException {
        super(folder);
    }

    /// Only a flush writes a checkpoint.
    private TestNode start(String name) throws NodeStartException {
        var node = scene.archiving(NodeSetup.in(folder.resolve(name)))
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "600000")
                .withSchemas()
                .start();
        awaitAccepted(() -> new Backups(node.client()).list());
        return node;
    }

    private static SchemaDefinition record(String field) {
        var text = "{'type':'record','name':'R','fields':[{'name':'" + field + "','type':'int','default':0}]}";
        return SchemaDefinition.newBuilder().setText(text.replace('\'', '"')).build();
    }

    private static SchemaVersion register(TestNode node, String subject, String field) {
        return node.client().schemas().register(subject, record(field));
    }

    private static void flush(TestNode node) {
        assertEquals(
                0, new Backups(node.client()).flush(Optional.empty(), TIMEOUT).getUnflushedCount());
    }

    /// Writes the Avro record whose only field is 21, and waits for its upload.
    private void upload(TestNode node, SchemaVersion version) throws IOException {
        var value = ByteBuffer.allocate(6).put((byte) 0).putInt(version.getId()).put((byte) 42);
        var manifests = scene.files("", ".manifest").size();
        try (var producer = node.client().producer()) {
            producer.send(ProducerRecord.of("orders", value.array())).join();
        }
        await("an upload", () -> scene.files("", ".manifest").size() > manifests);
    }

    private static List<String> decoded(TestNode node) throws SchemaException {
        var values = new ArrayList<ByteBuffer>();
        var options = ConsumerOptions.builder().topic("orders").start(StartAt.earliest());
        try (var consumer = node.client().consumer(options.build())) {
            await("the records", () -> {
                consumer.poll(Duration.ofMillis(50))
                        .forEach(one -> values.add(ByteBuffer.wrap(Objects.requireNonNull(one.value()))));
                return consumer.caughtUp();
            });
        }
        var texts = new ArrayList<String>();
        for (var value : values) {
            var text = node.client().schemas().get(value.getInt(1)).getSchema().getText();
            texts.add(SchemaParser.parse(SchemaFormat.AVRO, new SchemaSource(text, List.of()))
                    .decode(value.position(5), 100)
                    .replace(" ", ""));
        }
        return texts;
    }

    private static List<SchemaVersion> versions(TestNode node) {
        var all = ListSchemaVersionsRequest.newBuilder().setIncludeDeleted(true).setIncludeSchemas(true);
        return node.client().schemas().versions(all.build());
    }

    private static RestoreReport restore(TestNode node, RestoreOptions options, RestoreSettings settings) {
        var report = new Backups(node.client()).restore(options, settings, TIMEOUT, _ -> {});
        assertEquals(List.of(), report.problems());
        return report;
    }

    private List<String> findings(String backup) throws IOException {
        var found = new ArrayList<String>();
        var point = new ArchivedBatches.Point(backup, Optional.empty());
        new BackupVerification(
                        new StoreLocation.Folder(scene.root()).open(),
                        point,
                        Optional.empty(),
                        ArchiveCheck.Depth.CONTENT)
                .run(finding -> found.add(finding.text()));
        return found;
    }

    @Test
    void aLostClusterReturnsWithTheSchemasOfItsLastUploadAndRepeatsNoId() throws Exception {
        String backup;
        List<SchemaVersion> archived;
        SchemaVersion lost;
        try (var old = start("old")) {
            old.create("orders", 1, RestoreScene.TIERED);
            old.client().schemas().setLevel("", CompatibilityLevel.COMPATIBILITY_LEVEL_FULL);
            upload(old, register(old, "orders-value", "early"));
            register(old, "gone", "gone");
            old.client().schemas().delete("gone", NONE, false);
            old.client().schemas().setMode("gone", SchemaMode.SCHEMA_MODE_READONLY, false);
            flush(old);
            var objects = scene.files("/schemas/", "");
            flush(old);
            assertEquals(objects, scene.files("/schemas/", ""), "an unchanged registry is not uploaded again");
            backup = scene.backupName(old.client());
            upload(old, register(old, "orders-value", "late"));
            archived = versions(old);
            lost = register(old, "lost", "lost");
        }
        assertEquals(List.of(), findings(backup));
        try (var node = start("new")) {
            var schemas = node.client().schemas();
            var whole = RestoreOptions.cluster(backup);
            assertEquals(
                    3,
                    new Backups(node.client()).plan(whole, TIMEOUT).overview().getSchemas());
            assertRefused(InternalTopics.SCHEMAS, () -> node.client().admin().describeTopic(InternalTopics.SCHEMAS));

            restore(node, whole, RestoreSettings.DEFAULT.withNewerHeads());
            assertEquals(List.of("{\"early\":21}", "{\"late\":21}"), decoded(node));
            assertEquals(archived, versions(node));
            var settings = schemas.settings("gone").getEffective();
            assertEquals(CompatibilityLevel.COMPATIBILITY_LEVEL_FULL, settings.getLevel());
            assertEquals(SchemaMode.SCHEMA_MODE_READONLY, settings.getMode());
            assertTrue(register(node, "orders-value", "new").getId() > lost.getId() + IdRules.SCHEMA_ID_MARGIN);

            schemas.delete("orders-value", OptionalInt.of(1), false);
            schemas.delete("orders-value", OptionalInt.of(1), true);
            var changed = versions(node);
            assertEquals(
                    0, restore(node, whole, RestoreSettings.DEFAULT).overview().getSchemas());
            assertEquals(changed, versions(node));
        }
        checkConflictAndDamage(backup);
    }

    private void checkConflictAndDamage(String backup) throws Exception {
        try (var node = start("busy")) {
            var own = register(node, "own", "own");
            var orders = topic(backup, "orders");
            assertRefused("name other schemas here: 1.", () -> restore(node, orders, RestoreSettings.DEFAULT));
            assertRefused("orders", () -> node.client().admin().describeTopic("orders"));
            restore(node, orders, RestoreSettings.DEFAULT.leavingSchemasOut());
            assertEquals(List.of(own), versions(node));
            assertTrue(register(node, "next", "next").getId() > IdRules.SCHEMA_ID_MARGIN);

            var newest = Collections.max(scene.files(backup + "/schemas/", ""));
            Files.write(newest, new byte[1]);
            assertTrue(
                    findings(backup).getFirst().contains(newest.getFileName() + " of the schema registry is damaged"));
            var registry = topic(backup, InternalTopics.SCHEMAS);
            assertRefused("--accept-loss", () -> restore(node, registry, RestoreSettings.DEFAULT));
            var report = restore(node, registry, RestoreSettings.DEFAULT.acceptingLoss());
            assertEquals(1, report.overview().getSchemas(), report::toString);
            assertEquals(
                    own.getSchema(), node.client().schemas().get(own.getId()).getSchema());
        }
    }

    @Test
    void aLostLogRepeatsNoIdAndTheArchiveBringsItsSchemasBack() throws Exception {
        SchemaVersion lost;
        try (var node = start("old")) {
            node.create("orders", 1, RestoreScene.TIERED);
            lost = register(node, "orders-value", "lost");
            upload(node, lost);
        }
        Files.move(folder.resolve("old/partitions/__schemas-0"), folder.resolve("aside"));
        try (var node = start("old")) {
            electEmptyLog(node);
            var later = register(node, "orders-value", "later");
            assertTrue(later.getId() > lost.getId());
            flush(node);

            var report = restore(node, REGISTRY, RestoreSettings.DEFAULT);
            assertEquals(1, report.overview().getSchemas());
            assertEquals(List.of("{\"lost\":21}"), decoded(node));
            assertEquals(
                    later, node.client().schemas().get("orders-value", NONE).getVersion());

            var before = ProtoTimes.instant(
                    new Backups(node.client()).flush(Optional.empty(), TIMEOUT).getCheckpointTime());
            node.client().schemas().delete("orders-value", NONE, false);
            node.client().schemas().delete("orders-value", NONE, true);
            flush(node);
            assertEquals(
                    0,
                    restore(node, REGISTRY, RestoreSettings.DEFAULT).overview().getSchemas());
            restore(node, REGISTRY, RestoreSettings.DEFAULT.at(before));
            assertEquals(List.of("{\"lost\":21}"), decoded(node));
        }
    }

    private void electEmptyLog(TestNode node) {
        var partition = List.of(new PartitionRef(InternalTopics.SCHEMAS, 0));
        awaitAccepted(() -> {
            node.client().admin().electLeaders(LeaderElection.UNCLEAN, partition);
            assertEquals(List.of(), versions(node));
        });
    }

    @Test
    void aRestoreNamesALostIdWhoseReferenceWasReplacedAndBringsItAfterAnImport() throws Exception {
        SchemaVersion target;
        SchemaVersion lost;
        try (var node = start("old")) {
            target = register(node, "lib", "first");
            var text = "{'type':'record','name':'U','fields':[{'name':'r','type':'R'}]}";
            var reference = SchemaReference.newBuilder().setName("R").setSubject("lib");
            var user = SchemaDefinition.newBuilder().setText(text.replace('\'', '"'));
            user.addReferences(reference);
            lost = node.client().schemas().register("user", user.build());
            flush(node);
        }
        Files.move(folder.resolve("old/partitions/__schemas-0"), folder.resolve("aside"));
        try (var node = start("old")) {
            electEmptyLog(node);
            register(node, "lib", "second");
            flush(node);
            var notes = restore(node, REGISTRY, RestoreSettings.DEFAULT).notes();
            assertTrue(notes.toString().contains("the lost ids [" + lost.getId() + "]"), notes::toString);

            var schemas = node.client().schemas();
            schemas.delete("lib", OptionalInt.of(1), false);
            schemas.delete("lib", OptionalInt.of(1), true);
            schemas.setMode("lib", SchemaMode.SCHEMA_MODE_IMPORT, true);
            schemas.register(RegisterSchemaRequest.newBuilder()
                    .setSubject("lib")
                    .setSchema(target.getSchema())
                    .setId(target.getId())
                    .setVersion(1)
                    .build());
            flush(node);
            restore(node, REGISTRY, RestoreSettings.DEFAULT);
            assertEquals(lost.getSchema(), schemas.get(lost.getId()).getSchema());
        }
    }

    @Test
    void aColdCopySkipsTheIdsOfTheLaterHistoryAndTakesItsSchemas() throws Exception {
        try (var old = start("old")) {
            old.create("orders", 1, RestoreScene.TIERED);
            upload(old, register(old, "orders-value", "early"));
            flush(old);
        }
        copy("old", "copy");
        SchemaVersion late;
        try (var old = start("old")) {
            late = register(old, "orders-value", "late");
            upload(old, late);
            flush(old);
        }
        try (var node = start("copy")) {
            assertTrue(register(node, "other", "other").getId() > late.getId() + IdRules.SCHEMA_ID_MARGIN);
            assertEquals(1, new Backups(node.client()).resume(true, TIMEOUT).getTakenCount());
            assertEquals(late, node.client().schemas().get("orders-value", NONE).getVersion());
            assertEquals(List.of("{\"early\":21}", "{\"late\":21}"), decoded(node));
        }
    }

    @Test
    void aColdCopyTakesALaterReturnUnlessItHasDeletedTheSchemaSince() throws Exception {
        try (var old = start("old")) {
            old.create("orders", 1, RestoreScene.TIERED);
            register(old, "orders-value", "back");
            deletePermanently(old, "orders-value");
            register(old, "gone", "gone");
            flush(old);
        }
        copy("old", "copy");
        SchemaVersion back;
        try (var old = start("old")) {
            deletePermanently(old, "gone");
            register(old, "gone", "gone");
            back = register(old, "orders-value", "back");
            upload(old, back);
            flush(old);
        }
        try (var node = start("copy")) {
            deletePermanently(node, "gone");
            assertEquals(1, new Backups(node.client()).resume(true, TIMEOUT).getTakenCount());
            assertEquals(List.of(back), versions(node));
            assertEquals(List.of("{\"back\":21}"), decoded(node));
        }
    }

    private static void deletePermanently(TestNode node, String subject) {
        node.client().schemas().delete(subject, NONE, false);
        node.client().schemas().delete(subject, NONE, true);
    }

    @Test
    void aRepetitionRevivesNoSubjectThatSharedItsSchema() throws Exception {
        String backup;
        try (var old = start("old")) {
            old.create("orders", 1, RestoreScene.TIERED);
            register(old, "orders-value", "shared");
            register(old, "twin", "shared");
            flush(old);
            backup = scene.backupName(old.client());
        }
        try (var node = start("new")) {
            restore(node, RestoreOptions.cluster(backup), RestoreSettings.DEFAULT);
            node.client().schemas().delete("twin", NONE, false);
            node.client().schemas().delete("twin", NONE, true);
            var left = versions(node);
            for (var repetition : List.of(RestoreOptions.cluster(backup), topic(backup, "orders"))) {
                restore(node, repetition, RestoreSettings.DEFAULT);
                assertEquals(left, versions(node));
            }
        }
    }

    @Test
    void aCheckpointFromBeforeTheUpgradeBringsTheSchemasOfLaterUploads() throws Exception {
        BackupFolder backup;
        SchemaVersion archived;
        SchemaVersion lost;
        try (var old = start("old")) {
            old.create("orders", 1, RestoreScene.TIERED);
            flush(old);
            backup = scene.backupOf(old.client());
            archived = register(old, "orders-value", "archived");
            upload(old, archived);
            lost = register(old, "lost", "lost");
        }
        lowerLevel(backup);
        try (var node = start("new")) {
            restore(node, RestoreOptions.cluster(backup.name()), RestoreSettings.DEFAULT);
            assertEquals(
                    List.of(archived.getId()),
                    versions(node).stream().map(SchemaVersion::getId).toList());
            assertTrue(register(node, "new", "new").getId() > lost.getId() + IdRules.SCHEMA_ID_MARGIN);
        }
    }

    @Test
    void aBackupWithoutATraceOfTheUpgradeRepeatsNoId() throws Exception {
        BackupFolder backup;
        SchemaVersion lost;
        try (var old = start("old")) {
            flush(old);
            backup = scene.backupOf(old.client());
            lost = register(old, "lost", "lost");
        }
        lowerLevel(backup);
        assertEquals(List.of(), scene.files("/schemas/", "").stream().toList());
        try (var node = start("new")) {
            restore(node, RestoreOptions.cluster(backup.name()), RestoreSettings.DEFAULT);
            assertTrue(register(node, "new", "new").getId() > lost.getId() + IdRules.SCHEMA_ID_MARGIN);
        }
    }

    /// A node always founds its cluster at the highest level, so the tests lower that of the checkpoint.
    private void lowerLevel(BackupFolder backup) throws IOException {
        var last = backup.newest(backup.checkpoints(), _ -> {}).orElseThrow();
        var lowered = MetadataState.EMPTY.evolve(new MetadataEvent.FeatureLevelFinalized(3));
        var body = last.body().toBuilder().setMetadata(ByteString.copyFrom(SnapshotCodec.encode(lowered)));
        Files.write(
                scene.root().resolve(last.key().text()),
                new Checkpoint(last.key(), body.build(), last.readers()).encode());
    }

    @Test
    void aRestoreToAnEarlierTimeSkipsTheLaterIds() throws Exception {
        String backup;
        Instant before;
        SchemaVersion later;
        try (var old = start("old")) {
            register(old, "early", "early");
            before = ProtoTimes.instant(
                    new Backups(old.client()).flush(Optional.empty(), TIMEOUT).getCheckpointTime());
            long restoreBegins = IdRules.schemaIdAfter(0, System.currentTimeMillis()) + SchemaChecks.IDS_MAX;
            old.client().schemas().reserveIdsBelow(Math.toIntExact(restoreBegins + 1_000));
            later = register(old, "later", "later");
            flush(old);
            backup = scene.backupName(old.client());
        }
        try (var node = start("new")) {
            restore(node, RestoreOptions.cluster(backup), RestoreSettings.DEFAULT.at(before));
            assertEquals(1, versions(node).size());
            assertTrue(register(node, "new", "new").getId() > later.getId() + IdRules.SCHEMA_ID_MARGIN);
        }
    }
}
