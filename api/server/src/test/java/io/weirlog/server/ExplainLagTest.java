package io.weirlog.server;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.testing.LossyProxy;
import io.weirlog.v1.CreateTopicRequest;
import io.weirlog.v1.ExplainRequest;
import io.weirlog.v1.ExplainServiceGrpc;
import io.weirlog.v1.Finding;
import io.weirlog.v1.FindingKind;
import io.weirlog.v1.PartitionSubject;
import io.weirlog.v1.Replicas;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A follower is in service and answers, but the records of its leader do not reach it.
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has loopback addresses beside 127.0.0.1")
@Tag("slow")
class ExplainLagTest {
    /// The only controller, so that the proxy carries no metadata and no heartbeats.
    private static final int FOLLOWER = 1;

    private static final int LEADER = 2;
    private static final String PROXY_HOST = "127.0.0.2";

    @Test
    void aReplicaIsNotInSyncSinceItLags(@TempDir Path folder) throws Exception {
        var cluster = new TestCluster(folder, 2, 1)
                .with(StorageKeys.REPLICA_LAG_TIME_MAX_MS, "1000")
                // Otherwise the leader would be demoted for the broken link.
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "120000")
                .with(LEADER, NodeKeys.INTERNAL_HOST, "127.0.0.1")
                .with(LEADER, NodeKeys.INTERNAL_ADVERTISED_HOST, PROXY_HOST);
        int port = cluster.config(LEADER).network().internalPort();
        var leaderAddress = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
        try (var proxy = new LossyProxy(new InetSocketAddress(PROXY_HOST, port), leaderAddress);
                cluster) {
            cluster.start(FOLLOWER, LEADER);
            var leader = cluster.node(LEADER);
            var _ = leader.admin()
                    .createTopic(CreateTopicRequest.newBuilder()
                            .setName("orders")
                            .putConfigs("min.insync.replicas", "1")
                            .addReplicas(Replicas.newBuilder().addAllBrokerIds(List.of(LEADER, FOLLOWER)))
                            .build());
            assertTrue(leader.append("orders", 0, "a").getFirst().hasAppended());
            await("the follower has the first record", () -> findings(leader).isEmpty());

            proxy.loseAnswers();
            // The answer comes when the follower has left the in-sync set.
            assertTrue(leader.append("orders", 0, "b", "c", "d").getFirst().hasAppended());
            await(
                    "the leader's metadata show that",
                    () -> leader.describe("orders").getPartitions(0).getInSyncReplicasCount() == 1);
            var found = findings(leader);
            assertEquals(
                    List.of(FindingKind.FINDING_KIND_REPLICA_OUT_OF_SYNC),
                    found.stream().map(Finding::getKind).toList());
            var finding = found.getFirst();
            assertEquals("The replica of orders-0 on broker 1 is out of sync.", finding.getWhat());
            assertTrue(finding.getCause().startsWith("It is 3 records behind, and has not been"), finding::toString);
            assertTrue(finding.hasSince(), finding::toString);

            proxy.cut();
            await("the follower has caught up", () -> findings(leader).isEmpty());
        }
    }

    private static List<Finding> findings(TestNode node) {
        return ExplainServiceGrpc.newBlockingStub(node.channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .explain(ExplainRequest.newBuilder()
                        .setPartition(PartitionSubject.newBuilder().setTopic("orders"))
                        .build())
                .getFindingsList();
    }
}
