package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.List;

/// The partitions that stopping a broker now would harm. Other draining brokers count as stopped, so the result is also
/// correct for the second of two brokers that are stopped together.
///
/// @param unavailable the partitions that would have no leader
/// @param underMinInSync the other partitions that could no longer acknowledge writes with acks=all
public record StopCheck(List<TopicPartition> unavailable, List<TopicPartition> underMinInSync) {
    public StopCheck {
        unavailable = List.copyOf(unavailable);
        underMinInSync = List.copyOf(underMinInSync);
    }

    public boolean isSafe() {
        return unavailable.isEmpty() && underMinInSync.isEmpty();
    }

    /// Lists the affected partitions, ordered by topic name. A fenced or unknown broker is always safe to stop.
    public static StopCheck of(MetadataState state, BrokerId broker) {
        var unavailable = new ArrayList<TopicPartition>();
        var underMinInSync = new ArrayList<TopicPartition>();
        if (!state.isLive(broker)) {
            return new StopCheck(unavailable, underMinInSync);
        }
        for (var topic : state.topics().byNames()) {
            var rules = ReplicationRules.of(state, topic);
            for (var partition : topic.partitions()) {
                if (!partition.inSyncReplicas().contains(broker)) {
                    continue;
                }
                var id = new TopicPartition(topic.id(), partition.partition());
                if (serving(state, partition.inSyncReplicas(), broker) >= rules.minInSync(partition)) {
                    continue;
                }
                (canBeLed(state, partition, broker) ? underMinInSync : unavailable).add(id);
            }
        }
        return new StopCheck(unavailable, underMinInSync);
    }

    /// Returns how many in-sync replicas the partition needs to acknowledge writes with acks=all.
    public static int minInSync(MetadataState state, TopicImage topic, PartitionImage partition) {
        return ReplicationRules.of(state, topic).minInSync(partition);
    }

    private static boolean canBeLed(MetadataState state, PartitionImage partition, BrokerId without) {
        return serving(state, partition.inSyncReplicas(), without) > 0
                || serving(state, partition.eligibleLeaderReplicas(), without) > 0;
    }

    private static long serving(MetadataState state, List<BrokerId> replicas, BrokerId without) {
        return replicas.stream()
                .filter(replica -> !replica.equals(without))
                .filter(state::isServing)
                .count();
    }
}
