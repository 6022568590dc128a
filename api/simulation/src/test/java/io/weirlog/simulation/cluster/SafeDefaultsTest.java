package io.weirlog.simulation.cluster;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.weirlog.common.BrokerId;
import io.weirlog.server.ProtoTimes;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.simulation.VirtualCluster;
import io.weirlog.simulation.VirtualNode;
import io.weirlog.simulation.VirtualTime;
import io.weirlog.v1.AppendRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
