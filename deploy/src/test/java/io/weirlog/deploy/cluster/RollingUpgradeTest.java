package io.weirlog.deploy.cluster;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.Controllers.MetadataHash;
import io.weirlog.client.NewTopic;
import io.weirlog.client.PartitionRef;
import io.weirlog.client.StartAt;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.deploy.Needs;
import io.weirlog.deploy.Released;
import io.weirlog.deploy.Run;
import io.weirlog.deploy.Tool;
import io.weirlog.deploy.history.Entry;
import io.weirlog.deploy.history.HistoryChecker;
import io.weirlog.metadata.image.FeatureRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A cluster of the latest release is upgraded as docs/operations.md says: node by node, each on its own data,
/// back to the released version before the feature level is raised, and forward again. All the time clients write
/// with acks=all, read, commit and make topics. Nothing that they ask for fails, and nothing is lost, repeated or
/// out of order.
///
/// `-Dweirlog.upgrade.back=10` goes back and forward ten times.
@Needs(Tool.RELEASED_VERSION)
@Timeout(3_600)
@Tag("long")
@Tag("side-by-side")
@Order(1)
class RollingUpgradeTest {
    private static final Released RELEASE = Released.LATEST;
    private static final int LEVEL = FeatureRange.SUPPORTED.max();
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final int NODES = 3;
    private static final int WAYS_BACK = Integer.getInteger("weirlog.upgrade.back", 1);
    /// As producers have by default. A controller of the released version may leave another one behind for ten
    /// seconds on a busy machine, and a broker that stops then learns late who leads its partitions.
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /// Some records are under way whenever a node stops; more would only keep the processors from starting it again.
    private static final Duration PAUSE = Duration.ofMillis(20);

    /// On a busy machine a broker may be silent for longer than a session lasts by default. If another one is stopped
    /// then, a topic with two replicas is refused.
    private static final List<String> SETTINGS = List.of("http.port=off", "broker.session.timeout.ms=60000");

    /// The nodes that run the released version, or will with their next start.
    private final Set<Integer> released = ConcurrentHashMap.newKeySet();

    @TempDir
    private Path folder;

    @Test
    void goesForwardBackAndForwardAgainUnderLoad() throws Exception {
        var former = RELEASE.prefix();
        var net = ProcessHandle.current().pid() % 250;
        IntStream.rangeClosed(1, NODES).forEach(released::add);
        try (var servers = new ServerProcesses(
                        folder,
                        NODES,
                        id -> "127.75." + net + "." + id,
                        id -> released.contains(id) ? former : List.of(),
                        SETTINGS);
                var client = WeirlogClient.builder()
                        .bootstrap(servers.addresses())
                        .requestTimeout(Duration.ofSeconds(60))
                        .build();
                var workload = new Workload(TOPIC, PARTITIONS, servers.addresses(), PATIENCE, PAUSE);
                var readers = new CaughtUpReaders(TOPIC, PARTITIONS);
                var topics = new TopicMaker(servers.addresses())) {
            servers.startAll();
            client.admin().createTopic(new NewTopic(TOPIC, PARTITIONS, NODES, Map.of("min.insync.replicas", "2")));
            workload.start();
            readers.group("earliest", StartAt.earliest(), servers.addresses());
            topics.start();
            replace(servers, client, 1);
            tellsWhoHoldsItUp(servers);
            replace(servers, client, 2);
            replace(servers, client, 3);
            for (int turn = 0; turn < WAYS_BACK; turn++) {
                for (int id = NODES; id >= 1; id--) {
                    replace(servers, client, id);
                }
                for (int id = 1; id <= NODES; id++) {
                    replace(servers, client, id);
                }
            }
            raise(servers);
            awaitHealth(client);
            workload.finish();
            System.out.println(topics.finish() + " topics made");
            check(workload, readers);
            haveTheSameMetadata(servers);
            for (var address : servers.addresses()) {
                assertEquals(Set.of(), topics.missingAt(address), address);
            }
            thereIsNoWayBack(servers);
        }
    }

