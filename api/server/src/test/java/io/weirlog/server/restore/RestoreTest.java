package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.SomeRequests.leaveRequest;
import static io.weirlog.server.restore.RestoreScene.COMPACTED;
import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertProblem;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.commit;
import static io.weirlog.server.restore.RestoreScene.committed;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.server.restore.RestoreScene.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.client.AccessOperation;
import io.weirlog.client.AccessRule;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.ProducerRecord;
import io.weirlog.client.QueueSettings;
import io.weirlog.client.QuotaKey;
import io.weirlog.client.QuotaSubject;
import io.weirlog.client.ResourceType;
import io.weirlog.client.WeirlogClient;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreLocation;
import io.weirlog.metadata.codec.SnapshotCodec;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.record.RecordBatch;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.Checkpoint;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.security.CapturedTrail;
import io.weirlog.storage.v1.CheckpointRecord;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.HeartbeatRequest;
import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoredPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Deleted topics and lost clusters come back from the archive, and clusters share or adopt a backup.
@Tag("slow")
@Timeout(120)
class RestoreTest {
    private final Path folder;
    private final RestoreScene scene;

    RestoreTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
    }

    private NodeSetup setup(String name) {
        return scene.archiving(NodeSetup.in(folder.resolve(name)));
    }

    private TestNode start(NodeSetup setup) throws NodeStartException {
        var node = setup.start();
        scene.backupOf(node.client());
        return node;
    }

    @Test
    void aTopicThatWasOnceCompactedIsRestored() throws Exception {
        try (var node = scene.startNode("old")) {
            var client = node.client();
            node.create("x", 1, Map.of("cleanup.policy", "compact"));
            node.admin()
                    .alterTopic(AlterTopicRequest.newBuilder()
                            .setName("x")
                            .putSetConfigs("cleanup.policy", "delete")
                            .putSetConfigs("remote.storage.enable", "true")
                            .build());
            write(client, "x", 0, 3);
            client.admin().deleteTopic("x");
            assertEquals(
                    List.of(), restore(client, RestoreOptions.deletedTopic("x")).problems());
            assertEquals(3, records(client, "x").size());
        }
    }

    @Test
    void aDeletedTopicComesBackWithItsOffsetsOrUnderAnotherName() throws Exception {
        try (var node = start(setup("one"))) {
            var client = node.client();
            var options = RestoreOptions.deletedTopic("orders");
            node.create("orders", 2, TIERED);
            write(client, "orders", 0, 10);
            commit(client, "orders", 4);
            var records = records(client, "orders");
            assertRefused("no deleted topic 'orders'", () -> restore(client, options));
            scene.awaitBackup(client, "orders");
            client.admin().deleteTopic("orders");
            scene.awaitBackup(client);

            var member = HeartbeatRequest.newBuilder().setGroupId("readers");
            member.getSubscriptionBuilder().addTopics("orders");
            var joined = node.groups().heartbeat(member.build());
            assertProblem("it has members", restore(client, options));
            assertEquals(
                    List.of(),
                    new Backups(client).plan(options.withoutOffsets(), TIMEOUT).problems());
            node.groups().leave(leaveRequest("readers", joined.getMemberId(), joined.getMemberEpoch()));

            var result = restore(client, options);
            assertEquals(List.of(), result.problems());
            assertEquals(
                    List.of(10L, 0L),
                    result.topics().getFirst().getPartitionsList().stream()
                            .map(RestoredPartition::getEndOffset)
                            .toList());
            assertEquals(records, records(client, "orders"));
            assertEquals(4, committed(client, "orders"));
            write(client, "orders", 0, 2);
            commit(client, "orders", 12);
            assertEquals(
                    RestoreState.RESTORE_STATE_RESTORED_BEFORE,
                    restore(client, options).topics().getFirst().getState());
            assertEquals(12, committed(client, "orders"));

            records = records(client, "orders");
            scene.awaitBackup(client, "orders");
            client.admin().deleteTopic("orders");
            node.create("orders", 1);
            assertProblem("another topic has this name", restore(client, options));
            assertRefused("__queues", () -> restore(client, options.as("__queues")));
            assertEquals(List.of(), restore(client, options.as("former")).problems());
            assertEquals(records, records(client, "former"));
        }
    }

    @Test
    void aCompactedTopicStaysClosedUntilARepeatedRestoreHasCopiedItAll() throws Exception {
        try (var node = start(setup("one"))) {
            var client = node.client();
            node.create("prices", 1, COMPACTED);
            write(client, "prices", 0, 600);
            client.admin().deleteRecords(Map.of(new PartitionRef("prices", 0), 3L));
            scene.awaitBackup(client, "prices");
            var early = scene.files("", ".records");
            try (var producer = client.transactions("writer")) {
                assertThrows(
                        IOException.class,
                        () -> producer.run(transaction -> {
                            transaction.send(ProducerRecord.of("prices", "key 1", "aborted"));
                            await(() -> client.admin()
                                            .describeTopic("prices")
                                            .partitions()
                                            .getFirst()
                                            .highWatermark()
                                            .orElse(0)
                                    > 600);
                            throw new IOException("abort");
                        }));
                producer.run(
                        transaction -> transaction.send(ProducerRecord.of("prices", "key 5".getBytes(UTF_8), null)));
            }
            await(() -> records(client, "prices").size() == 598);
            var records = records(client, "prices");
            commit(client, "prices", 602);
            scene.awaitBackup(client, "prices");
            client.admin().deleteTopic("prices");
            var object = scene.files("", ".records").stream()
                    .filter(file -> !early.contains(file))
                    .findFirst()
                    .orElseThrow();
            var aside = Files.move(object, folder.resolve("aside"));

            assertProblem(object.getFileName().toString(), restore(client, RestoreOptions.deletedTopic("prices")));
            assertThrows(CompletionException.class, () -> write(client, "prices", 0, 1));
            assertFalse(records(client, "prices").isEmpty());
            Files.move(aside, object);
            assertEquals(
                    List.of(),
                    restore(client, RestoreOptions.deletedTopic("prices")).problems());

            assertEquals(records, records(client, "prices"));
            assertEquals(602, committed(client, "prices"));
            write(client, "prices", 0, 1);
            scene.awaitBackup(client, "prices");
        }
    }

    @Test
    void threeBrokersComeBackAsOneWithReadersAndRightsAfterAnInterruption() throws Exception {
        String backup;
        List<Object> before;
        try (var old =
                new TestCluster(folder.resolve("old"), 3, 3, path -> scene.archiving(NodeSetup.in(path))).startAll()) {
            var client = old.node(2).client();
            backup = scene.backupOf(client).name();
            fill(client);
            before = state(client);
            // Another broker takes over the checkpoints.
            old.stop(1);
            commit(client, "orders", 7);
            await(() -> client.groups().list().missing().isEmpty()
                    && client.queues().list().missing().isEmpty());
            scene.awaitBackup(client, "orders", "prices");
        }
        try (var trail = CapturedTrail.open();
                var node = start(scene.archiving(NodeSetup.secured(folder, "on")))) {
            var client = node.client();
            var options = RestoreOptions.cluster(backup);
            var notes = new Backups(client).plan(options, TIMEOUT).notes().toString();
            assertTrue(
                    notes.contains("without records: plain")
                            && notes.contains("too few brokers: orders, plain, prices"),
                    notes);
            assertEquals(List.of(), client.admin().access().listUsers());
            assertThrows(
                    CancellationException.class,
                    () -> new Backups(client).restore(options, TIMEOUT, _ -> {
                        throw new CancellationException();
                    }));
            assertEquals(List.of(), restore(client, options).problems());

            assertEquals(before, state(client));
            assertEquals(List.of(7L, 0L), List.of(committed(client, "orders"), committed(client, "plain")));
            assertEquals(
                    3,
                    client.queues().take("mail", 1, TIMEOUT).getFirst().record().offset());
            assertTrue(client.admin()
                            .describeTopic("orders")
                            .partitions()
                            .getFirst()
                            .leaderEpoch()
                    >= 100_000);
            await(() -> trail.containing("BackupService.Restore").size() >= 2);
            try (var ann = WeirlogClient.builder()
                    .bootstrap(node.clientAddress())
                    .login("ann", "a long secret".toCharArray())
                    .build()) {
                write(ann, "orders", 0, 1);
                assertRefused("ann", () -> restore(ann, options));
            }
            scene.awaitBackup(client, "orders", "prices");
            var own = scene.backupOf(client);
            var state =
                    own.newest(own.checkpoints(), _ -> {}).orElseThrow().image().state();
            assertTrue(state.nextProducerId() > 1L << 32);
            assertEquals(
                    List.of("logging.level"),
                    state.settings().stream().map(SettingImage::key).toList());
        }
    }

    private static void fill(WeirlogClient client) {
        Map.of("orders", TIERED, "prices", COMPACTED, "plain", Map.<String, String>of())
                .forEach((topic, configs) -> {
                    client.admin().createTopic(new NewTopic(topic, 2, 3, configs));
                    write(client, topic, 0, 10);
                });
        commit(client, "plain", 5);
        client.queues()
                .create(
                        "mail",
                        Map.of("orders", 1),
                        QueueSettings.builder()
                                .maxAttempts(9)
                                .deadTopic("plain")
                                .build());
        client.queues().seek("mail", Map.of(new PartitionRef("orders", 0), 3L));
        var access = client.admin().access();
        access.createUser("ann", "a long secret".toCharArray());
        access.createToken("ann", Duration.ofDays(1), "scripts");
        access.roles().create("writers");
        access.roles().grant("writers", "ann", false);
        access.alterRules(
                List.of(),
                List.of(AccessRule.allowRole("writers", AccessOperation.WRITE, ResourceType.TOPIC, "orders")),
                false);
        access.alterQuota(
                new QuotaSubject(Optional.of(QuotaSubject.Part.named("ann")), Optional.empty()),
                Map.of(QuotaKey.REQUESTS_PER_SECOND, 500.0),
                Set.of());
        client.settings().set(Map.of("logging.level", "warn", "cluster.name", "production"));
    }

    private static List<Object> state(WeirlogClient client) {
        var access = client.admin().access();
        return List.of(
                records(client, "orders"),
                records(client, "prices"),
                // The default of this config follows the replicas, of which the new cluster has fewer.
                client.admin().describeTopic("prices").configs().stream()
                        .filter(config -> !config.key().equals("min.insync.replicas"))
                        .toList(),
                client.queues().describe("mail").settings(),
                access.listUsers(),
                access.listTokens(),
                access.listRules(Optional.empty()),
                access.listQuotas());
    }

    @Test
    void twoClustersShareABackupUntilOneAdoptsIt() throws Exception {
        BackupFolder backup;
        String lostId;
        try (var old = start(setup("old"))) {
            backup = scene.backupOf(old.client());
            for (var topic : List.of("orders", "lost")) {
                old.create(topic, 1, TIERED);
                write(old.client(), topic, 0, 5);
            }
            lostId = old.client().admin().describeTopic("lost").id().toString();
            scene.awaitBackup(old.client(), "orders", "lost");
        }
        Files.writeString(scene.root().resolve(backup.checkpoints().getLast().text()), "damaged");
        for (var manifest : scene.files(lostId, ".manifest")) {
            Files.delete(manifest);
        }
        var objects = scene.files(backup.name(), ".records");
        var orders = new RestoreOptions(Optional.of(backup.name()), Optional.of("orders"), Optional.empty(), true);
        try (var first = start(setup("first").with(ArchiveKeys.ARCHIVE_KEEP_MS, "200"));
                var second = start(setup("second").with(ArchiveKeys.ARCHIVE_KEEP_MS, "200"))) {
            assertRefused("no backup 'nope'", () -> restore(first.client(), RestoreOptions.cluster("nope")));
            assertTrue(restore(first.client(), orders).notes().getFirst().contains("a checkpoint is skipped"));
            assertEquals(
                    List.of(),
                    restore(second.client(), RestoreOptions.cluster(backup.name()))
                            .problems());
            assertEquals(5, records(second.client(), "lost").size());
            write(first.client(), "orders", 0, 1);
            write(second.client(), "orders", 0, 2);
            scene.awaitBackup(second.client(), "orders");
            assertEquals(7, records(second.client(), "orders").size());
            second.client().admin().deleteTopic("orders");
            var secondName = scene.backupOf(second.client()).name();
            await("a sweep", () -> scene.files(secondName, ".records").isEmpty());
            assertEquals(objects, scene.files(backup.name(), ".records"));

            assertRefused(
                    secondName + " has restored from it",
                    () -> new Backups(first.client()).adopt(backup.name(), false));
            assertRefused("may still run", () -> new Backups(first.client()).planAdoption(runningBackup(), false));
            assertEquals(
                    List.of("lost"),
                    new Backups(first.client()).adopt(backup.name(), true).getLostTopicsList());
            await(
                    "a sweep of the old backup",
                    () -> scene.files(lostId, ".records").isEmpty());
            assertEquals(6, records(first.client(), "orders").size());
            assertRefused("adopted", () -> restore(second.client(), orders));
        }
    }

    @Test
    void aRepeatedRestoreKeepsOffsetsWithinTheTopicAlthoughTheBackupHasGrown() throws Exception {
        BackupFolder backup;
        try (var old = start(setup("old"))) {
            backup = scene.backupOf(old.client());
            old.create("orders", 1, TIERED);
            write(old.client(), "orders", 0, 5);
            scene.awaitBackup(old.client(), "orders");
        }
        try (var node = start(setup("new"))) {
            var options = RestoreOptions.cluster(backup.name());
            var object = scene.files("", ".records").getFirst();
            var aside = Files.move(object, folder.resolve("aside"));
            assertProblem("cannot be read", restore(node.client(), options));
            Files.move(aside, object);
            try (var old = start(setup("old"))) {
                write(old.client(), "orders", 0, 5);
                commit(old.client(), "orders", 9);
                scene.awaitBackup(old.client(), "orders");
            }
            for (var key : backup.checkpoints().reversed().stream().skip(1).toList()) {
                backup.store().delete(key.text());
            }

            assertEquals(
                    5,
                    restore(node.client(), options)
                            .topics()
                            .getFirst()
                            .getPartitions(0)
                            .getEndOffset());
            assertEquals(5, committed(node.client(), "orders"));
        }
    }

    @Test
    void anAdoptedBackupIsSparedWhileItsClusterRunsAndPassesToTheNextAdopter() throws Exception {
        String first;
        String second;
        try (var old = start(setup("old"))) {
            first = scene.backupOf(old.client()).name();
            old.create("orders", 1, TIERED);
            write(old.client(), "orders", 0, 1);
            scene.awaitBackup(old.client(), "orders");
        }
        try (var node = start(setup("new"))) {
            second = scene.backupOf(node.client()).name();
            new Backups(node.client()).adopt(first, true);
        }
        // Version 0.3.0 runs again once an operator puts its marker back.
        var marker = Files.writeString(scene.root().resolve(first + "/cluster"), "marker");
        try (var node = start(setup("new").with(ArchiveKeys.ARCHIVE_KEEP_MS, "200"))) {
            node.create("orders", 1, TIERED);
            write(node.client(), "orders", 0, 1);
            scene.awaitBackup(node.client(), "orders");
            node.client().admin().deleteTopic("orders");
            await("a sweep", () -> scene.files(second, ".records").isEmpty());
            assertFalse(scene.files(first, ".records").isEmpty());
        }
        Files.delete(marker);
        try (var node = start(setup("third").with(ArchiveKeys.ARCHIVE_KEEP_MS, "200"))) {
            new Backups(node.client()).adopt(second, true);
            await(
                    "a sweep of the first backup",
                    () -> scene.files(first, ".records").isEmpty());
        }
    }

    @Test
    void anExportContinuesAfterADamagedObjectAndALostManifest() throws Exception {
        BackupFolder backup;
        List<Path> early;
        try (var node = start(setup("one"))) {
            backup = scene.backupOf(node.client());
            node.create("orders", 2, TIERED);
            write(node.client(), "orders", 0, 1);
            write(node.client(), "orders", 1, 1);
            scene.awaitBackup(node.client(), "orders");
            early = scene.files("", ".records");
            write(node.client(), "orders", 1, 1);
            scene.awaitBackup(node.client(), "orders");
        }
        for (var object : early) {
            Files.writeString(object, "cut");
        }
        for (var manifest : scene.files("/0/", ".manifest")) {
            Files.delete(manifest);
        }
        var seen = new ArrayList<String>();
        ArchivedBatches.readTopic(
                backup.store(),
                new ArchivedBatches.Point("", Optional.empty()),
                "orders",
                Optional.empty(),
                _ -> {},
                new ArchivedBatches.Visitor() {
                    @Override
                    public void visit(int partition, RecordBatch batch, long startOffset) {
                        seen.add(partition + "@" + batch.baseOffset());
                    }

                    @Override
                    public void lost(int partition, IOException cause) {
                        seen.add("lost in " + partition);
                    }
                });
        assertEquals(List.of("lost in 0", "lost in 1", "1@1"), seen);
    }

    /// Returns a backup whose next checkpoint is due in an hour.
    private String runningBackup() {
        var key = CheckpointKey.of("running.1", 0, System.currentTimeMillis(), 0);
        var body = CheckpointRecord.newBuilder()
                .setMetadata(ByteString.copyFrom(SnapshotCodec.encode(MetadataState.EMPTY)))
                .setCheckpointIntervalMillis(3_600_000);
        assertDoesNotThrow(() -> new StoreLocation.Folder(scene.root())
                .open()
                .put(key.text(), ObjectStore.Body.of(new Checkpoint(key, body.build(), List.of()).encode())));
        return "running";
    }

    @Test
    void aGroupRepeatsTheWorkSinceTheLastUpload() throws Exception {
        String backup;
        try (var old = start(setup("old"))) {
            backup = scene.backupOf(old.client()).name();
            for (var topic : List.of("input", "output")) {
                old.create(topic, 1, TIERED);
                write(old.client(), topic, 0, 10);
            }
            scene.awaitBackup(old.client(), "input", "output");
        }
        try (var old = start(setup("old").with(ArchiveKeys.ARCHIVE_INTERVAL_MS, "3600000"))) {
            commit(old.client(), "input", 2);
            commit(old.client(), "output", 10);
            await(() -> old.client().groups().list().missing().isEmpty());
            scene.awaitBackup(old.client());
            write(old.client(), "output", 0, 5);
            commit(old.client(), "input", 7);
            commit(old.client(), "output", 15);
            scene.awaitBackup(old.client());
        }
        try (var node = start(setup("new"))) {
            assertEquals(
                    List.of(),
                    restore(node.client(), RestoreOptions.cluster(backup)).problems());
            assertEquals(
                    List.of(2L, 10L), List.of(committed(node.client(), "input"), committed(node.client(), "output")));
        }
        // Version 0.3.0 wrote no ends.
        var former = new BackupFolder(new StoreLocation.Folder(scene.root()).open(), backup);
        for (var key : former.checkpoints()) {
            var read = former.read(key, _ -> {}).orElseThrow();
            var plain = new Checkpoint(key, read.body().toBuilder().clearEnds().build(), read.readers());
            former.store().put(key.text(), ObjectStore.Body.of(plain.encode()));
        }
        try (var node = start(setup("newer"))) {
            assertTrue(restore(node.client(), RestoreOptions.cluster(backup))
                    .notes()
                    .toString()
                    .contains("one upload interval"));
            assertEquals(2, committed(node.client(), "input"));
        }
    }
}
