package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.server.fixture.Refusals.problemOf;
import static io.weirlog.server.fixture.SomeRequests.partitionsRequest;
import static io.weirlog.server.fixture.SomeRequests.topicRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.weirlog.server.config.ControllerKeys;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.config.NodeKeys;
import io.weirlog.server.fixture.Shared;
import io.weirlog.server.fixture.TestCluster;
import io.weirlog.server.fixture.TestNode;
import io.weirlog.server.node.Node;
import io.weirlog.v1.DeleteTopicRequest;
import io.weirlog.v1.DescribeClusterRequest;
import io.weirlog.v1.ErrorReason;
import io.weirlog.v1.HashMetadataRequest;
import io.weirlog.v1.ListTopicsRequest;
import io.weirlog.v1.Partition;
import io.weirlog.v1.Problem;
import io.weirlog.v1.RemoveControllerRequest;
import io.weirlog.v1.Topic;
import io.weirlog.v1.TopicSummary;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Several nodes are one cluster: any of them answers for all.
@Timeout(120)
class ClusterTest {
    @RegisterExtension
    static final Shared<TestCluster> SHARED = Shared.cluster();

    @TempDir
    private Path folder;

    @Test
    void anyNodeAnswersForAll() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3)) {
            cluster.start(1, 2, 3);
            for (int id = 1; id <= 3; id++) {
                // What a node has created, it shows at once, and its leaders can be written to at once.
                create(cluster.node(id), "topic-" + id, 3, 1);
                assertTrue(names(cluster.node(id)).contains("topic-" + id));
                writeToAll(cluster, cluster.node(id).describe("topic-" + id), "hello");
            }
            await(() ->
                    names(cluster.node(1)).size() == 3 && names(cluster.node(2)).size() == 3);
            cluster.node(3).deleteTopic("topic-1");
            assertEquals(List.of("topic-2", "topic-3"), names(cluster.node(3)));
            await(() -> names(cluster.node(1)).size() == 2);
        }
    }

    @Test
    void aControllerDescribesItselfByTheAddressForOtherNodes() throws Exception {
        try (var cluster = new TestCluster(folder, 1, 1).with(NodeKeys.INTERNAL_ADVERTISED_HOST, "localhost")) {
            cluster.start(1);
            var described = cluster.node(1).cluster().describeCluster(DescribeClusterRequest.getDefaultInstance());
            var address = described.getControllers(0).getAddress();
            assertTrue(address.startsWith("localhost:"), address);
        }
    }

    @Test
    @Tag("slow")
    void aStoppedNodeComesBackWithWhatItHad() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3)) {
            cluster.start(1, 2, 3);
            create(cluster.node(1), "events", 6, 1);
            var topic = cluster.node(1).describe("events");
            assertEquals(
                    3,
                    new HashSet<>(topic.getPartitionsList().stream()
                                    .map(one -> one.getReplicas(0))
                                    .toList())
                            .size());
            writeToAll(cluster, topic, "before");
            for (int id = 1; id <= 3; id++) {
                int gone = id;
                int other = id % 3 + 1;
                cluster.stop(id);
                // Stopped in an orderly way, it is out of service when its process ends.
                await(() -> isFenced(cluster.node(other), gone));
                create(cluster.node(other), "while-" + id + "-was-gone", 2, 1);
                cluster.start(id);
                assertTrue(!isFenced(cluster.node(id), id));
                assertTrue(names(cluster.node(id)).contains("while-" + id + "-was-gone"));
                for (var partition : cluster.node(id).describe("events").getPartitionsList()) {
                    if (partition.getReplicas(0) == id) {
                        assertEquals(List.of("before"), cluster.node(id).values("events", partition.getPartition()));
                    }
                }
            }
            await(() -> cluster.node(1).describe("events").getPartitionsList().stream()
                    .allMatch(partition -> namesPresentAddress(cluster, partition)));
            writeToAll(cluster, cluster.node(1).describe("events"), "after");
        }
    }

    /// A node that is no voter follows the metadata and proposes through those who are.
    @Test
    @Tag("slow")
    void aBrokerNeedNotVote() throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1)) {
            cluster.start(1, 2);
            for (int id = 1; id <= 2; id++) {
                create(cluster.node(id), "topic-" + id, 4, 1);
                var topic = cluster.node(id).describe("topic-" + id);
                assertEquals(
                        2,
                        new HashSet<>(topic.getPartitionsList().stream()
                                        .map(one -> one.getLeader().getBrokerId())
                                        .toList())
                                .size());
                writeToAll(cluster, topic, "hello");
            }
            cluster.stop(1);
            assertThrows(
                    StatusRuntimeException.class,
                    () -> cluster.node(2)
                            .admin()
                            .withDeadlineAfter(2, TimeUnit.SECONDS)
                            .deleteTopic(DeleteTopicRequest.newBuilder()
                                    .setName("topic-1")
                                    .build()));
            cluster.start(1);
            await(() -> !isFenced(cluster.node(1), 2));
            await(() -> cluster.node(2).describe("topic-2").getPartitionsList().stream()
                    .allMatch(partition -> namesPresentAddress(cluster, partition)));
            writeToAll(cluster, cluster.node(2).describe("topic-2"), "again");
        }
    }

    @Test
    @Tag("slow")
    void aSecondProcessOfALivingBrokerIsRefused() throws Exception {
        try (var cluster = new TestCluster(folder, 2, 1)) {
            cluster.start(1, 2);
            var config = cluster.config(2);
            var twin = new TestCluster(folder.resolve("elsewhere"), 2, 1).config(2);
            var impostor = new NodeConfig(
                    config.nodeId(),
                    config.roles(),
                    config.clusterId(),
                    twin.dataDir(),
                    twin.network(),
                    config.cluster(),
                    config.limits(),
                    config.coordination(),
                    config.shutdownGrace(),
                    twin.logs(),
                    config.loggingFormat(),
                    config.newTopics(),
                    config.archive(),
                    config.settings());
            var refused = assertThrows(
                    NodeStartException.class, () -> Node.start(impostor).close());
            assertTrue(String.valueOf(refused.getMessage()).contains("another process is in service as broker 2"));
            assertTrue(String.valueOf(refused.getMessage()).endsWith("give this node its own node.id"));
            assertTrue(!isFenced(cluster.node(1), 2));
        }
    }

    @Test
    @Tag("slow")
    void leadershipsComeBackToABrokerThatWasAway() throws Exception {
        try (var cluster =
                new TestCluster(folder, 3, 3).with(ControllerKeys.LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS, "1")) {
            cluster.start(1, 2, 3);
            create(cluster.node(1), "balanced", 6, 3);
            cluster.stop(3);
            await(() -> cluster.node(1).describe("balanced").getPartitionsList().stream()
                    .noneMatch(one -> one.getLeader().getBrokerId() == 3));
            cluster.start(3);
            await(() -> cluster.node(1).describe("balanced").getPartitionsList().stream()
                    .allMatch(one -> one.getLeader().getBrokerId() == one.getReplicas(0)));
            writeToAll(cluster, cluster.node(1).describe("balanced"), "one");
        }
    }

    @Test
    @Tag("slow")
    void newPartitionsCanBeWrittenToAtOnce() throws Exception {
        var cluster = SHARED.get();
        var growing = SHARED.name("growing");
        create(cluster.node(1), growing, 3, 3);
        writeToAll(cluster, cluster.node(1).describe(growing), "one");
        for (int count = 4; count <= 16; count += 4) {
            var grown = cluster.node(1 + count % 3)
                    .admin()
                    .createPartitions(partitionsRequest(growing, count))
                    .getTopic();
            assertEquals(count, grown.getPartitionsCount());
            writeToAll(cluster, grown, "one");
        }
    }

    /// It is not in the log any more, and goes on as a mere broker: it follows those who are left.
    @Test
    @Tag("slow")
    void aRemovedControllerFollowsTheOthers() throws Exception {
        try (var cluster = new TestCluster(folder, 3, 3)) {
            cluster.start(1, 2, 3);
            for (int gone : new int[] {3, 2}) {
                await(() -> removed(cluster.node(gone), gone));
                await(() -> cluster
                        .node(gone)
                        .cluster()
                        .describeCluster(DescribeClusterRequest.getDefaultInstance())
                        .getControllersList()
                        .stream()
                        .noneMatch(controller -> controller.getNodeId() == gone));
                for (int id = 1; id <= 3; id++) {
                    create(cluster.node(id), "without-" + gone + "-by-" + id, 3, 3);
                    writeToAll(cluster, cluster.node(id).describe("without-" + gone + "-by-" + id), "one");
                }
                await(() -> names(cluster.node(gone)).equals(names(cluster.node(1))));
            }
            var hashes = IntStream.rangeClosed(1, 3)
                    .mapToObj(id -> cluster.node(id)
                            .quorum()
                            .hashMetadata(HashMetadataRequest.getDefaultInstance())
                            .getNodeId())
                    .toList();
            assertEquals(List.of(1, 1, 1), hashes, "only a controller can tell");
            assertTrue(!isFenced(cluster.node(1), 2) && !isFenced(cluster.node(1), 3));
        }
    }

    /// An active controller that is to remove itself hands over first, and asks to be asked again.
    private static boolean removed(TestNode node, int controller) {
        try {
            var voters = node.quorum()
                    .removeController(RemoveControllerRequest.newBuilder()
                            .setNodeId(controller)
                            .build())
                    .getVoterNodeIdsList();
            assertTrue(!voters.contains(controller), voters::toString);
            return true;
        } catch (StatusRuntimeException e) {
            assertEquals(Status.Code.UNAVAILABLE, e.getStatus().getCode(), e::toString);
            return false;
        }
    }

    private static void create(TestNode node, String topic, int partitions, int replicationFactor) {
        node.admin().createTopic(topicRequest(topic, partitions, replicationFactor));
    }

    /// A node gets another port at each start.
    private static boolean namesPresentAddress(TestCluster cluster, Partition partition) {
        var leader = partition.getLeader();
        return partition.hasLeader()
                && leader.getAddress()
                        .equals(cluster.node(leader.getBrokerId()).node.clientAddress());
    }

    private static void writeToAll(TestCluster cluster, Topic topic, String value) {
        for (Partition partition : topic.getPartitionsList()) {
            int leader = partition.getLeader().getBrokerId();
            var result = cluster.node(leader)
                    .append(topic.getName(), partition.getPartition(), value)
                    .getFirst();
            assertTrue(result.hasAppended(), result::toString);
            int other = leader % 2 + 1 == leader ? 1 : leader % 2 + 1;
            await(() -> knowsLeader(cluster.node(other), topic.getName(), partition));
            var problem = refused(cluster.node(other), topic.getName(), partition.getPartition());
            assertEquals(ErrorReason.ERROR_REASON_NOT_LEADER, problem.getReason(), problem::toString);
            assertEquals(
                    cluster.node(leader).node.clientAddress(),
                    problem.getMetadataMap().get("leader_address"));
        }
    }

    /// The metadata of a node may lag behind those of the node that has described the partition.
    private static boolean knowsLeader(TestNode node, String topic, Partition partition) {
        return names(node).contains(topic)
                && node.describe(topic).getPartitionsList().stream()
                        .anyMatch(known -> known.getPartition() == partition.getPartition()
                                && known.getLeader()
                                        .getAddress()
                                        .equals(partition.getLeader().getAddress()));
    }

    private static Problem refused(TestNode node, String topic, int partition) {
        return problemOf(() -> node.appendToLeader(topic, partition, "one"));
    }

    private static List<String> names(TestNode node) {
        return node.admin().listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsList().stream()
                .map(TopicSummary::getName)
                .toList();
    }

    private static boolean isFenced(TestNode node, int broker) {
        return node.cluster().describeCluster(DescribeClusterRequest.getDefaultInstance()).getBrokersList().stream()
                .anyMatch(one -> one.getBrokerId() == broker && one.getFenced());
    }
}
