package io.weirlog.server.restore;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertProblem;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.RestoreReport;
import io.weirlog.fixture.Folders;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.backup.ArchiveFlush;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.Checkpoint;
import io.weirlog.server.backup.CheckpointKey;
import io.weirlog.server.backup.Checkpointer;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.backup.DelayChunks;
import io.weirlog.server.config.ArchiveKeys;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.RestoreSettings;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.storage.v1.CheckpointDelays;
import io.weirlog.v1.AlterTopicRequest;
import io.weirlog.v1.RestoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The nodes neither upload nor write checkpoints by themselves, so each test decides the order of both.
@Tag("slow")
@Timeout(180)
class DelayRestoreTest {
    private static final Duration LONG = Duration.ofDays(30);

    @TempDir
    Path folder;

    private TestNode start(String name) throws Exception {
        return NodeSetup.in(folder.resolve(name))
                .with(ArchiveKeys.ARCHIVE_URL, folder.resolve("store").toString())
                .with(NodeSetup.ARCHIVES_NEW_TOPICS, "false")
                .with(ArchiveKeys.ARCHIVE_CHECKPOINT_INTERVAL_MS, "600000")
                .start();
    }

    /// Starts over if a pause has let the jobs become due before both were put.
    private TestNode startWithTwoJobsDueSoon() throws Exception {
        while (true) {
            var old = start("old");
            var isInTime = false;
            try {
                old.create("mail", 1, TIERED);
                put(old, "mail", 5, LONG);
                // This delay takes two steps. The jobs are equal in everything but their ids.
                var due = Instant.now().plusSeconds(3);
                for (int i = 0; i < 2; i++) {
                    old.client().queues().put(List.of(ProducerRecord.of("mail", "soon")), due);
                }
                isInTime = Instant.now().isBefore(due);
                if (isInTime) {
                    return old;
                }
            } finally {
                if (!isInTime) {
                    old.close();
                }
            }
            Folders.delete(folder);
            Files.createDirectory(folder);
        }
    }

    @Test
    void aJobReturnsOnceWhereverItsDeliveryLiesBetweenUploadsAndCheckpoints() throws Exception {
        var times = new ArrayList<Instant>();
        String backup;
        try (var old = startWithTwoJobsDueSoon()) {
            times.add(flush(old));
            await(() -> {
                checkpoint(old);
                return records(old.client(), "mail").size() == 2;
            });
            times.add(checkpoint(old).time());
            times.add(flush(old));
            backup = RestoreFaultsTest.contextOf(old).own().name();
        }
        try (var node = start("new")) {
            for (int i = 0; i < times.size(); i++) {
                var name = "copy" + i;
                var report = new Backups(node.client())
                        .restore(
                                topic(backup, "mail", name),
                                RestoreSettings.DEFAULT.at(times.get(i)),
                                TIMEOUT,
                                _ -> {});
                assertEquals(List.of(), report.problems());
                boolean isArchived = report.topics().getFirst().getPartitions(0).getEndOffset() > 0;
                assertEquals(isArchived ? 5 : 7, report.topics().getFirst().getDelayedJobs(), report::toString);
                assertTrue(isArchived || i < 2);
            }
            for (var name : List.of("copy0", "copy1", "copy2")) {
                await(() ->
                        waiting(node, name) == 5 && records(node.client(), name).size() >= 2);
                assertEquals(2, records(node.client(), name).size());
            }
        }
    }

