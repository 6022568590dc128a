package io.weirlog.server;

import static io.weirlog.server.fixture.Refusals.awaitAvailable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import io.weirlog.fixture.Await;
import io.weirlog.fixture.Folders;
import io.weirlog.metadata.PreviousVoterState;
import io.weirlog.metadata.quorum.MetadataQuorum;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.config.RequestKeys;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.node.Node;
import io.weirlog.v1.Controller;
import io.weirlog.v1.DescribeQuorumRequest;
import io.weirlog.v1.RemoveControllerRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A changed configuration neither begins a second quorum nor hands a node to another one.
@Timeout(180)
class QuorumGuardsTest {
    @TempDir
    private Path folder;

    @Test
    @Tag("slow")
    void controllersAreAddedByTheConfigurationAndReplacedAfterARemoval() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 1)) {
            cluster.start(1);
            cluster.node(1).createTopic("orders", 3, Map.of());
            cluster.withControllers(3).start(2, 3);
            awaitVoters(cluster.node(1), List.of(1, 2, 3));
            awaitVoters(cluster.node(3), List.of(1, 2, 3));
            cluster.node(3).append("orders", 0, "one");

            cluster.stop(3);
            Folders.delete(folder.resolve("node-3"));
            var replaced = CompletableFuture.runAsync(() -> cluster.start(3));
            assertThrows(
                    TimeoutException.class,
                    () -> replaced.get(3, TimeUnit.SECONDS),
                    "a controller without its log does not vote");
            remove(cluster.node(1), 3);
            replaced.join();
            awaitVoters(cluster.node(1), List.of(1, 2, 3));

            cluster.stop(3);
            var moved = new TestCluster(folder, 3, 3);
            var refused = assertThrows(
                    NodeStartException.class, () -> Node.start(moved.config(3)).close());
            assertTrue(String.valueOf(refused.getMessage()).contains("a controller keeps its address"));
        }
    }

    /// Fewer controllers, and more again later: the folder of the former time is no obstacle.
    @Test
    @Tag("slow")
    void aRemovedControllerBecomesOneAgain() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3)) {
            cluster.start(1, 2, 3);
            cluster.node(1).createTopic("orders", 3, Map.of());
            var identity = folder.resolve("node-3").resolve("metadata").resolve("identity");
            var asController = Files.readAllBytes(identity);
            remove(cluster.node(1), 3);
            Await.await("3 has noted its removal", () -> !Arrays.equals(asController, Files.readAllBytes(identity)));
            cluster.stop(3);
            var refused = assertThrows(
                    NodeStartException.class,
                    () -> Node.start(cluster.config(3)).close());
            assertTrue(String.valueOf(refused.getMessage()).contains("was removed from the quorum"), refused::toString);
            cluster.withControllers(2).start(3);
            cluster.stop(3);
            cluster.withControllers(3).start(3);
            awaitVoters(cluster.node(1), List.of(1, 2, 3));
        }
    }

    /// Nobody tells it: it learns that when it asks the others for their votes.
    @Test
    @Tag("slow")
    void aControllerThatWasRemovedWhileItWasDownSaysSo() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3)) {
            cluster.start(1, 2, 3);
            cluster.stop(3);
            remove(cluster.node(1), 3);
            var start = CompletableFuture.supplyAsync(() -> assertThrows(
                    NodeStartException.class,
                    () -> Node.start(cluster.config(3)).close()));
            var refused = String.valueOf(start.get(40, TimeUnit.SECONDS).getMessage());
            assertTrue(refused.contains("was removed from the controllers while it was down"), refused);

            Folders.delete(folder.resolve("node-3").resolve("metadata"));
            cluster.start(3);
            awaitVoters(cluster.node(1), List.of(1, 2, 3));
        }
    }

    @Test
    @Tag("slow")
    void aNodeThatWaitedInVainToBecomeAControllerStartsAsABroker() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 1)) {
            cluster.start(1);
            var mistaken = cluster.with(3, NodeKeys.ROLES, "broker,controller").config(3);
            var start = new FutureTask<>(() -> Node.start(mistaken));
            var waiting = Thread.ofPlatform().start(start);
            Await.await(
                    "3 waits", () -> Arrays.toString(waiting.getStackTrace()).contains("ControllerJoin.awaitReady"));
            waiting.interrupt();
            assertThrows(ExecutionException.class, start::get);

            cluster.with(3, NodeKeys.ROLES, "broker").start(3);

            awaitVoters(cluster.node(3), List.of(1));
            assertTrue(Files.exists(mistaken.dataDir().resolve("metadata.removed1/raft")));
            cluster.withControllers(2).start(2);
            assertEquals(PreviousVoterState.VOTER, MetadataQuorum.formerState(folder.resolve("node-2/metadata")));
        }
    }

    @Test
    @Tag("slow")
    void aBrokerDoesNotReplaceItsNamesakeInAnotherQuorum() throws Exception {
        try (var cluster = new TestCluster(folder.resolve("own"), 2, 1);
                var other = new TestCluster(folder.resolve("other"), 2, 1)) {
            cluster.start(1, 2);
            cluster.node(1).createTopic("orders", 2, Map.of());
            cluster.stop(2);
            other.start(1, 2);
            other.stop(2);
            var elsewhere = other.config(1).cluster().controllers().getFirst();
            cluster.with(
                    2,
                    ControllerKeys.CONTROLLER_QUORUM,
                    "1@127.0.0.1:" + elsewhere.raftPort() + ":" + elsewhere.internalPort());

            var refusal = assertThrows(
                    NodeStartException.class,
                    () -> Node.start(cluster.config(2)).close());

            assertTrue(String.valueOf(refusal.getMessage()).contains("no broker 2 with these data directories"));
        }
    }

    /// As by a chart that is told to run its controllers apart.
    @Test
    @Tag("slow")
    void anotherQuorumGetsNoneOfTheNodes() throws Exception {
        try (var cluster = new TestCluster(folder.resolve("own"), 2, 1);
                var other = new TestCluster(folder.resolve("other"), 1, 1)) {
            cluster.start(1, 2);
            cluster.node(1).createTopic("orders", 4, Map.of());
            cluster.node(2).append("orders", 0, "one");
            other.start(1);
            var elsewhere = other.config(1).cluster().controllers().getFirst();
            var quorum = "9@127.0.0.1:" + elsewhere.raftPort() + ":" + elsewhere.internalPort();

            cluster.stop(2);
            cluster.with(2, ControllerKeys.CONTROLLER_QUORUM, quorum.replace("9@", "1@"));
            var broker = assertThrows(
                    NodeStartException.class,
                    () -> Node.start(cluster.config(2)).close());
            assertTrue(String.valueOf(broker.getMessage()).contains("the metadata has no broker 2"));

            cluster.stop(1);
            cluster.with(1, ControllerKeys.CONTROLLER_QUORUM, quorum).with(1, NodeKeys.ROLES, "broker");
            var controller = assertThrows(
                    NodeStartException.class,
                    () -> Node.start(cluster.config(1)).close());
            assertTrue(String.valueOf(controller.getMessage()).contains("this node is a controller"));
            try (var files = Files.walk(folder)) {
                assertTrue(files.noneMatch(file -> file.toString().contains(".stray")));
            }
        }
    }

    @Test
    @Tag("slow")
    void aControllerThatStopsWaitsUntilTheOthersAreAMajority() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3)
                .with(NodeKeys.ROLES, "controller")
                .with(RequestKeys.SHUTDOWN_GRACE, "8s")) {
            cluster.start(1, 2, 3);
            cluster.node(3).node.close();
            // Only the active controller knows who is in sync. Right after an election it misses the running one too.
            var third = List.of(3);
            Await.await(
                    "only 3 is missed",
                    () -> missed(cluster.node(1)).equals(third)
                            || missed(cluster.node(2)).equals(third));
            var stopping = CompletableFuture.runAsync(cluster.node(2).node::close);
            assertThrows(TimeoutException.class, () -> stopping.get(3, TimeUnit.SECONDS));
            cluster.stop(3);
            cluster.start(3);
            stopping.join();
        }
    }

    private static List<Integer> missed(TestNode node) {
        try {
            var quorum = node.quorum().describeQuorum(DescribeQuorumRequest.getDefaultInstance());
            return quorum.getControllersList().stream()
                    .filter(one -> one.hasInSync() && !one.getInSync())
                    .map(one -> one.getNodeId())
                    .toList();
        } catch (StatusRuntimeException e) {
            // The node has asked the controller that stopped.
            return List.of();
        }
    }

    /// As an operator does, who is told to try again while controllers change.
    /// `seen_commit_end` makes the request safe to repeat after an unknown outcome.
    private static void remove(TestNode node, int controller) throws Exception {
        var request = RemoveControllerRequest.newBuilder().setNodeId(controller);
        var activeOnly = DescribeQuorumRequest.newBuilder().setActiveOnly(true).build();
        awaitAvailable("controller " + controller + " is removed", () -> {
            if (!request.hasSeenCommitEnd()) {
                request.setSeenCommitEnd(
                        node.quorum().describeQuorum(activeOnly).getCommitEnd());
            }
            return node.quorum().removeController(request.build()) != null;
        });
    }

    /// A node forwards the question to the active controller, of which there is none during an election.
    private static void awaitVoters(TestNode node, List<Integer> expected) {
        awaitAvailable("the voters are " + expected, () -> voters(node).equals(expected));
    }

    private static List<Integer> voters(TestNode node) {
        return node.quorum().describeQuorum(DescribeQuorumRequest.getDefaultInstance()).getControllersList().stream()
                .filter(controller -> !controller.getJoining())
                .map(Controller::getNodeId)
                .toList();
    }
}
