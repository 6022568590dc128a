package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.image.BrokerLists;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Updates partitions when brokers are fenced, unfenced, drained or restarted.
final class PartitionRules {
    private PartitionRules() {}

    /// Returns the changes to the partitions of `broker`. `state` must already include the change of the broker.
    static List<MetadataEvent> afterChange(MetadataState state, BrokerId broker, ElectionReason reason) {
        return changes(state, Set.of(broker), reason, _ -> Losses.NONE);
    }

    /// Returns the changes to the partitions of these brokers, which must already be fenced in `state`.
    static List<MetadataEvent> afterLossOf(MetadataState state, Set<BrokerId> brokers) {
        return changes(state, brokers, ElectionReason.LEADER_GONE, _ -> Losses.NONE);
    }

    /// Returns the changes to the partitions of a restarted `broker`. `state` must already include its new
    /// registration.
    ///
    /// Partitions that it led get a new leader epoch even if it leads again, because it may have served records of
    /// the old epoch that it no longer has (R1). If it may also have lost acknowledged records
    /// ([PreviousShutdown]), it leaves every in-sync and eligible set in which another replica can lead (R10). If
    /// its disks were wiped, it leaves all of them. Partitions whose last complete replica it was then need an
    /// unclean election.
    static List<MetadataEvent> afterNewLife(
            MetadataState state, BrokerId broker, Function<TopicPartition, PreviousShutdown> ends) {
        return changes(state, Set.of(broker), ElectionReason.NEW_LIFE, id -> Losses.ofNewLife(broker, ends.apply(id)));
    }

    private static List<MetadataEvent> changes(
            MetadataState state,
            Set<BrokerId> brokers,
            ElectionReason reason,
            Function<TopicPartition, Losses> losses) {
        var changes = new ArrayList<MetadataEvent>();
        for (var topic : state.topics().byNames()) {
            // Reuse each PartitionChange within a topic, because parsing its configs costs more than the change.
            var byLosses = new HashMap<Losses, PartitionChange>();
            for (var partition : topic.partitions()) {
                if (BrokerLists.first(partition.replicas(), brokers::contains).isPresent()) {
                    byLosses.computeIfAbsent(
                                    losses.apply(new TopicPartition(topic.id(), partition.partition())),
                                    lost -> new PartitionChange(state, topic, reason, lost))
                            .of(partition)
                            .ifPresent(changes::add);
                }
            }
        }
        return changes;
    }
}