    @Test
    void reportsCountWhatIsMissingAndAnInterruptedRestoreDoublesNothing() throws Exception {
        String backup;
        try (var old = start("old")) {
            old.create("mail", 2, TIERED);
            old.create("plain", 1, Map.of());
            old.create("later", 1, Map.of());
            put(old, "mail", 100, LONG);
            put(old, "plain", 3, LONG);
            put(old, "later", 2, LONG);
            awaitAtRisk(old, 100);
            flush(old);
            awaitAtRisk(old, 0);
            put(old, "mail", 1, LONG);
            awaitAtRisk(old, 1);
            old.admin()
                    .alterTopic(AlterTopicRequest.newBuilder()
                            .setName("later")
                            .putAllSetConfigs(TIERED)
                            .build());
            awaitAtRisk(old, 3);
            Files.delete(chunk());
            flush(old);
            awaitAtRisk(old, 0);
            var own = RestoreFaultsTest.contextOf(old).own();
            new DelayChunks(own).sweep(own.checkpoints().getLast());
            backup = own.name();
        }
        try (var node = start("new")) {
            var client = node.client();
            var options = RestoreOptions.cluster(backup);
            var plan = new Backups(client).plan(options, TIMEOUT);
            assertEquals(Set.of("later 2 0", "mail 101 0", "plain 0 3"), counts(plan));

            var sound = Files.readAllBytes(chunk());
            var damaged = sound.clone();
            damaged[damaged.length / 2] ^= 1;
            Files.write(chunk(), damaged);
            assertProblem("delayed jobs are lost", restore(client, topic(backup, "mail", "mail")));
            var findings = new ArrayList<BackupFinding>();
            var folder = RestoreFaultsTest.contextOf(node).find(backup);
            new FolderVerification(folder, findings::add)
                    .checkDelays(ArchiveFlush.delays(folder.store(), backup, Long.MAX_VALUE), true);
            assertEquals(1, findings.size());
            Files.write(chunk(), sound);

            var context = RestoreFaultsTest.contextOf(node);
            var interrupted = new RestoreRun(context, new ClusterCalls(context, () -> false), Optional.empty(), one -> {
                if (one.getNote().contains("3 of plain")) {
                    throw new CancellationException();
                }
            });
            var request = RestoreRequest.newBuilder().setBackup(backup).build();
            assertThrows(CancellationException.class, () -> interrupted.run(request));
            var report = restore(client, options);
            assertEquals(List.of(), report.problems());
            assertEquals(counts(plan), counts(report));
            assertEquals(List.of(), restore(client, options).problems());
            await(() -> waiting(node, "mail") == 101 && waiting(node, "later") == 2);
            assertEquals(Set.of(), records(client, "mail"));

            forget(folder, delays -> delays.clearSteps().clearDepartures());
            assertEquals(
                    Set.of("counted 0 101"),
                    counts(new Backups(client).plan(topic(backup, "mail", "counted"), TIMEOUT)));
            forget(folder, CheckpointDelays.Builder::clear);
            var notes = new Backups(client)
                    .plan(topic(backup, "mail", "unknown"), TIMEOUT)
                    .notes();
            assertTrue(notes.toString().contains("all that were waiting, in an unknown number"), notes::toString);
        }
    }

    @Test
    void aRestoreFromAFormerFolderDoublesNoJobOfADeletedTopic() throws Exception {
        try (var node = start("node")) {
            node.create("mail", 1, TIERED);
            put(node, "mail", 3, LONG);
            flush(node);
            var context = RestoreFaultsTest.contextOf(node);
            var store = folder.resolve("store");
            var checkpoint = store.resolve(context.own().checkpoints().getLast().text());
            var former = Files.createDirectories(store.resolve(CheckpointKey.folder("former")));
            Files.copy(checkpoint, former.resolve(checkpoint.getFileName()));
            put(node, "mail", 1, LONG);
            node.client().admin().deleteTopic("mail");

            var report = restore(node.client(), topic("former", "mail", "mail"));
            assertEquals(List.of(), report.problems());
            assertEquals(Set.of("mail 3 0"), counts(report));
            await(() -> waiting(node, "mail") == 4);
        }
    }

