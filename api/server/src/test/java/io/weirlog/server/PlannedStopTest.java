package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.client.ProducerRecord;
import io.weirlog.client.WeirlogClient;
import io.weirlog.fixture.LossyProxy;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.SomeRequests;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.v1.DescribeQuorumRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Stops the nodes of a cluster in turn under writes, and prints how long the writes waited. Every other stop is the
/// active controller's, and Raft is delayed during the second half. `-Dweirlog.stops` sets their number.
@Tag("long")
class PlannedStopTest {
    private static final int STOPS = Integer.getInteger("weirlog.stops", 8);
    private static final int NODES = 3;
    private static final String TOPIC = "orders";
    private static final Duration RAFT_DELAY = Duration.ofMillis(150);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(20);
    /// A node that misses its own drain blocks writes for a whole grace period. A busy machine does not.
    private static final Duration GRACE = Duration.ofSeconds(30);

    private static final String NODE_HOST = "127.0.0.1";
    private static final String PROXY_HOST = "127.0.0.2";

    private final List<LossyProxy> proxies = new ArrayList<>();
    private final List<LossyProxy> raftProxies = new ArrayList<>();

    @AfterEach
    void closeProxies() throws IOException {
        for (var proxy : proxies) {
            proxy.close();
        }
    }

    @Test
    @Timeout(1_800)
    void writesGoOnWhileNodesStop(@TempDir Path folder) throws IOException {
        try (var cluster = cluster(folder).startAll();
                var client = WeirlogClient.connect(cluster.clientAddresses())) {
            var _ = cluster.node(1)
                    .admin()
                    .createTopic(SomeRequests.topicRequest(TOPIC, NODES, NODES).toBuilder()
                            .putConfigs("min.insync.replicas", "2")
                            .build());
            var longestMillis = new long[2];
            for (int stop = 0; stop < STOPS; stop++) {
                int half = stop < STOPS / 2 ? 0 : 1;
                var delay = RAFT_DELAY.multipliedBy(half);
                raftProxies.forEach(proxy -> proxy.delay(delay));
                await("each node leads a partition", () -> isBalanced(cluster));
                int active = active(cluster);
                int victim = stop % 2 == 0 ? active : active % NODES + 1;
                long millis = longestWaitMillis(client, () -> cluster.stop(victim));
                System.out.printf(
                        "node %d stopped (node %d was active, Raft delayed by %d ms): writes waited %d ms%n",
                        victim, active, delay.toMillis(), millis);
                longestMillis[half] = Math.max(longestMillis[half], millis);
                assertTrue(millis < GRACE.toMillis() / 2, () -> "a write waited " + millis + " ms");
                cluster.start(victim);
            }
            System.out.printf(
                    "the longest wait in %d stops: %d ms, and %d ms with Raft delayed%n",
                    STOPS, longestMillis[0], longestMillis[1]);
        }
    }

    /// The election timeout is so long that only a handover explains an active controller right after the stop.
    @Test
    @Timeout(180)
    void aStoppedControllerLeavesAnActiveSuccessor(@TempDir Path folder) {
        try (var cluster = new TestCluster(folder, NODES, NODES)
                .with(ControllerKeys.CONTROLLER_ELECTION_TIMEOUT_MS, "4000")
                .startAll()) {
            int active = active(cluster);
            cluster.stop(active);
            var view = cluster.node(active % NODES + 1)
                    .quorum()
                    .describeQuorum(DescribeQuorumRequest.getDefaultInstance());
            assertEquals(List.of(true, false), List.of(view.hasActiveNodeId(), view.getActiveNodeId() == active));
        }
    }

    /// Each node reaches the Raft ports of the others through proxies.
    private TestCluster cluster(Path folder) throws IOException {
        var cluster = new TestCluster(folder, NODES, NODES)
                .withFixedClientPorts()
                .with(NodeKeys.INTERNAL_ADVERTISED_HOST, NODE_HOST)
                .with(RequestKeys.SHUTDOWN_GRACE, GRACE.toSeconds() + "s")
                .with(ControllerKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS, "1");
        var voters = new ArrayList<String>();
        for (int id = 1; id <= NODES; id++) {
            var own = cluster.config(id).network();
            raftProxies.add(proxy(own.raftPort()));
            var _ = proxy(own.internalPort());
            voters.add(id + "@" + PROXY_HOST + ":" + own.raftPort() + ":" + own.internalPort());
        }
        return cluster.with(ControllerKeys.CONTROLLER_QUORUM, String.join(",", voters));
    }

    private LossyProxy proxy(int port) throws IOException {
        proxies.add(new LossyProxy(
                new InetSocketAddress(InetAddress.ofLiteral(PROXY_HOST), port),
                new InetSocketAddress(InetAddress.ofLiteral(NODE_HOST), port)));
        return proxies.getLast();
    }

    private static boolean isBalanced(TestCluster cluster) {
        var partitions = cluster.node(1).describe(TOPIC).getPartitionsList();
        return partitions.stream().allMatch(each -> each.getInSyncReplicasCount() == NODES)
                && partitions.stream()
                                .map(each -> each.getLeader().getBrokerId())
                                .distinct()
                                .count()
                        == NODES;
    }

    private static int active(TestCluster cluster) {
        var active = new int[1];
        await("an active controller", () -> {
            var view = cluster.node(1).quorum().describeQuorum(DescribeQuorumRequest.getDefaultInstance());
            active[0] = view.getActiveNodeId();
            return view.hasActiveNodeId();
        });
        return active[0];
    }

    /// Writes to all partitions at a steady rate until `stop` has returned. Fails if a write does.
    private static long longestWaitMillis(WeirlogClient client, Runnable stop) {
        var longestNanos = new AtomicLong();
        try (var producer = client.producer()) {
            var record = ProducerRecord.of(TOPIC, "value");
            IntStream.range(0, NODES)
                    .forEach(partition ->
                            producer.send(record.toPartition(partition)).join());
            var stopped =
                    CompletableFuture.runAsync(stop, task -> Thread.ofPlatform().start(task));
            var writes = new ArrayList<CompletableFuture<?>>(List.of(stopped));
            for (int partition = 0; !stopped.isDone(); partition = (partition + 1) % NODES) {
                long sentNanos = System.nanoTime();
                writes.add(producer.send(record.toPartition(partition))
                        .thenRun(() -> longestNanos.accumulateAndGet(System.nanoTime() - sentNanos, Math::max)));
                LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
            }
            writes.forEach(CompletableFuture::join);
        }
        return Duration.ofNanos(longestNanos.get()).toMillis();
    }
}
