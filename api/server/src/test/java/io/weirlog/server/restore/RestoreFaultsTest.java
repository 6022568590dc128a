package io.weirlog.server.restore;

import static io.weirlog.server.restore.RestoreScene.COMPACTED;
import static io.weirlog.server.restore.RestoreScene.TIERED;
import static io.weirlog.server.restore.RestoreScene.TIMEOUT;
import static io.weirlog.server.restore.RestoreScene.assertProblem;
import static io.weirlog.server.restore.RestoreScene.assertRefused;
import static io.weirlog.server.restore.RestoreScene.commit;
import static io.weirlog.server.restore.RestoreScene.committed;
import static io.weirlog.server.restore.RestoreScene.missing;
import static io.weirlog.server.restore.RestoreScene.records;
import static io.weirlog.server.restore.RestoreScene.restore;
import static io.weirlog.server.restore.RestoreScene.write;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.weirlog.client.SettingsDescription;
import io.weirlog.client.WeirlogClient;
import io.weirlog.common.BrokerId;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.server.backup.BackupContext;
import io.weirlog.server.backup.BackupFolder;
import io.weirlog.server.backup.ClusterCalls;
import io.weirlog.server.clock.ClusterClock;
import io.weirlog.server.fixture.Backups;
import io.weirlog.server.fixture.RestoreOptions;
import io.weirlog.server.fixture.RestoreSettings;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.partition.RestoredTopics;
import io.weirlog.server.request.ProblemException;
import io.weirlog.v1.RestoreRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/// A restore meets a damaged object, a store that refuses, a wrong clock, or its own end.
@Tag("slow")
@Timeout(120)
class RestoreFaultsTest {
    private final RestoreScene scene;

    RestoreFaultsTest(@TempDir Path folder) throws IOException {
        scene = new RestoreScene(Files.createDirectory(folder.resolve("store")));
    }

    /// Leaves two objects of five records for each topic, and a group that has read both of `orders`.
    private BackupFolder lostCluster() throws Exception {
        try (var old = scene.startNode("old")) {
            var client = old.client();
            old.create("orders", 1, TIERED);
            old.create("prices", 1, COMPACTED);
            client.admin().access().createUser("ann", "a long secret".toCharArray());
            client.admin().access().createToken("ann", Duration.ofDays(1), "scripts");
            for (int end = 5; end <= 10; end += 5) {
                scene.archive(old, "orders", 5);
                commit(client, "orders", end);
                scene.archive(old, "prices", 5);
            }
            return scene.backupOf(client);
        }
    }

    @Test
    void withAnyOneObjectMissingOrDamagedAllOtherRecordsReturn() throws Exception {
        var backup = lostCluster();
        var image = backup.newest(backup.checkpoints(), _ -> {}).orElseThrow().image();
        var prices = image.topic("prices").orElseThrow().id().toString();
        try (var node = scene.startNode("new")) {
            int round = 0;
            for (var file : scene.files(backup.name() + "/", "")) {
                var topic = Optional.of(file.toString().contains(prices) ? "prices" : "orders");
                var options = new RestoreOptions(Optional.of(backup.name()), topic, Optional.empty(), false);
                var sound = Files.readAllBytes(file);
                var flipped = sound.clone();
                flipped[flipped.length / 3] ^= 1;
                Files.write(file, flipped);
                assertReturnsAllBut(file, node.client(), options.as("copy" + round++));
                Files.delete(file);
                assertReturnsAllBut(file, node.client(), options.as("copy" + round++));
                Files.write(file, sound);
            }
        }
    }

