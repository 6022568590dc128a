package io.weirlog.simulation.cluster;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.weirlog.client.NewTopic;
import io.weirlog.client.WeirlogException;
import io.weirlog.common.BrokerId;
import io.weirlog.log.fault.FaultyStore;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AppendRequest;
import io.weirlog.v1.BackupServiceGrpc;
import io.weirlog.v1.ClusterServiceGrpc;
import io.weirlog.v1.FlushArchiveRequest;
import io.weirlog.v1.UpgradeClusterRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@VirtualTime
class SafeDefaultsTest {
    @Test
    void aTopicThatChangesToCompactionIsCleanedOnlyAfterItsGrace() {
        try (var cluster = new VirtualCluster(1, 1)
                .with(StorageKeys.LOG_CLEANER_BACKOFF_MS, "20")
                .startAll()) {
            var node = cluster.node(1);
            var client = node.client();
            node.createTopic("slip", 1, Map.of("segment.ms", "1"));
            writeOneKey(node, "slip");
            client.admin().alterTopic("slip", Map.of("cleanup.policy", "compact"), Set.of());

            // The cleaner has looked at all logs by the time that it has cleaned a later one.
            node.createTopic("meant", 1, Map.of("segment.ms", "1", "cleanup.policy", "compact"));
            writeOneKey(node, "meant");
            await(() -> !node.values("meant", 0).contains("v0"));
            assertTrue(node.values("slip", 0).contains("v0"));

            client.trash().empty("slip");
            await(() -> !node.values("slip", 0).contains("v0"));
        }
    }

    @Test
    void twoStoppedNodesAndALostThirdLoseNoAcknowledgedRecord() {
        try (var cluster = new VirtualCluster(4, 1).startAll()) {
            var node = cluster.node(1);
            node.createOn("t", 4, 3, 2);
            node.write("t", 0, 0, 100);
            cluster.stop(2);
            node.write("t", 0, 100, 200);
            cluster.stop(3);
            node.awaitInSync("t", 1);
            assertNeedsTwoCopies(node, "t");

            cluster.kill(4);
            cluster.wipe(4);
            cluster.start(2, 3, 4);

            node.awaitInSync("t", 3);
            assertEquals(numbers(200), node.values("t", 0));
        }
    }

