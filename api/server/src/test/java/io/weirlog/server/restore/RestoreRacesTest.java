package io.weirlog.server.restore;

import static io.weirlog.server.restore.RestoreScene.COMPACTED;
import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertProblem;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Deadline;
import io.weirlog.client.PartitionRef;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.BackupTopics;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.RestoreSettings;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.RestoreRequest;
import io.weirlog.v1.RestoreResponse;
import io.weirlog.v1.RestoreState;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Time passes, checkpoints expire, or another restore runs during a restore.
@Tag("slow")
@Timeout(120)
class RestoreRacesTest {
    private final RestoreScene scene;

    RestoreRacesTest(@TempDir Path folder) throws IOException {
        scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
    }

    private record WatchedStore(ObjectStore real, Runnable beforeReadingRecords) implements ObjectStore {
        @Override
        public long get(String key, long position, long bytesMax, OutputStream sink) throws IOException {
            if (key.endsWith(".records")) {
                beforeReadingRecords.run();
            }
            return real.get(key, position, bytesMax, sink);
        }

        @Override
        public void put(String key, Body body) throws IOException {
            real.put(key, body);
        }

        @Override
        public ObjectStore.Page list(String folder, Optional<String> token) throws IOException {
            return real.list(folder, token);
        }

        @Override
        public void delete(String key) throws IOException {
            real.delete(key);
        }

        @Override
        public void close() {}
    }

    private static RestoreRun run(
            TestNode node,
            Runnable beforeReadingRecords,
            Optional<Deadline> deadline,
            Consumer<RestoreResponse> responses) {
        var real = RestoreFaultsTest.contextOf(node);
        var context =
                RestoreFaultsTest.changed(real, new WatchedStore(real.store(), beforeReadingRecords), real.delays());
        var calls = new ClusterCalls(
                context, () -> deadline.filter(Deadline::isExpired).isPresent());
        return new RestoreRun(context, calls, deadline, responses);
    }

    /// Leaves two objects of five records for each topic.
    private BackupFolder lostCluster() throws Exception {
        try (var old = scene.startNode("old")) {
            old.create("orders", 1, TIERED);
            old.create("prices", 1, COMPACTED);
            for (var topic : List.of("orders", "prices", "orders", "prices")) {
                scene.archive(old, topic, 5);
            }
            return scene.backupOf(old.client());
        }
    }

    /// Each read takes a second. The copy needs four, and reading the other topic four more.
    @Test
    void aDeadlineThatIsTooShortForReadingEverythingStillRestores() throws Exception {
        var backup = lostCluster();
        var reads = new AtomicInteger();
        var deadline = Deadline.after(7, TimeUnit.SECONDS, new Deadline.Ticker() {
            @Override
            public long nanoTime() {
                return TimeUnit.SECONDS.toNanos(reads.get());
            }
        });
        try (var node = scene.startNode("new")) {
            var responses = new ArrayList<RestoreResponse>();
            run(node, reads::incrementAndGet, Optional.of(deadline), responses::add)
                    .run(RestoreRequest.newBuilder().setBackup(backup.name()).build());
            assertTrue(
                    responses.stream().anyMatch(one -> one.getNote().matches(".*only listed.*: orders")),
                    responses::toString);
            for (var topic : List.of("orders", "prices")) {
                RestoreScene.write(node.client(), topic, 0, 1);
                assertEquals(11, records(node.client(), topic).size());
            }
        }
    }

    @Test
    void aSlowerRestoreGivesUpNothingInATopicThatAnotherHasFinished() throws Exception {
        var backup = lostCluster();
        var options = new RestoreOptions(Optional.of(backup.name()), Optional.of("orders"), Optional.empty(), true);
        try (var node = scene.startNode("new")) {
            var reads = new AtomicInteger();
            var responses = new ArrayList<RestoreResponse>();
            Runnable overtake = () -> assertDoesNotThrow(() -> {
                if (reads.getAndIncrement() == 0) {
                    assertEquals(List.of(), restore(node.client(), options).problems());
                    for (var object : scene.files(backup.name(), ".records")) {
                        Files.delete(object);
                    }
                }
            });
            run(node, overtake, Optional.empty(), responses::add)
                    .run(RestoreRequest.newBuilder()
                            .setBackup(backup.name())
                            .setTopic("orders")
                            .setAcceptLoss(true)
                            .build());
            assertEquals(
                    RestoreState.RESTORE_STATE_RESTORED_BEFORE,
                    responses.getLast().getTopic().getState());
            assertTrue(BackupTopics.sizeBytes(RestoreFaultsTest.contextOf(node)
                            .newestImage()
                            .topic("orders")
                            .orElseThrow())
                    > 0);
        }
    }