    private static void assertReturnsAllBut(Path file, WeirlogClient client, RestoreOptions options) {
        var result = restore(client, options);
        boolean hasRecords = file.toString().endsWith(".records");
        if (hasRecords) {
            assertProblem(file.getFileName().toString(), result);
            var lost = missing(result);
            assertTrue(lost.equals(List.of("LOST 0-5")) || lost.equals(List.of("LOST 5-10")), lost::toString);
            result = new Backups(client).restore(options, RestoreSettings.DEFAULT.acceptingLoss(), TIMEOUT, _ -> {});
            assertEquals(lost, missing(result));
        }
        assertEquals(hasRecords ? 1 : 0, result.problems().size(), result::toString);
        var name = options.newName().orElseThrow();
        write(client, name, 0, 1);
        assertEquals(hasRecords ? 6 : 11, records(client, name).size(), file::toString);
        client.admin().deleteTopic(name);
    }

    @Test
    void aGroupRepeatsTheWorkWhoseResultsWereInALostObject() throws Exception {
        var backup = lostCluster();
        var image = backup.newest(backup.checkpoints(), _ -> {}).orElseThrow().image();
        for (var object : scene.files(image.topic("prices").orElseThrow().id().toString(), ".records")) {
            Files.delete(object);
        }
        try (var node = scene.startNode("new")) {
            assertEquals(List.of("LOST 0-10"), missing(restore(node.client(), RestoreOptions.cluster(backup.name()))));
            assertTrue(committed(node.client(), "orders") <= 5);
        }
    }

    @Test
    void anEmptyOrUnwritableStoreIsNamedAndNothingChanges() throws Exception {
        try (var node = scene.startNode("new")) {
            var client = node.client();
            assertRefused("no checkpoint of another cluster", () -> restore(client, RestoreOptions.cluster("shop")));
            var backup = lostCluster();
            var options = RestoreOptions.cluster(backup.name());
            var readOnly = new FaultyStore();
            for (var file : scene.files(backup.name() + "/", "")) {
                readOnly.put(scene.root().relativize(file).toString(), ObjectStore.Body.of(Files.readAllBytes(file)));
            }
            readOnly.inject(
                    (call, _) -> call == FaultyStore.Call.PUT ? FaultyStore.Fault.REFUSED : FaultyStore.Fault.NONE);
            var real = contextOf(node);
            var context = changed(real, readOnly, real.delays());
            var run = new RestoreRun(context, new ClusterCalls(context, () -> false), Optional.empty(), _ -> {});
            var request = RestoreRequest.newBuilder().setBackup(backup.name()).build();

            var refusal = assertThrows(ProblemException.class, () -> run.run(request));
            assertTrue(refusal.problem().getMessage().startsWith("the store failed"), refusal::toString);
            assertEquals(0, readOnly.calls(FaultyStore.Call.DELETE));
            assertEquals(Optional.empty(), context.newestImage().topic("orders"));
            assertEquals(List.of(), client.admin().access().listUsers());
            for (var key : backup.checkpoints()) {
                backup.store().delete(key.text());
            }
            assertRefused("no sound checkpoint", () -> restore(client, options));
        }
    }

    /// Each run may make one call more than the last, and the count begins anew when the metadata have changed.
    @Test
    void aRestoreThatEndsBeforeEachOfItsCallsOpensOnlyWholeTopicsAndAddsATokenOnce() throws Exception {
        var backup = lostCluster();
        var objects = scene.files(backup.name() + "/topics/", "");
        var request = RestoreRequest.newBuilder().setBackup(backup.name()).build();
        try (var node = scene.startNode("new")) {
            var client = node.client();
            var context = contextOf(node);
            var open = new TreeSet<String>();
            int revoked = 0;
            int allowed = 0;
            for (long index = context.image().index(); !finishes(context, request, allowed); ) {
                var image = context.newestImage();
                allowed = image.index() == index ? allowed + 1 : 0;
                index = image.index();
                for (var token : client.admin().access().listTokens()) {
                    client.admin().access().revokeToken(token.id());
                    assertEquals(1, ++revoked);
                }
                for (var topic : List.of("orders", "prices")) {
                    if (image.topic(topic).filter(RestoredTopics::isFinished).isPresent() && open.add(topic)) {
                        assertEquals(10, records(client, topic).size());
                        assertEquals(10, committed(client, "orders"));
                    }
                }
            }
            assertEquals(1, revoked);
            assertEquals(Set.of("orders", "prices"), open);
            assertEquals(objects, scene.files(backup.name() + "/topics/", ""));
        }
    }

