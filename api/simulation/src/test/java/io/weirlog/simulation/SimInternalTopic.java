package io.weirlog.simulation;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.command.MetadataCommand;
import io.weirlog.metadata.core.TopicConfigs;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.server.InternalTopics;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A topic beside the main one. By default it is compacted, like those in which coordinators keep their state.
record SimInternalTopic(ClusterSim cluster, String name, TopicId id) {
    void create() {
        // The controller adds the third replica.
        create(2, cluster.plan.has(Operation.BALANCING) ? 2 : 3, Map.of());
    }

    void create(int partitions, int replicas, Map<String, String> overrides) {
        var configs = new HashMap<>(Map.of(
                TopicConfigs.CLEANUP_POLICY, "compact",
                TopicConfigs.SEGMENT_BYTES, "4096",
                TopicConfigs.SEGMENT_INDEX_BYTES, "400"));
        configs.putAll(
                InternalTopics.isInternal(name)
                        ? Map.of(
                                TopicConfigs.DURABILITY,
                                cluster.plan.durability().configValue(),
                                TopicConfigs.MIN_INSYNC_REPLICAS,
                                "2")
                        : cluster.plan.storageConfigs(2));
        configs.putAll(overrides);
        cluster.metadata.setUp(new MetadataCommand.CreateTopic(
                cluster.metadata.newRequest(), name, id, partitions, replicas, configs));
    }

    Stream<TopicPartition> partitions() {
        return cluster.metadata.latest().topics().byId(id).orElseThrow().partitions().stream()
                .map(image -> new TopicPartition(id, image.partition()));
    }

    /// Why it is not complete on each of its brokers; empty if it is, or if nobody may lead it any more.
    Optional<String> unrest() {
        return MetadataImage.of(cluster.metadata.latest()).topic(id).stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(image -> !cluster.isLeftWithoutReplicas(image))
                .flatMap(image -> unrest(image).stream())
                .findFirst();
    }

    private Optional<String> unrest(PartitionImage image) {
        if (image.reassignment().isPresent()
                || image.inSyncReplicas().size() < image.replicas().size()) {
            return Optional.of("not all are in sync for " + name + ": " + image);
        }
        return allFollow(image)
                ? Optional.empty()
                : Optional.of("not all follow the leader for " + name + ": " + image);
    }

    /// The metadata may call a replica in sync that has not reached a new leader yet. Until it does, each question
    /// of a client costs the coordinator a command to the controller, which alone can say that it still leads.
    private boolean allFollow(PartitionImage image) {
        return image.leader().flatMap(leader -> cluster.node(leader.value()).life()).filter(SimLife::isServing).stream()
                .flatMap(life -> life.partitions().hosted().statuses().stream())
                .filter(status ->
                        status.leading() && status.topic().equals(name) && status.partition() == image.partition())
                .anyMatch(status -> image.replicas().stream()
                        .filter(replica -> !image.leader().equals(Optional.of(replica)))
                        .map(status.lags()::get)
                        .allMatch(lag -> lag != null && lag.records() == 0));
    }
}
