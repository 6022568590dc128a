package io.weirlog.cli.drill;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.weirlog.client.ControllerDescription;
import io.weirlog.client.Isolation;
import io.weirlog.client.NewTopic;
import io.weirlog.fixture.FreePorts;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.NodeSetup;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.node.Node;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// A cluster begins with one node, or with a mistake. The nodes have equal ports on addresses of their own.
///
/// These nodes are configured by hand, because `cluster init` makes none of these mistakes.
@Tag("slow")
class FirstStartDrillsTest extends LocalDrill {
    private static final String LIST = "1@127.0.0.2,2@127.0.0.3,3@127.0.0.4";
    private static final Logger NODES = (Logger) LoggerFactory.getLogger(Node.class.getPackageName());

    private final int raftPort = FreePorts.next();
    private final int internalPort = FreePorts.next();
    private final Queue<String> logged = new ConcurrentLinkedQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            logged.add(event.getFormattedMessage());
        }
    };

    @BeforeEach
    void describeNodes() {
        nodes = new TestCluster(folder, 3, 3)
                .withFixedClientPorts()
                .with(RequestKeys.SHUTDOWN_GRACE, "0ms")
                .with(ControllerKeys.BROKER_SESSION_TIMEOUT_MS, "6000")
                .with(ControllerKeys.DISK_TIMEOUT_MS, "30000")
                .with(ControllerKeys.INTERNAL_TOPICS_CHECK_INTERVAL, "200ms")
                .with(NodeKeys.RAFT_PORT, Integer.toString(raftPort))
                .with(NodeKeys.INTERNAL_PORT, Integer.toString(internalPort))
                .with(ControllerKeys.CONTROLLER_QUORUM, LIST);
        for (int id = 1; id <= 3; id++) {
            var host = "127.0.0." + (id + 1);
            nodes.with(id, NodeKeys.INTERNAL_HOST, host).with(id, NodeKeys.INTERNAL_ADVERTISED_HOST, host);
        }
        appender.start();
        NODES.addAppender(appender);
    }

    @Override
    protected List<String> connection() {
        return List.of("--bootstrap-server", String.join(",", nodes.clientAddresses()));
    }

    @AfterEach
    void stopNodes() {
        NODES.detachAppender(appender);
        if (appender.isStarted()) {
            nodes.close();
        }
    }

    @Test
    @Drill(
            of = "guides/scaling.md#from-one-node-to-three",
            runs = {"cluster info", "topic alter", "cluster rebalance", "cluster health"})
    void oneNodeGrowsToThreeAndOutlivesTheFirst() throws Exception {
        beginAlone(1);
        var first = nodes.node(1).client();
        first.admin().createTopic(new NewTopic("payments", 3, 1, Map.of()));
        succeed("consume orders --group billing --max-records 1 --timeout 60s");
        assertContains(operator.run("cluster info"), "test-cluster");
        restartWithList(1);
        nodes.start(2, 3);

        assertEquals(2, operator.improvise("topic alter -r 3").code());
        assertEquals(2, operator.improvise("topic alter orders --all -r 3").code());
        operator.awaitOutput("cluster health", "healthy");
        assertContains(operator.run("topic alter"), "3 partitions moved");
        assertContains(operator.run("topic alter", "3", "2"), "nothing is being moved");
        operator.run("cluster rebalance");
        awaitThreeVoters();
        var admin = nodes.node(2).client().admin();
        await(
                () -> "three replicas of each of " + admin.listTopics(),
                () -> admin.listTopics().stream().allMatch(topic -> topic.replicationFactor() == 3));

        nodes.stop(1);
        assertHoldsOnlyRecordOf(1, 2);
        nodes.start(1);
        awaitThreeVoters();
        operator.assertAllRan();
    }

    /// The third node has also made up its own `cluster.id`.
    @Test
    @Drill(
            of = "runbooks/separate-clusters.md#symptoms",
            runs = {"cluster health", "explain cluster"},
            withOutput = true)
    @Drill(
            of = "runbooks/separate-clusters.md#nodes-began-as-separate-clusters",
            runs = "disk set-aside",
            withOutput = true)
    @Drill(of = "runbooks/separate-clusters.md#reading-the-topics-of-a-former-cluster", withOutput = true)
    @Drill(of = "runbooks/separate-clusters.md#verify", withOutput = true)
    void threeSeparateClustersBecomeOneWithoutADeletion() throws Exception {
        nodes.with(3, NodeKeys.CLUSTER_ID, "its-own");
        for (int id = 1; id <= 3; id++) {
            beginAlone(id);
            restartWithList(id);
            operator.showing("127.0.0." + (id + 1) + ":" + internalPort, "node-" + id + ":7172");
            operator.showing("127.0.0." + (id + 1) + ":" + raftPort, "node-" + id + ":7173");
        }
        // Each node names the two others.
        operator.varying("node (\\d) at node-\\1");
        operator.awaitStep("cluster health", "2 nodes of controller.quorum belong to separate clusters: node ");
        assertEquals("", operator.attempt("explain cluster").err());
        for (int id = 1; id <= 3; id++) {
            var admin = nodes.node(id).client().admin();
            await(
                    "node " + id + " names the two others",
                    () -> admin.checkHealth().stream()
                            .anyMatch(problem -> problem.kind().equals("SEPARATE_CLUSTERS") && problem.count() == 2));
        }

        nodes.stop(1);
        nodes.stop(3);
        nodes.with(3, NodeKeys.CLUSTER_ID, "test-cluster");
        assertRefusesToStart(3, "weirlog disk set-aside " + dataDir(3));
        var copy = folder.resolve("former");
        operator.showing(dataDir(1), "/var/lib/weirlog").showing(copy, "former-data");
        operator.step("disk set-aside", "/var/lib/weirlog", dataDir(1));
        operator.run("disk set-aside", "/var/lib/weirlog", dataDir(3));
        var aside = dataDir(1).resolve("all.removed1");
        operator.step("disk copy", "/var/lib/weirlog/all.removed1", aside, "former-data", copy);
        nodes.start(1, 3);

        awaitThreeVoters();
        ControllerList.awaitThree(operator, nodes.node(2).client());
        operator.awaitStep("cluster health", "healthy");
        assertHoldsOnlyRecordOf(2, 1);
        try (var former = NodeSetup.in(copy).start()) {
            assertEquals(List.of("of node 1"), former.values(ORDERS, 0));
        }
        operator.assertAllRan();
    }

    @Test
    @Drill(of = "runbooks/separate-clusters.md#a-wrong-node-id-or-cluster-id")
    void aFounderWithWrongIdsIsNamedAndKeepsItsDirectory() throws Exception {
        var founders = List.of(launch(1), launch(2));
        var third = "controller 3 at 127.0.0.4:" + internalPort;

        nodes.with(3, NodeKeys.NODE_ID, "2");
        startThirdUntilLogged(third + " answers as node 2: set node.id to 3 there");
        nodes.with(3, NodeKeys.NODE_ID, "3").with(3, NodeKeys.CLUSTER_ID, "typo");
        startThirdUntilLogged(third + " has the cluster.id 'typo', and this node has 'test-cluster'");
        nodes.with(3, NodeKeys.CLUSTER_ID, "test-cluster").start(3);

        founders.forEach(started -> started.join());
        assertEquals(
                3, nodes.node(3).client().controllers().describe().controllers().size());
    }

    /// This start gets further than a founder's: it creates data directories, and a Raft directory.
    @Test
    @Drill(of = "runbooks/separate-clusters.md#a-wrong-node-id-or-cluster-id")
    void aFurtherNodeWithAWrongIdKeepsItsDirectories() throws Exception {
        nodes.with(ControllerKeys.CONTROLLER_QUORUM, "1@127.0.0.2").start(1);
        nodes.with(3, NodeKeys.NODE_ID, "1000")
                .with(3, NodeKeys.DATA_DIRS, folder.resolve("disk-a") + "," + folder.resolve("disk-b"));
        startThirdUntil(start -> Arrays.toString(start.getStackTrace()).contains("ControllerJoin.awaitReady"));

        nodes.with(3, NodeKeys.NODE_ID, "3")
                .with(3, ControllerKeys.CONTROLLER_QUORUM, "1@127.0.0.2,3@127.0.0.4")
                .start(3);

        nodes.node(3).createOn(ORDERS, 3);
        nodes.node(3).append(ORDERS, 0, "of node 3");
        assertHoldsOnlyRecordOf(3, 3);
    }

    /// The list has the value that a node without one assumes.
    private void beginAlone(int id) {
        nodes.with(id, ControllerKeys.CONTROLLER_QUORUM, id + "@localhost").start(id);
        nodes.node(id).createTopic(ORDERS, 1, Map.of());
        nodes.node(id).append(ORDERS, 0, "of node " + id);
    }

    private void restartWithList(int id) {
        nodes.with(id, ControllerKeys.CONTROLLER_QUORUM, LIST).restart(id);
    }

    private void startThirdUntilLogged(String text) throws IOException {
        startThirdUntil(_ -> logged.stream().anyMatch(line -> line.contains(text)));
    }

    private void startThirdUntil(Predicate<Thread> waits) throws IOException {
        var config = nodes.config(3);
        var start = new FutureTask<>(() -> Node.start(config));
        var starting = Thread.ofPlatform().daemon().start(start);
        await(() -> "node 3 waits, after " + logged, () -> waits.test(starting));
        starting.interrupt();
        assertThrows(ExecutionException.class, start::get);
        // An interrupted start does not wait for its ports to close.
        await("the ports of node 3 are free", () -> isFree(raftPort) && isFree(internalPort));
    }

    private static boolean isFree(int port) throws IOException {
        try (var _ = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.4"))) {
            return true;
        } catch (BindException _) {
            return false;
        }
    }

    private void awaitThreeVoters() throws Exception {
        operator.awaitOutput("cluster health", "healthy");
        assertEquals(
                List.of("127.0.0.2:" + raftPort, "127.0.0.3:" + raftPort, "127.0.0.4:" + raftPort),
                nodes.node(2).client().controllers().describe().controllers().stream()
                        .map(ControllerDescription::address)
                        .toList());
    }

    private void assertHoldsOnlyRecordOf(int writer, int asked) {
        new Topics(id -> nodes.node(id).channel, nodes.node(asked).client())
                .assertHolds(ORDERS, Isolation.READ_COMMITTED, List.of("of node " + writer));
    }
}