    /// Gives a node the other version, on the data that it has.
    private void replace(ServerProcesses servers, WeirlogClient client, int id) throws InterruptedException {
        long begunNanos = System.nanoTime();
        servers.run(id).terminate();
        servers.run(id).exitCode();
        if (!released.remove(id)) {
            released.add(id);
        }
        servers.start(id);
        awaitHealth(client);
        System.out.printf(
                "node %d runs %s after %d ms%n",
                id,
                released.contains(id) ? "the released version" : "this version",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos));
        haveTheSameMetadata(servers);
    }

    private static void awaitHealth(WeirlogClient client) {
        await("nothing is wrong", () -> {
            try {
                return client.admin().checkHealth().isEmpty();
            } catch (WeirlogException e) {
                throw new AssertionError("health is always told", e);
            }
        });
    }

    /// Controllers of both versions decide alike. The metadata go on, so the nodes are asked until all of them tell
    /// of the same moment.
    private static void haveTheSameMetadata(ServerProcesses servers) {
        var clients = servers.addresses().stream().map(WeirlogClient::connect).toList();
        try {
            await("all nodes have the same metadata", () -> {
                var hashes = clients.stream()
                        .map(client -> client.controllers().hash())
                        .toList();
                if (hashes.stream().mapToLong(MetadataHash::index).distinct().count() > 1) {
                    return false;
                }
                assertEquals(
                        1, hashes.stream().map(MetadataHash::hash).distinct().count(), hashes::toString);
                return true;
            });
        } finally {
            clients.forEach(WeirlogClient::close);
        }
    }

    private static void tellsWhoHoldsItUp(ServerProcesses servers) throws InterruptedException {
        try (var info = Run.weirlog("cluster", "info", "-b", servers.address(1));
                var upgrade = Run.weirlog("cluster", "upgrade", "--dry-run", "-b", servers.address(1))) {
            info.success();
            assertTrue(info.output().contains(" " + RELEASE.version()), info::output);
            upgrade.success();
            assertTrue(upgrade.output().contains("Feature level " + LEVEL + " changes:\n- "), upgrade::output);
            for (int id = 2; id <= NODES; id++) {
                assertTrue(upgrade.output().contains("Node " + id + " blocks the upgrade"), upgrade::output);
            }
        }
    }

    private static void raise(ServerProcesses servers) throws InterruptedException {
        try (var upgrade = Run.weirlog("cluster", "upgrade", "--yes", "-b", servers.address(1))) {
            assertEquals(
                    "raised the feature level from " + RELEASE.featureLevel() + " to " + LEVEL,
                    upgrade.success().getLast());
        }
    }

    /// Nothing but what happens to every record is allowed: acknowledged, there once, in order, and read so.
    private static void check(Workload workload, CaughtUpReaders readers) {
        var history = workload.history().entries();
        assertEquals(List.of(), HistoryChecker.check(history, 1_000));
        System.out.printf("%d records acknowledged%n", workload.history().acks());
        assertEquals(List.of(), workload.failures());
        var acknowledged = acknowledged(history);
        var member = readers.all().getFirst();
        await("the group has every record", () -> member.hasAll(acknowledged));
        System.out.println(member);
        assertEquals(0, member.skipped(), () -> member.anomalies().toString());
    }

    private static Map<PartitionRef, Map<Long, String>> acknowledged(List<Entry> history) {
        var sent = new HashMap<Long, Entry.SendInvoked>();
        var acknowledged = new HashMap<PartitionRef, Map<Long, String>>();
        for (var entry : history) {
            if (entry instanceof Entry.SendInvoked invoked) {
                sent.put(invoked.send(), invoked);
            } else if (entry instanceof Entry.SendAcked(var _, var send, var offset)) {
                var invoked = Objects.requireNonNull(sent.get(send));
                acknowledged
                        .computeIfAbsent(new PartitionRef(TOPIC, invoked.partition()), _ -> new HashMap<>())
                        .put(offset, invoked.value());
            }
        }
        return acknowledged;
    }

    private void thereIsNoWayBack(ServerProcesses servers) throws InterruptedException {
        servers.run(NODES).terminate();
        servers.run(NODES).exitCode();
        released.add(NODES);
        var refused = servers.launch(NODES);
        assertNotEquals(0, refused.exitCode(), refused::output);
        assertTrue(refused.output().contains("feature level"), refused::output);
    }
}