    private static boolean finishes(BackupContext context, RestoreRequest request, int calls) {
        var left = new AtomicInteger(calls);
        try {
            new RestoreRun(
                            context,
                            new ClusterCalls(context, () -> left.getAndDecrement() <= 0),
                            Optional.empty(),
                            _ -> {})
                    .run(request);
            return true;
        } catch (ProblemException e) {
            assertEquals(Status.Code.CANCELLED.value(), e.problem().getCode(), e::toString);
            return false;
        }
    }

    @Test
    void aBrokerWithAWrongClockDatesCheckpointsAndExpiresSettingsByTheClustersTime() throws Exception {
        var key = "num.partitions";
        try (var node = scene.startNode("behind")) {
            var backup = scene.backupOf(node.client());
            var settings = node.client().settings().ofNode(new BrokerId(1));
            Supplier<SettingsDescription.Value> value =
                    () -> settings.describe().setting(key).orElseThrow().value().orElseThrow();
            var began = Instant.now().truncatedTo(ChronoUnit.SECONDS);

            hearOfClocksAhead(node, Duration.ofHours(1));
            scene.awaitBackup(node.client());
            var dated = Duration.between(began, backup.checkpoints().getLast().time());
            settings.set(Map.of(key, "7"), Duration.ofHours(2));
            var ends = Duration.between(began, value.get().expiry().orElseThrow());
            hearOfClocksAhead(node, Duration.ofHours(4));

            assertAll(
                    () -> assertEquals(1, dated.toHours(), "the checkpoint's time"),
                    () -> assertEquals(3, ends.toHours(), "the setting's expiry"),
                    () -> assertEquals("1", value.get().text(), "the value after its expiry"));
        }
    }

    /// Hands the node the readings of two other nodes, which agree with each other.
    private static void hearOfClocksAhead(TestNode node, Duration lead) {
        var clock = partOf(node, ClusterClock.class);
        long offsetMillis = clock.ownOffsetMillis() + lead.plusMinutes(1).toMillis();
        clock.vote(List.of(offsetMillis, offsetMillis));
    }

    static BackupContext contextOf(TestNode node) {
        return partOf(node, BackupContext.class);
    }

    /// Searches the parts of a node, because a client can neither end a call at a chosen step nor set a clock.
    private static <T> T partOf(TestNode node, Class<T> type) {
        return partsOf(node.node, type, Collections.newSetFromMap(new IdentityHashMap<>()))
                .findFirst()
                .orElseThrow();
    }

    private static <T> Stream<T> partsOf(Object part, Class<T> type, Set<Object> seen) {
        if (type.isInstance(part)) {
            return Stream.of(type.cast(part));
        }
        if (part instanceof Collection<?> parts) {
            return parts.stream().flatMap(one -> partsOf(one, type, seen));
        }
        if (!seen.add(part)
                || !part.getClass()
                        .getName()
                        .matches(".*\\.(Node|NodeBroker|BrokerServices|BrokerContext|ResourceStack|Checkpointer)")) {
            return Stream.empty();
        }
        return Stream.of(part.getClass().getDeclaredFields())
                .flatMap(field -> ReflectionSupport.tryToReadFieldValue(field, part).toOptional().stream())
                .flatMap(value -> partsOf(value, type, seen));
    }

    static BackupContext changed(BackupContext real, ObjectStore store, BackupContext.Delays delays) {
        return new BackupContext(
                real.config(),
                store,
                real.ownership(),
                real.topics(),
                real.metadata(),
                real.openings(),
                real.services(),
                real.schemas(),
                delays,
                real.work());
    }
}
