package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.testing.LossyProxy;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.Replicas;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A broker sends heartbeats, but the other brokers get no answers from its port.
@Timeout(180)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
@Tag("slow")
class ClosedPortTest {
    private static final int CLOSED = 2;
    private static final String PROXY_HOST = "127.0.0.2";

    @Test
    void itLosesItsLeadershipsUntilItAnswersAgain(@TempDir Path folder) throws Exception {
        var cluster = new TestCluster(folder, 3, 1)
                .with(StorageKeys.REPLICA_LAG_TIME_MAX_MS, "600000")
                .with(CLOSED, NodeKeys.INTERNAL_HOST, "127.0.0.1")
                .with(CLOSED, NodeKeys.INTERNAL_ADVERTISED_HOST, PROXY_HOST);
        int port = cluster.config(CLOSED).network().internalPort();
        var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
        try (var proxy = new LossyProxy(new InetSocketAddress(PROXY_HOST, port), address);
                cluster) {
            var node = cluster.startAll().node(1);
            create(node, "led", CLOSED, 1, 3);
            create(node, "idle", 1, CLOSED, 3);
            create(node, "pair", CLOSED, 1);

            proxy.loseAnswers();

            await(() -> roles(node, "led").equals("1 leads [1, 3]"));
            await(() -> roles(node, "idle").equals("1 leads [1, 3]"));
            await(() -> roles(node, "pair").equals("1 leads [2, 1]"));
            assertTrue(node.appendToLeader("led", 0, "a").getFirst().hasAppended());
            assertTrue(node.appendToLeader("pair", 0, "a").getFirst().hasAppended());
            assertEquals("1 leads [1, 3]", roles(node, "idle"));

            proxy.cut();

            await(() -> roles(node, "idle").equals("1 leads [1, 2, 3]"));
        }
    }

    private static void create(TestNode node, String topic, Integer... replicas) {
        var _ = node.admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .putConfigs("min.insync.replicas", "2")
                        .addReplicas(Replicas.newBuilder().addAllBrokerIds(List.of(replicas)))
                        .build());
    }

    private static String roles(TestNode node, String topic) {
        var partition = node.describe(topic).getPartitions(0);
        return partition.getLeader().getBrokerId() + " leads " + partition.getInSyncReplicasList();
    }
}
