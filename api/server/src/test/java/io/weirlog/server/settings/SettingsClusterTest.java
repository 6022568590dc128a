package io.weirlog.server.settings;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.client.Settings;
import io.weirlog.client.WeirlogClient;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.config.SecurityKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.config.TopicKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.node.NodeAccounts;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.DescribeReplicasRequest;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@Timeout(100)
class SettingsClusterTest {
    private static final BrokerId TWO = new BrokerId(2);
    private static final String RATE = "reassignment.bytes.per.second";

    @TempDir
    private Path folder;

    private static String value(Settings settings, String key) {
        var value = settings.describe().setting(key).orElseThrow().value().orElseThrow();
        return value.text() + " " + value.source();
    }

    /// Node 1 is only a controller, and the others are only brokers.
    @Test
    void allNodesFollowTheSettingsAndKeepThem() {
        try (var cluster = new TestCluster(folder, 3, 1)
                .with(1, NodeKeys.ROLES, "controller")
                .with(2, TopicKeys.NUM_PARTITIONS, "9")
                .startAll()) {
            var settings = cluster.node(3).client().settings();
            await("all nodes register their room", () -> NodeAccounts.roomsKnownTo(cluster.node(3).node) == 3);
            var two = settings.ofNode(TWO);
            assertEquals("9 FLAG", value(two, "num.partitions"));
            settings.set(Map.of("num.partitions", "2"));
            var created = cluster.node(2)
                    .admin()
                    .createTopic(CreateTopicRequest.newBuilder().setName("t").build());
            assertEquals(2, created.getTopic().getPartitionsCount());
            assertEquals("2 CLUSTER", value(settings.ofNode(new BrokerId(1)), "num.partitions"));
            var refused =
                    assertThrows(WeirlogException.class, () -> two.set(Map.of("default.replication.factor", "3")));
            assertTrue(refused.toString().endsWith("(on broker 2)"), refused::toString);

            cluster.stop(2);
            two.set(Map.of(RATE, "1MiB"));
            var silent = assertThrows(WeirlogException.class, two::describe).toString();
            var address = "127.0.0.1:" + cluster.config(2).network().internalPort();
            assertTrue(silent.contains("node 2 does not answer (node 2 at " + address + ": "), silent);
            cluster.restart(1);
            cluster.start(2);
            LongSupplier rate = () -> cluster.node(2)
                    .admin()
                    .describeReplicas(DescribeReplicasRequest.getDefaultInstance())
                    .getReassignmentBytesPerSecond();
            assertEquals(1 << 20, rate.getAsLong());

            var own = cluster.node(2).client().settings().ofNode(TWO);
            await("a temporary value is seen", () -> {
                own.set(Map.of(RATE, "2MiB"), Duration.ofSeconds(2));
                return rate.getAsLong() == 2 << 20;
            });
            await("it expires", () -> rate.getAsLong() == 1 << 20);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"client.max.connections", "client.max.connections.per.address"})
    void aStoredLimitDoesNotLockOutTheCallThatUnsetsIt(String key) throws Exception {
        try (var node = NodeSetup.secured(folder, "on")
                .with(SecurityKeys.AUTH_SUPER_USERS, "ann")
                .start()) {
            node.client().admin().access().createUser("ann", "a long password".toCharArray());
            var users = node.client().settings().ofNode(new BrokerId(1)).describe();
            assertFalse(
                    users.toString().contains("text=ann") || users.toString().contains("admin-token"));
            node.client().settings().set(Map.of(key, "1"));
            Supplier<WeirlogClient.Builder> ann = () -> WeirlogClient.builder()
                    .bootstrap(node.clientAddress())
                    .login("ann", "a long password".toCharArray());

            await("other calls are refused", () -> {
                try (var client =
                        ann.get().requestTimeout(Duration.ofSeconds(2)).build()) {
                    return assertThrows(
                                    WeirlogException.class, () -> client.admin().listTopics())
                            .toString()
                            .contains("(" + key + ")");
                }
            });
            try (var client = ann.get().build()) {
                client.settings().unset(List.of(key));
            }
            try (var client = ann.get().build()) {
                assertEquals(List.of(), client.admin().listTopics());
            }
        }
    }

    @Test
    void aKeyWithAUnitInItsNameAlsoTakesOtherUnits() throws Exception {
        try (var node = NodeSetup.in(folder)
                .with(RequestKeys.OFFSETS_RETENTION_MINUTES, "2d")
                .start()) {
            var settings = node.client().settings();
            settings.set(Map.of("slow.request.ms", "2s"));
            assertEquals("2000 CLUSTER", value(settings, "slow.request.ms"));
            var refused = assertThrows(WeirlogException.class, () -> settings.set(Map.of("slow.request.ms", "1h")));
            assertTrue(refused.toString().contains("from 0ms to 10m"), refused::toString);
        }
    }

    @Test
    void aLowerReserveLetsAFullDiskTakeAppends() throws Exception {
        assumeTrue(folder.toFile().getUsableSpace() < 1L << 39, "the largest reserve must exceed the free space");
        try (var node =
                NodeSetup.in(folder).with(StorageKeys.DISK_RESERVE, "1TiB").start()) {
            node.create("t", 1);
            var refused = assertThrows(StatusRuntimeException.class, () -> node.append("t", 0, "refused"));
            assertEquals(Status.Code.RESOURCE_EXHAUSTED, refused.getStatus().getCode());
            node.client().settings().set(Map.of("disk.reserve", "1MiB"));
            await(() -> {
                try {
                    return node.append("t", 0, "taken").getFirst().hasAppended();
                } catch (StatusRuntimeException stillFull) {
                    return false;
                }
            });
        }
    }

    @Test
    void aRaisedReserveCountsTheTrashAsFree() throws Exception {
        TestNode.start(folder).close();
        var name = new UUID(1, 2) + "_0_" + System.currentTimeMillis() + "_1_1_1.topic";
        var log = Files.createDirectories(folder.resolve("partitions/trash").resolve(name));
        var reserveBytes = 2 * folder.toFile().getTotalSpace();
        try (var sparse =
                new RandomAccessFile(log.resolve("00000000000000000000.log").toFile(), "rw")) {
            sparse.setLength(2 * reserveBytes);
        }
        try (var node = TestNode.start(folder)) {
            node.client().settings().set(Map.of("disk.reserve", Long.toString(reserveBytes)));

            await(() -> !Files.exists(log.resolve("00000000000000000000.log")));
        }
    }
}
