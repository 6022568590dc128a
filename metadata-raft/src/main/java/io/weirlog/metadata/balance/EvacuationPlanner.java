package io.weirlog.metadata.balance;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Places the replicas of one broker as a rebalance that removes it would. Unlike a rebalance, it moves nothing else,
/// and needs neither measurements, nor free space, nor replicas in sync.
public final class EvacuationPlanner {
    private EvacuationPlanner() {}

    /// Returns the new replicas of each of the broker's partitions that another broker can take.
    ///
    /// @param survey counts only if all possible destinations have reported, so that a silent one gets its share
    public static Map<TopicPartition, List<BrokerId>> targets(
            MetadataImage image, BrokerId evacuated, Survey survey, int diskPercent) {
        var open = image.state().brokers().keySet().stream()
                .filter(broker -> !broker.equals(evacuated) && image.state().acceptsReplicas(broker))
                .toList();
        boolean complete =
                open.stream().noneMatch(broker -> survey.disks(broker).isEmpty());
        var layout = new Layout(ClusterLoad.of(image, complete ? survey : Survey.NONE, List.of(), diskPercent));
        for (var node : layout.nodes) {
            node.open = open.contains(node.broker.id());
        }
        var largestFirst = layout.replicas()
                .filter(replica -> layout.nodes[replica.broker()].broker.id().equals(evacuated))
                .sorted(Comparator.comparingLong(replica -> -replica.sizeBytes))
                .toList();
        var destinations = new Destinations(layout);
        var targets = new HashMap<TopicPartition, List<BrokerId>>();
        for (var replica : largestFirst) {
            destinations.bestAvailable(replica).ifPresent(broker -> {
                replica.go(broker);
                targets.put(replica.placed.partition.id(), layout.target(replica.placed));
            });
        }
        return targets;
    }
}