    private static void assertNeedsTwoCopies(VirtualNode node, String topic) {
        await(() -> assertThrows(StatusRuntimeException.class, () -> node.append(topic, 0, "alone"))
                .toString()
                .contains("min.insync.replicas is 2"));
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    @Test
    void aTopicWithoutAReplicationFactorGrowsAsBrokersJoin() {
        try (var cluster = new VirtualCluster(3, 1)) {
            cluster.start(1);
            var node = cluster.node(1);
            node.createTopic("grown", 2, Map.of());
            node.create("single", 1);
            node.write("grown", 0, 0, 10);

            cluster.start(2);
            node.awaitInSync("grown", 2);
            assertEquals("1", config(node, "grown", "min.insync.replicas"));
            cluster.start(3);
            await(() -> !node.client().admin().checkHealth().toString().contains("still growing"));
            assertEquals(3, node.describe("grown").getPartitions(0).getInSyncReplicasCount());
            node.awaitInSync("grown", 3);

            assertEquals("2", config(node, "grown", "min.insync.replicas"));
            assertEquals(numbers(10), node.values("grown", 0));
            var notices = node.client().admin().health().notices().toString();
            assertTrue(notices.contains("these topics have one copy: single."), notices);
        }
    }

    private static String config(VirtualNode node, String topic, String key) {
        return node.describe(topic).getConfigsList().stream()
                .filter(config -> config.getKey().equals(key))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    @Test
    void onlyTopicsThatAreCreatedWithAnArchiveAreArchived() {
        try (var cluster = new VirtualCluster(1, 1).startAll()) {
            cluster.node(1).createTopic("old", 1, Map.of());
            cluster.withArchive(new FaultyStore()).restart(1);
            var node = cluster.node(1);
            node.client().admin().createTopic(NewTopic.named("new"));
            node.createTopic("declined", 1, Map.of("remote.storage.enable", "false"));
            node.write("new", 0, 0, 10);

            var flushed = BackupServiceGrpc.newBlockingStub(node.channel)
                    .flushArchive(FlushArchiveRequest.getDefaultInstance());

            assertEquals(List.of(1, 2), List.of(flushed.getTopicCount(), flushed.getUnarchivedCount()));
            var head = node.image().topic("new").orElseThrow().archiveHead(0);
            assertEquals(10, head.orElseThrow().end().value());
        }
    }

    @Test
    void theRaiseNamesWhatStaysUnsafeAndWaitsForMissingReplicas() {
        try (var cluster = new VirtualCluster(3, 1).withFeatureLevel(6)) {
            cluster.start(1);
            var node = cluster.node(1);
            var admin = node.client().admin();
            node.createTopic("early", 1, Map.of());
            cluster.start(2, 3);
            node.createOn("t", 1, 2, 3);
            node.createTopic("weak", 1, Map.of("min.insync.replicas", "1"));
            node.client().settings().set(Map.of("topic.defaults.max.message.bytes", "10"));
            assertTrue(admin.health().notices().toString().contains("works at feature level 6"));
            cluster.stop(2);
            cluster.stop(3);
            node.awaitInSync("t", 1);

            var check = admin.checkUpgrade(OptionalInt.empty(), Map.of());
            assertLinesMatch(
                    List.of(
                            "min.insync.replicas rises to 2 for these topics: t",
                            "these topics keep min.insync.replicas=1, .*: weak\\..*",
                            "these topics still have one copy: early\\..*",
                            "these topics still have no backup: early, t, weak\\..*",
                            "the trash .* deleted topics and records for .*"),
                    check.notes());
            assertLinesMatch(List.of("partition t-0 has 1 of the 2 in-sync replicas .*"), check.refusals());
            var refusal = assertThrows(WeirlogException.class, () -> admin.upgradeCluster(OptionalInt.empty(), false));
            assertTrue(refusal.toString().contains(check.refusals().getFirst()), refusal::toString);
            node.write("t", 0, 0, 1);

            cluster.start(2, 3);
            node.awaitInSync("t", 3);
            assertEquals(7, admin.upgradeCluster(OptionalInt.empty(), false).level());

            node.write("t", 0, 1, 2);
            assertEquals("2", config(node, "t", "min.insync.replicas"));
            assertFalse(admin.health().notices().toString().contains("feature level"));
            cluster.runFor(Duration.ofSeconds(30));
            assertEquals(1, node.describe("early").getPartitions(0).getReplicasCount());

            cluster.stop(2);
            cluster.stop(3);
            node.awaitInSync("t", 1);
            assertNeedsTwoCopies(node, "t");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 4, 50})
    void aPowerCutDuringTheRaiseLosesNothing(int afterMillis) {
        try (var cluster = new VirtualCluster(3, 3).withFeatureLevel(6).startAll()) {
            cluster.node(1).createTopic("t", 1, Map.of());
            cluster.node(1).write("t", 0, 0, 10);

            var _ = ClusterServiceGrpc.newFutureStub(cluster.node(1).channel)
                    .upgradeCluster(UpgradeClusterRequest.getDefaultInstance());
            cluster.runFor(Duration.ofMillis(afterMillis));
            IntStream.rangeClosed(1, 3).forEach(cluster::crash);
            cluster.start(1, 2, 3);

            var node = cluster.node(1);
            node.awaitInSync("t", 3);
            assertEquals(numbers(10), node.values("t", 0));
            assertEquals(
                    7,
                    node.client()
                            .admin()
                            .upgradeCluster(OptionalInt.empty(), false)
                            .level());
            assertEquals("2", config(node, "t", "min.insync.replicas"));
        }
    }

    private static void writeOneKey(VirtualNode node, String topic) {
        long firstMillis = System.currentTimeMillis() - 60_000;
        for (int i = 0; i < 10; i++) {
            var request = AppendRequest.newBuilder().setTopic(topic).setPartition(0);
            request.getRecordsBuilder()
                    .addRecordsBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .setValue(ByteString.copyFromUtf8("v" + i))
                    .setTimestamp(ProtoTimes.timestamp(firstMillis + 1_000L * i));
            assertTrue(node.producer().append(request.build()).getResults(0).hasAppended());
        }
    }

    @Test
    void aTopicFromARestartGetsThreeReplicasAndHealthNamesWeakDefaults() {
        try (var cluster = new VirtualCluster(3, 1)
                .with(2, ControllerKeys.BROKER_RACK, "west")
                .startAll()) {
            var node = cluster.node(1);
            var admin = node.client().admin();
            cluster.stop(3);
            node.createTopic("t", 3, Map.of("min.insync.replicas", "1"));
            assertEquals(3, admin.listTopics().getFirst().replicationFactor());
            IntStream.range(0, 3).forEach(partition -> node.append("t", partition, "early"));

            cluster.start(3);
            cluster.node(1).awaitInSync("t", 3);
            var notices = admin.health().notices().toString();
            assertTrue(notices.matches(".*can mean one copy: t\\..*share a zone: 1(,| and) 3\\..*"), notices);
            admin.alterTopic("t", Map.of("min.insync.replicas", "2"), Set.of());
            assertFalse(admin.health().notices().toString().contains("one copy"));

            cluster.stop(2);
            node.client().admin().drainBroker(new BrokerId(1));
            await(() -> admin.checkStop(new BrokerId(1)).leadershipsToMove() == 0);
            IntStream.range(0, 3)
                    .forEach(partition ->
                            assertEquals(List.of("early"), cluster.node(3).values("t", partition)));
        }
    }
}
