package io.weirlog.deploy.compatibility;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.GroupOptions;
import io.weirlog.client.LeaderElection;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.cluster.ServerProcesses;
import io.weirlog.metadata.core.Feature;
import io.weirlog.server.InternalTopics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Folders that nodes of each release left when they were killed open, and everything is there.
///
/// `-Dweirlog.released.data=anew` lets the latest release write its folders again, with the text of what must be read.
@Timeout(300)
@Tag("side-by-side")
@ParameterizedClass(name = "{0} on {1} nodes")
@MethodSource("clusters")
class KeptDataTest {
    private static final String EXPECTED = "expected.txt";

    private final Released release;
    private final int count;

    @TempDir
    private Path folder;

    /// For files that are not kept.
    @TempDir
    private Path scratch;

    KeptDataTest(Released release, int count) {
        this.release = release;
        this.count = count;
    }

    static Stream<Arguments> clusters() {
        return Stream.of(Released.V0_1_0, Released.V0_2_0)
                .flatMap(release -> Stream.of(Arguments.of(release, 1), Arguments.of(release, 3)));
    }

    @Test
    void everythingIsThere() throws Exception {
        var archive = release.kept().resolve("nodes-" + count + ".zip");
        if (release.isKeptAnew()) {
            write();
            Archives.pack(folder, archive);
        } else {
            Archives.unpack(archive, folder);
        }
        try (var nodes = new NodesInProcess(folder, count, this::host, settings())) {
            check(nodes.awaitAddresses());
        }
        try (var files = Files.walk(folder)) {
            assertTrue(files.noneMatch(file -> file.toString().contains(".stray")));
        }
    }

    private void check(List<String> addresses) throws IOException {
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
            assertEquals(
                    release.featureLevel(), client.admin().describeCluster().featureLevel(), "raised only on request");
            groupGoesOn(client);
            await("all replicas are in sync", () -> allInSync(client));
            assertEquals(expected, read(client));
            if (has(Feature.TRANSACTIONS)) {
                KeptTransactions.goOn(session);
            }
            if (has(Feature.ACCESS)) {
                KeptAccess.goOn(client, addresses.getLast(), folder);
            }
            if (count == 1 && !has(Feature.QUEUES)) {
                laterNamesAreStillFree(client);
            }
        }
    }

    private static void laterNamesAreStillFree(WeirlogClient client) {
        var admin = client.admin();
        var topic = NewTopic.named(InternalTopics.QUEUES);
        admin.createTopic(topic);
        var refusal = assertThrows(WeirlogException.class, () -> admin.upgradeCluster(OptionalInt.empty(), false));
        assertTrue(refusal.toString().contains("'__queues' is reserved"), refusal::toString);
        admin.deleteTopic(InternalTopics.QUEUES);
        admin.upgradeCluster(OptionalInt.empty(), false);
        refusal = assertThrows(WeirlogException.class, () -> admin.createTopic(topic));
        assertTrue(refusal.toString().contains("is internal"), refusal::toString);
    }

    private List<String> read(WeirlogClient client) {
        var lines = new ArrayList<>(KeptData.read(client));
        if (has(Feature.TRANSACTIONS)) {
            lines.addAll(KeptTransactions.read(client));
        }
        if (has(Feature.ACCESS)) {
            lines.addAll(KeptAccess.read(client));
        }
        return lines;
    }

    private boolean has(Feature feature) {
        return feature.isIn(release.featureLevel());
    }

    /// The nodes cannot rule out that all their machines lost power. So nobody leads by itself what was on no disk for
    /// certain.
    private static void electWhereNothingWasSynced(WeirlogClient client) {
        client.admin().electLeaders(LeaderElection.UNCLEAN, List.of(new PartitionRef(KeptData.UNSYNCED, 0)));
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

    private boolean allInSync(WeirlogClient client) {
        return client.admin().listTopics().stream()
                .flatMap(topic -> client.admin().describeTopic(topic.name()).partitions().stream())
                .allMatch(partition -> partition.inSyncReplicas().size() == count);
    }

    private void write() throws IOException, InterruptedException {
        var prefix = new ArrayList<>(inAnotherBoot());
        prefix.addAll(release.prefix());
        try (var servers = new ServerProcesses(folder, count, this::host, _ -> prefix, settings())) {
            servers.startAll();
            try (var session = new AdminSession(List.of(servers.address(1)))) {
                var client = session.client();
                KeptData.write(session, count);
                KeptTransactions.write(session, count);
                KeptAccess.write(client, folder);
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
    }

    /// Nodes remember the kernel's boot id. With one of their own, the data open on the machine that wrote them as they
    /// do on any other.
    private List<String> inAnotherBoot() throws IOException {
        var bootId = Files.writeString(scratch.resolve("boot_id"), UUID.randomUUID() + "\n");
        var script = "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"";
        return List.of("unshare", "--mount", "sh", "-c", script, bootId.toString());
    }

    /// The metadata contain these addresses.
    private String host(int id) {
        return "127.94." + count + "." + id;
    }

    private List<String> settings() throws IOException {
        var settings = new ArrayList<>(List.of("http.port=off", "log.cleaner.backoff.ms=100"));
        if (has(Feature.ACCESS)) {
            var token = Files.writeString(scratch.resolve("admin-token"), AdminSession.TOKEN);
            settings.addAll(List.of("auth.mode=on", "auth.admin.token.file=" + token));
        }
        return settings;
    }
}
