package io.weirlog.simulation;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One broker's replica of a partition, of any topic.
///
/// @param name of its directory
record SimReplica(ClusterSim cluster, SimNode node, TopicPartition id, String name) {
    /// Returns the topics that are never deleted. Damage finds its files by name, so it is done only to these.
    static List<TopicImage> lastingTopics(ClusterSim cluster) {
        return MetadataImage.of(cluster.metadata.latest()).topics().stream()
                .filter(topic -> !topic.name().startsWith(SimDeletedTopics.PREFIX))
                .toList();
    }

    /// The replicas of lasting topics that the latest metadata assign.
    static List<SimReplica> all(ClusterSim cluster) {
        return of(cluster, lastingTopics(cluster));
    }

    static List<SimReplica> of(ClusterSim cluster, Iterable<TopicImage> topics) {
        var replicas = new ArrayList<SimReplica>();
        for (var topic : topics) {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.id(), partition.partition());
                for (var broker : partition.replicas()) {
                    replicas.add(new SimReplica(
                            cluster, cluster.node(broker.value()), id, topic.name() + "-" + id.partition()));
                }
            }
        }
        return replicas;
    }

    static List<SimReplica> ofMainTopic(ClusterSim cluster) {
        return all(cluster).stream()
                .filter(replica -> replica.id.topicId().equals(ClusterSim.TOPIC))
                .toList();
    }

    PartitionImage image() {
        return cluster.latestPartition(id);
    }

    List<SimReplica> others() {
        return image().replicas().stream()
                .filter(broker -> !broker.equals(node.id()))
                .map(broker -> new SimReplica(cluster, cluster.node(broker.value()), id, name))
                .toList();
    }

    boolean isCompacted() {
        return cluster.plan.compacted() || !id.topicId().equals(ClusterSim.TOPIC);
    }

    /// Whether the controller counts on it to have all committed records.
    boolean isComplete() {
        var image = image();
        return image.inSyncReplicas().contains(node.id())
                || image.eligibleLeaderReplicas().contains(node.id());
    }

    /// Empty unless the replica is in service, in the life that the controller knows.
    Optional<PartitionLog> log() {
        var registered = Optional.ofNullable(cluster.metadata.latest().brokers().get(node.id()));
        return node.life()
                .filter(life -> life.isServing() && life.epoch().equals(registered.map(broker -> broker.epoch())))
                .flatMap(life -> life.view(id))
                .flatMap(PartitionView::openLog);
    }

    Optional<Path> directory() {
        return node.folders().stream()
                .map(folder -> folder.resolve(name))
                .filter(node.disk()::exists)
                .findFirst();
    }

    @Override
    public String toString() {
        return name + " on " + node;
    }
}