    @Test
    void aRepetitionWithAnotherTimeRevivesNoTopic() throws Exception {
        var backup = lostCluster();
        var options = RestoreOptions.cluster(backup.name());
        var keys = backup.checkpoints().reversed();
        try (var node = scene.startNode("new")) {
            var backups = new Backups(node.client());
            var later = RestoreSettings.DEFAULT.at(keys.getFirst().time());
            backups.restore(options, later.at(keys.get(1).time()), TIMEOUT, _ -> {});
            node.client().admin().deleteTopic("orders");
            assertRefused(keys.get(1).time().toString(), () -> backups.restore(options, later, TIMEOUT, _ -> {}));
            node.client().admin().deleteTopic("prices");
            assertEquals(
                    List.of(), backups.restore(options, later, TIMEOUT, _ -> {}).problems());
            assertEquals(10, records(node.client(), "orders").size());
        }
    }

    @Test
    void aRepetitionFinishesTopicsThatTheOldClusterHasReplacedOrDeleted() throws Exception {
        try (var old = scene.startNode("old");
                var node = scene.startNode("new")) {
            old.create("orders", 1, TIERED);
            old.create("prices", 1, COMPACTED);
            old.create("plain", 1, Map.of());
            scene.archive(old, "orders", 5);
            scene.archive(old, "prices", 5);
            var backup = scene.backupOf(old.client());
            var whole = RestoreOptions.cluster(backup.name());
            var named = new RestoreOptions(whole.backup(), Optional.of("orders"), Optional.of("copy"), true);
            var aside = new HashMap<Path, Path>();
            for (var object : scene.files(backup.name(), ".records")) {
                aside.put(object, Files.move(object, scene.root().resolveSibling("aside" + aside.size())));
            }
            assertEquals(2, restore(node.client(), whole).problems().size());
            assertProblem("cannot be read", restore(node.client(), named));
            for (var object : aside.entrySet()) {
                Files.move(object.getValue(), object.getKey());
            }

            var first = backup.checkpoints();
            List.of("orders", "prices", "plain").forEach(old.client().admin()::deleteTopic);
            old.create("plain", 1, Map.of());
            old.create("orders", 1, TIERED);
            scene.archive(old, "orders", 2);
            for (var key : first) {
                backup.store().delete(key.text());
            }

            for (var options : List.of(whole, named, whole, named)) {
                var report = restore(node.client(), options);
                assertEquals(List.of(), report.problems());
                assertTrue(report.notes().toString().contains("under a new name"), report::toString);
            }
            for (var topic : List.of("orders", "prices", "copy")) {
                RestoreScene.write(node.client(), topic, 0, 1);
                assertEquals(6, records(node.client(), topic).size());
            }
            assertEquals(List.of(), restore(node.client(), named.as("later")).problems());
            assertEquals(2, records(node.client(), "later").size());
        }
    }

    @Test
    void aCopyOutlivesItsCheckpointOnlyIfItWasCreatedInTime() throws Exception {
        try (var node = scene.startNode("one")) {
            var client = node.client();
            node.create("orders", 1, TIERED);
            scene.archive(node, "orders", 5);
            var backup = scene.backupOf(client);
            // The deletion makes a landmark, which is not thinned out.
            client.admin().deleteRecords(Map.of(new PartitionRef("orders", 0), 5L));
            scene.awaitBackup(client);
            var time = new Backups(client)
                    .checkpoints(Optional.empty()).stream()
                            .filter(one -> !one.getReason().isEmpty())
                            .findFirst()
                            .orElseThrow()
                            .getTime();
            var settings = RestoreSettings.DEFAULT.at(ProtoTimes.instant(time));
            var copy = RestoreOptions.copyOf("orders", "former");
            var object = scene.files("", ".records").getFirst();
            var aside = Files.move(object, scene.root().resolveSibling("aside"));
            assertProblem("cannot be read", new Backups(client).restore(copy, settings, TIMEOUT, _ -> {}));
            Files.move(aside, object);

            var responses = new ArrayList<RestoreResponse>();
            run(
                            node,
                            () -> {},
                            Optional.empty(),
                            response -> assertDoesNotThrow(() -> {
                                responses.add(response);
                                for (var key : backup.checkpoints()) {
                                    if (!key.time().isAfter(ProtoTimes.instant(time))) {
                                        backup.store().delete(key.text());
                                    }
                                }
                            }))
                    .run(RestoreRequest.newBuilder()
                            .setTopic("orders")
                            .setNewName("late")
                            .setAt(time)
                            .build());
            assertTrue(responses.getLast().getTopic().getFailure().contains("just expired"), responses::toString);

            assertEquals(
                    List.of(),
                    new Backups(client)
                            .restore(copy, settings, TIMEOUT, _ -> {})
                            .problems());
            assertEquals(5, records(client, "former").size());
            assertRefused(
                    "no sound checkpoint",
                    () -> new Backups(client).restore(copy.as("late"), settings, TIMEOUT, _ -> {}));
        }
    }
}
