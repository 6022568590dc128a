package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.awaitAvailable;
import static io.weirlog.server.fixture.SomeRequests.topicRequestOn;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestLinks;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.v1.DescribeQuorumRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node can call the others, but they get no answers from its internal port.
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
                .with(NodeKeys.HTTP_PORT, "0")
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
            awaitAppend(node, "led");
            awaitAppend(node, "pair");
            // The first broker that misses its answers causes the demotion, and the other may notice later.
            await(() -> node.samples("weirlog_links_broken", "").sum() == 1);
            await(() -> cluster.node(3).samples("weirlog_links_broken", "").sum() == 1);
            // A broker learns of the demotion from an answer to its heartbeats, apart from the metadata.
            await(() -> node.samples("weirlog_cluster_brokers_demoted", "").sum() == 1);
            var admin = node.client().admin();
            await(() -> admin.checkHealth().toString(), () -> {
                var health = admin.checkHealth().toString();
                return health.contains("from broker 3 to broker 2 at " + PROXY_HOST + ":" + port)
                        && health.contains("DEMOTED_BROKERS");
            });
            assertEquals("1 leads [1, 3]", roles(node, "idle"));

            proxy.cut();

            await(() -> roles(node, "idle").equals("1 leads [1, 2, 3]"));
        }
    }

    @Test
    void anActiveControllerThatNobodyCanCallHandsOver(@TempDir Path folder) throws Exception {
        var cluster = new TestCluster(folder, 3, 3).with(StorageKeys.REPLICA_LAG_TIME_MAX_MS, "600000");
        try (var links = new TestLinks(cluster, 3);
                cluster) {
            cluster.startAll();
            var found = new AtomicInteger();
            await(() -> found.updateAndGet(_ -> cluster.node(1).activeController()) != 0);
            int closed = found.get();
            int next = closed % 3 + 1;
            var node = cluster.node(next);
            create(node, "led", closed, next, next % 3 + 1);

            links.closePort(closed);

            await(() -> roles(node, "led").endsWith(" leads " + List.of(next, next % 3 + 1)));
            awaitAppend(node, "led");
            links.heal();
        }
    }

    /// The successor among two controllers needs the vote of its predecessor, as among three of which one is down.
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void anActiveControllerWithoutABrokerHandsOverToo(int controllers, @TempDir Path folder) throws Exception {
        int broker = controllers + 1;
        var cluster = new TestCluster(folder, broker, controllers);
        IntStream.range(1, broker).forEach(id -> cluster.with(id, NodeKeys.ROLES, "controller"));
        try (var links = new TestLinks(cluster, broker);
                cluster) {
            var node = cluster.startAll().node(broker);
            node.createOn("led", broker);
            var found = new AtomicInteger();
            await(() -> found.updateAndGet(_ -> quorumLeader(cluster.node(1))) != 0);
            int closed = found.get();

            links.closePort(closed);

            await(() -> !List.of(0, closed).contains(quorumLeader(cluster.node(closed % controllers + 1))));
            await(() -> roles(node, "led").equals(broker + " leads [" + broker + "]"));
            awaitAppend(node, "led");
            links.heal();
        }
    }

    /// The metadata name a leader before it is ready, and an append to one partition fails as a whole call.
    private static void awaitAppend(TestNode node, String topic) {
        awaitAvailable(
                "an append to " + topic,
                () -> node.append(topic, 0, "a").getFirst().hasAppended());
    }

    private static int quorumLeader(TestNode controller) {
        return controller
                .quorum()
                .describeQuorum(DescribeQuorumRequest.getDefaultInstance())
                .getActiveNodeId();
    }

    private static void create(TestNode node, String topic, Integer... replicas) {
        var _ = node.admin().createTopic(topicRequestOn(topic, Map.of("min.insync.replicas", "2"), replicas));
    }

    private static String roles(TestNode node, String topic) {
        var partition = node.describe(topic).getPartitions(0);
        return partition.getLeader().getBrokerId() + " leads " + partition.getInSyncReplicasList();
    }
}