    /// The second restore finds one parcel of the first one's transaction, whose other markers are still under way.
    @Test
    void twoRestoresAtOnceDoubleNoJob() throws Exception {
        String backup;
        try (var old = start("old")) {
            old.create("mail", 1, TIERED);
            IntStream.range(0, 3).forEach(_ -> put(old, "mail", 1, LONG));
            flush(old);
            backup = RestoreFaultsTest.contextOf(old).own().name();
        }
        try (var node = start("new")) {
            var real = RestoreFaultsTest.contextOf(node);
            var put = real.delays().put();
            var rest = new CompletableFuture<Runnable>();
            var delays = new BackupContext.Delays(
                    (id, parcels) -> {
                        put.apply(UUID.randomUUID(), parcels.subList(0, 1)).join();
                        rest.complete(() -> put.apply(id, parcels.subList(1, parcels.size()))
                                .join());
                        throw new CancellationException();
                    },
                    real.delays().census());
            var first = RestoreFaultsTest.changed(real, real.store(), delays);
            var run = new RestoreRun(first, new ClusterCalls(first, rest::isDone), Optional.empty(), _ -> {});
            assertThrows(
                    RuntimeException.class,
                    () -> run.run(RestoreRequest.newBuilder().setBackup(backup).build()));
            assertTrue(rest.isDone());

            assertEquals(
                    List.of(),
                    restore(node.client(), RestoreOptions.cluster(backup)).problems());
            rest.join().run();
            put(node, "mail", 10, LONG);

            await(() -> waiting(node, "mail") >= 13);
            assertEquals(13, waiting(node, "mail"));
        }
    }

    /// Makes the newest checkpoint look like one of a lower feature level, or of an older version.
    private void forget(BackupFolder backup, Consumer<CheckpointDelays.Builder> change) throws IOException {
        var newest = backup.newest(backup.checkpoints(), _ -> {}).orElseThrow();
        var body = newest.body().toBuilder();
        change.accept(body.getDelaysBuilder());
        var changed = new Checkpoint(newest.key(), body.build(), newest.readers());
        Files.write(folder.resolve("store").resolve(newest.key().text()), changed.encode());
    }

    private static RestoreOptions topic(String backup, String topic, String name) {
        return new RestoreOptions(
                Optional.of(backup), Optional.of(topic), Optional.of(name).filter(_ -> !name.equals(topic)), true);
    }

    /// A hundred of these jobs need an object.
    private static void put(TestNode node, String topic, int count, Duration delay) {
        var job = ProducerRecord.of(topic, "x".repeat(1_000)).toPartition(0);
        node.client().queues().put(Collections.nCopies(count, job), delay);
    }

    private static Instant flush(TestNode node) {
        var flushed = new Backups(node.client()).flush(Optional.empty(), TIMEOUT);
        assertEquals(List.of(), flushed.getPartitionsList());
        assertEquals(0, flushed.getMissingDelayedJobs());
        return ProtoTimes.instant(flushed.getCheckpointTime());
    }

    private static CheckpointKey checkpoint(TestNode node) throws IOException {
        var context = RestoreFaultsTest.contextOf(node);
        return Checkpointer.write(context, context.own().checkpoints());
    }

    private Path chunk() throws IOException {
        var chunks = new RestoreScene(folder.resolve("store")).files("/delayed/", "");
        assertEquals(1, chunks.size());
        return chunks.getFirst();
    }

    private static void awaitAtRisk(TestNode node, long jobs) {
        await(jobs + " jobs at risk", () -> {
            var status = node.client().admin().describeArchive(Optional.empty());
            return status.getAtRiskDelayedJobs() == jobs
                    && status.getAtRiskRecords() == jobs
                    && status.getAtRiskUnknownPartitions() == 0;
        });
    }

    private static long waiting(TestNode node, String topic) {
        var context = RestoreFaultsTest.contextOf(node);
        var id = context.image().topic(topic).orElseThrow().id().value().toString();
        return context.delays()
                .census()
                .apply(context.image())
                .map(census -> census.jobs().getOrDefault(id, 0L))
                .orElse(-1L);
    }

    private static Set<String> counts(RestoreReport report) {
        return report.topics().stream()
                .map(topic -> topic.getName() + " " + topic.getDelayedJobs() + " " + topic.getMissingDelayedJobs())
                .collect(Collectors.toSet());
    }
}
