package io.weirlog.server.node;

import static io.weirlog.fixture.Await.await;

import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.replication.partition.PartitionView;
import java.util.List;
import java.util.Optional;

/// Waits until the running nodes of a cluster serve. It looks into the nodes, because a call would need a login, and
/// would count in their meters and quotas.
public final class Serving {
    private Serving() {}

    /// Returns when each node has the metadata that any other has now, and each leader answers for its partitions.
    /// It does not wait for followers to come back in sync, nor for anything that needs a stopped node.
    public static void awaitAll(List<Node> nodes) {
        for (var source : nodes) {
            var known = source.image();
            for (var node : nodes) {
                await(
                        () -> "node " + node.nodeId() + " has the " + known + " of node " + source.nodeId(),
                        () -> !source.isRunning() || !node.isRunning() || has(node, known));
            }
        }
        for (var node : nodes) {
            await(
                    () -> "node " + node.nodeId() + " serves " + unserved(node, nodes),
                    () -> !node.isRunning() || unserved(node, nodes).isEmpty());
        }
    }

    /// Nodes that began as separate clusters never get each other's metadata.
    private static boolean has(Node node, MetadataImage known) {
        var own = node.image();
        boolean separate = !own.clusterIdentity().isEmpty()
                && !known.clusterIdentity().isEmpty()
                && !own.clusterIdentity().equals(known.clusterIdentity());
        long index = node.brokerContext()
                .map(broker -> broker.publisher.appliedIndex())
                .orElse(own.index());
        return separate || index >= known.index();
    }

    private static List<String> unserved(Node node, List<Node> nodes) {
        var image = node.image();
        var self = Optional.of(node.nodeId());
        return image.partitions(partition -> partition.leader().equals(self)).stream()
                .filter(id -> node.brokerContext()
                        .flatMap(broker -> broker.partitions.view(id))
                        .filter(view -> serves(view, image, id, nodes))
                        .isEmpty())
                .map(id -> image.topicName(id.topicId()) + "-" + id.partition())
                .toList();
    }

    private static boolean serves(PartitionView view, MetadataImage image, TopicPartition id, List<Node> nodes) {
        return switch (view) {
            case PartitionView.Leading leading -> leading.knowsItsEnd() || !canCommit(image, id, nodes);
            case PartitionView.Failed _ -> true;
            case PartitionView.Opening _, PartitionView.Following _, PartitionView.Closed _ -> false;
        };
    }

    private static boolean canCommit(MetadataImage image, TopicPartition id, List<Node> nodes) {
        var partition = image.partition(id).orElseThrow();
        var running = nodes.stream().filter(Node::isRunning).map(Node::nodeId).toList();
        int needed = image.minInSync(image.topic(id.topicId()).orElseThrow(), partition);
        return running.containsAll(partition.inSyncReplicas())
                && partition.inSyncReplicas().size() >= needed;
    }
}
