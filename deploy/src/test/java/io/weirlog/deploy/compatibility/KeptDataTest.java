package io.weirlog.deploy.compatibility;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weirlog.client.GroupOptions;
import io.weirlog.client.LeaderElection;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.archive.Checkpoints;
import io.weirlog.deploy.cluster.ServerProcesses;
import io.weirlog.metadata.image.FeatureRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Folders that nodes of each release left when they were killed open, and everything is there. Their
/// metadata replay to the recorded hashes, their backups restore, and the newest feature level works on them.
///
/// `-Dweirlog.released.data=anew` lets the latest release write its folders again, with the text of what must be read.
@Timeout(300)
@Tag("side-by-side")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
class KeptDataTest {
    private static final String EXPECTED = "expected.txt";
    private static final String OFFSETS = "__offsets";

    private Released release = Released.LATEST;
    private int count;

    @TempDir
    private Path folder;

    /// For files that are not kept.
    @TempDir
    private Path scratch;

    @Test
    @Tag("slow")
    void oneNodeOfTheLatestRelease() throws Exception {
        everythingIsThere(Released.LATEST, 1);
    }

    @ParameterizedTest
    @MethodSource("olderReleases")
    @Tag("long")
    void oneNodeOfAnOlderRelease(Released writer) throws Exception {
        everythingIsThere(writer, 1);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void threeNodes(Released writer) throws Exception {
        everythingIsThere(writer, 3);
    }

    static Set<Released> olderReleases() {
        return EnumSet.complementOf(EnumSet.of(Released.LATEST));
    }

    private void everythingIsThere(Released writer, int nodeCount) throws Exception {
        assumeTrue(writer.isKeptAnew() || !Released.LATEST.isKeptAnew(), "it keeps its data");
        release = writer;
        count = nodeCount;
        var archive = release.kept().resolve("nodes-" + count + ".zip");
        if (release.isKeptAnew()) {
            write();
            Archives.pack(folder, archive);
            KeptHashes.write(release, nodeFolders());
        } else {
            Archives.unpack(archive, folder);
        }
        KeptHashes.check(release, nodeFolders());
        if (release.isAtLeast(Released.V0_3_0)) {
            for (var node : nodeFolders()) {
                KeptJournal.assertNeedsReplay(node);
            }
        }
        if (release.isAtLeast(Released.V0_4_0)) {
            var name = release.isAtLeast(Released.V0_5_0) ? "recovery-points" : "synced-offset.cleaned";
            nodeFolders().forEach(node -> KeptData.assertHasRecoveryPoints(node, name));
        }
        if (count == 1 && release.isAtLeast(Released.V0_3_0)) {
            restoreIntoNewCluster();
        }
        try (var nodes = new NodesInProcess(folder, count, this::host, settings(folder))) {
            check(nodes.awaitAddresses());
        }
        try (var files = Files.walk(folder)) {
            assertTrue(files.noneMatch(file -> file.toString().contains(".stray")));
        }
    }

    /// This comes before the kept node starts, while the newest checkpoint is still the release's.
    private void restoreIntoNewCluster() throws Exception {
        try (var nodes = new NodesInProcess(scratch, 1, this::host, settings(folder));
                var session = new AdminSession(nodes.awaitAddresses())) {
            var client = session.client();
            var address = nodes.awaitAddresses().getFirst();
            KeptArchive.restoreCluster(client);
            KeptAccess.goOn(client, address, folder, release);
            KeptAdministration.checkRestored(client, address, release);
            KeptQueue.checkSettings(client);
            if (release.isAtLeast(Released.V0_4_0)) {
                KeptArchive.checkCopy(client);
                KeptQueueControls.checkSettings(client);
                KeptSchemas.check(client, folder);
            }
            if (release.isAtLeast(Released.V0_5_0)) {
                KeptSchemaDetails.check(client);
                KeptReminders.checkJobs(client);
            }
            NewWork.check(client);
        }
    }

    private void check(List<String> addresses) throws Exception {
        var expected = Files.readAllLines(folder.resolve(EXPECTED));
        assertTrue(expected.size() > 500, "there is something to be read");
        try (var session = new AdminSession(addresses)) {
            var client = session.client();
            if (count > 1) {
                electWhereNothingWasSynced(client);
            }
            assertEquals(expected, read(client));
            var again = KeptData.appendNumbered(session);
            assertTrue(again.getRepeated() && again.getBaseOffset() == 0, again::toString);
            assertEquals(FeatureRange.FLOOR, client.admin().describeCluster().featureLevel(), "higher only on request");
            var unraised = "the cluster works at feature level " + FeatureRange.FLOOR;
            await(
                    "health names the level",
                    () -> client.admin().health().notices().toString().contains(unraised));
            groupGoesOn(client);
            await("all replicas are in sync", () -> allInSync(client));
            settleCoordinators(client);
            assertEquals(expected, read(client));
            if (release.isAtLeast(Released.V0_2_0)) {
                KeptTransactions.goOn(session);
                KeptAccess.goOn(client, addresses.getLast(), folder, release);
            }
            if (release.isAtLeast(Released.V0_5_0)) {
                KeptTrash.check(client, folder);
            }
            if (release.isAtLeast(Released.V0_4_0)) {
                KeptArchive.checkCopy(client);
                KeptSchemas.check(client, folder);
            }
            if (release.isAtLeast(Released.V0_3_0)) {
                KeptJournal.check(client);
                KeptAdministration.goOn(client, addresses.getLast(), release);
                KeptArchive.goOn(client);
                KeptQueue.awaitLoaded(client);
            }
            if (release.isAtLeast(Released.V0_6_0)) {
                KeptQueueDefaults.check(client);
            }
            if (release.isAtLeast(Released.V0_6_0) && count == 1) {
                KeptQueueDefaults.checkRightsOfRaise(client, addresses);
            }
            // One node does the remaining work at the newest level, and three nodes do it at the floor.
            if (count == 1) {
                raiseLevel(session);
            }
            goOn(session, addresses.getLast());
            if (count > 1) {
                raiseLevel(session);
            }
            goOnAtTheNewestLevel(client);
        }
    }

    private void raiseLevel(AdminSession session) {
        var client = session.client();
        var before = KeptData.read(client);
        var limit = KeptDefaults.limit(client);
        await("all replicas are in sync", () -> allInSync(client));
        session.raiseLevel();
        assertEquals(before, KeptData.read(client));
        assertEquals(limit, KeptDefaults.limit(client), "the raise adopts no stored default");
    }

    private void goOn(AdminSession session, String address) throws Exception {
        var client = session.client();
        if (release.isAtLeast(Released.V0_3_0)) {
            KeptQueue.goOn(session, folder);
            if (count > 1 && !release.isKeptAnew()) {
                Archives.unpack(release.kept().resolve("nodes-1.zip"), scratch);
                KeptArchive.restoreForeign(client, scratch, folder);
            }
        }
        if (release.isAtLeast(Released.V0_4_0)) {
            KeptQueueControls.goOn(client);
            KeptSchemas.check(client, folder);
            KeptSchemas.goOn(client, address);
            new KeptKafkaGroups(host(count)).goOn();
        }
        if (release.isAtLeast(Released.V0_5_0)) {
            KeptSchemaDetails.check(client);
            KeptReminders.check(client);
            KeptTrash.goOn(client);
        }
    }

    private void goOnAtTheNewestLevel(WeirlogClient client) {
        if (release.isAtLeast(Released.V0_6_0)) {
            KeptQueueDefaults.goOn(client);
        }
        if (release.isAtLeast(Released.V0_5_0)) {
            KeptDefaults.goOn(client, count);
        }
        NewWork.check(client);
    }

    private List<String> read(WeirlogClient client) {
        var lines = new ArrayList<>(KeptData.read(client));
        if (release.isAtLeast(Released.V0_2_0)) {
            lines.addAll(KeptTransactions.read(client));
            lines.addAll(KeptAccess.read(client));
        }
        if (release.isAtLeast(Released.V0_4_0)) {
            lines.addAll(KeptAccess.readDetails(client));
        }
        return lines;
    }

    /// The nodes cannot rule out that all their machines lost power. An unsynced partition then needs an unclean
    /// election, unless the controller has already run one.
    private static void electWhereNothingWasSynced(WeirlogClient client) {
        client.admin().electLeaders(LeaderElection.UNCLEAN, List.of(new PartitionRef(KeptData.UNSYNCED, 0)));
    }

    /// Each coordinator waits 45 s for the classic members that 0.4.0 has not stored. If a leadership returned to its
    /// preferred replica meanwhile, that wait would begin again.
    private static void settleCoordinators(WeirlogClient client) {
        await("the preferred replicas coordinate the groups", () -> {
            var displaced = client.admin().describeTopic(OFFSETS).partitions().stream()
                    .filter(one -> !one.leader()
                            .map(leader -> leader.broker())
                            .equals(Optional.of(one.replicas().getFirst())))
                    .map(one -> new PartitionRef(OFFSETS, one.partition()))
                    .toList();
            if (!displaced.isEmpty()) {
                client.admin().electLeaders(LeaderElection.PREFERRED, displaced);
            }
            return displaced.isEmpty();
        });
    }

    /// Where it had committed, and no earlier.
    private static void groupGoesOn(WeirlogClient client) {
        var options =
                GroupOptions.builder(KeptData.GROUP).topic(KeptData.ORDERS).manualCommits();
        try (var consumer = client.groupConsumer(options.build())) {
            var firsts = new HashMap<PartitionRef, Long>();
            await("two partitions have records", () -> {
                consumer.poll(KeptData.POLL)
                        .forEach(record -> firsts.putIfAbsent(record.partitionRef(), record.offset()));
                return firsts.size() == 2;
            });
            assertEquals(40, firsts.get(new PartitionRef(KeptData.ORDERS, 0)));
            assertEquals(41, firsts.get(new PartitionRef(KeptData.ORDERS, 1)));
        }
    }

    private static boolean allInSync(WeirlogClient client) {
        return client.admin().listTopics().stream()
                .flatMap(topic -> client.admin().describeTopic(topic.name()).partitions().stream())
                .allMatch(partition -> partition.inSyncReplicas().size()
                        == partition.replicas().size());
    }

    private void write() throws Exception {
        var prefix = new ArrayList<>(OtherMachine.prefix(folder, scratch));
        prefix.addAll(release.prefix());
        try (var servers = new ServerProcesses(
                OtherMachine.FOLDER, count, this::host, _ -> prefix, settings(OtherMachine.FOLDER))) {
            servers.startAll();
            try (var session = new AdminSession(List.of(servers.address(1)))) {
                var client = session.client();
                KeptTrash.write(client, count);
                KeptAccess.write(session, folder);
                KeptSchemaDetails.write(client);
                KeptSchemas.write(client, count, folder);
                KeptQueueControls.write(session, count);
            }
            takeSnapshots(servers);
            try (var session = new AdminSession(List.of(servers.address(1)))) {
                var client = session.client();
                await("all replicas are in sync", () -> allInSync(client));
                KeptData.write(session, count);
                KeptTransactions.write(session, count);
                new KeptKafkaGroups(host(1)).write(client, count);
                KeptArchive.write(client, nodeFolders());
                KeptQueueDefaults.write(session, count);
                KeptTrash.awaitRetention(client, nodeFolders());
                KeptReminders.write(client, count);
                KeptJournal.write(client, nodeFolders());
                KeptQueue.write(session, count, folder);
                KeptDefaults.write(client, count);
                KeptAdministration.write(client);
                KeptTrash.note(client, folder);
                Checkpoints.awaitCurrent(client);
                if (count > 1) {
                    // The last one lags behind when all are killed.
                    servers.run(count).pause();
                    KeptData.writeMore(client);
                }
                Files.write(folder.resolve(EXPECTED), read(client));
            }
            for (int id = 1; id <= count; id++) {
                servers.run(id).killWithChildren();
            }
        }
        for (var node : nodeFolders()) {
            KeptJournal.losePower(node);
        }
    }

    /// A controller writes a snapshot of the metadata when it stops.
    private void takeSnapshots(ServerProcesses servers) throws InterruptedException {
        servers.stopAll();
        servers.startAll();
    }

    private List<Path> nodeFolders() {
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> folder.resolve("node-" + id))
                .toList();
    }

    /// The metadata contain these addresses.
    private String host(int id) {
        return "127.94." + count + "." + id;
    }

    private List<String> settings(Path root) throws IOException {
        var settings = new ArrayList<>(List.of("http.port=off", "schemas.port=8081", "log.cleaner.backoff.ms=100"));
        if (release.isAtLeast(Released.V0_2_0)) {
            var token = Files.writeString(scratch.resolve("admin-token"), AdminSession.TOKEN);
            settings.addAll(List.of("auth.mode=on", "auth.admin.token.file=" + token));
        }
        if (release.isAtLeast(Released.V0_3_0)) {
            settings.addAll(KeptArchive.settings(root));
        }
        if (release.isAtLeast(Released.V0_4_0)) {
            settings.addAll(KeptKafkaGroups.SETTINGS);
        }
        if (release.isAtLeast(Released.V0_5_0)) {
            settings.add("disk.ballast=4KiB");
        }
        return settings;
    }
}
