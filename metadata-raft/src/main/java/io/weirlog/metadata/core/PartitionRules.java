package io.weirlog.metadata.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.command.ElectionReason;
import io.weirlog.metadata.command.MetadataEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// What happens to partitions when brokers come and go.
final class PartitionRules {
    private PartitionRules() {}

    /// The changes to the partitions of `broker` once its own change of standing is part of `state`.
    static List<MetadataEvent> afterChange(MetadataState state, BrokerId broker, ElectionReason reason) {
        return changes(state, Set.of(broker), reason, _ -> Losses.NONE);
    }

    /// The changes to the partitions of these brokers once all of them are out of service in `state`.
    static List<MetadataEvent> afterLossOf(MetadataState state, Set<BrokerId> brokers) {
        return changes(state, brokers, ElectionReason.LEADER_GONE, _ -> Losses.NONE);
    }

    /// The changes to the partitions of `broker` once the registration of its new life is part of `state`.
    ///
    /// Where it led it needs a new leader epoch even if it leads again: its former life may have handed out records
    /// of the old epoch that it no longer has (R1). Where it may also have lost what it had acknowledged
    /// ([PreviousShutdown]), it leaves every in-sync and eligible set of which another can lead (R10). If its disks
    /// were wiped it leaves them all: nobody leads then where it was the last, unless somebody asks for an unclean
    /// election.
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
            // Reading a topic's configs costs more than changing a partition.
            var byLosses = new HashMap<Losses, PartitionChange>();
            for (var partition : topic.partitions()) {
                if (partition.replicas().stream().anyMatch(brokers::contains)) {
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
