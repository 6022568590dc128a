package io.weirlog.metadata.command;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.access.AccessEvent;
import io.weirlog.metadata.image.BrokerImage;
import io.weirlog.metadata.image.ControllerImage;
import io.weirlog.metadata.image.MetadataLineage;
import io.weirlog.metadata.image.NodeRoom;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.RebalanceImage;
import io.weirlog.metadata.image.SettingImage;
import io.weirlog.metadata.image.SiteImage;
import io.weirlog.metadata.image.TopicImage;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import org.pcollections.TreePMap;

/// One change of the metadata. Events carry complete new values. Voters, and the nodes that follow them, change their
/// state only by applying events (`MetadataState.evolve`).
public sealed interface MetadataEvent {
    record TopicCreated(TopicImage topic) implements MetadataEvent {}

    /// @param user who has deleted it, as in [RequestId#owner]; empty below feature level 7
    record TopicDeleted(TopicId id, String name, OptionalLong user) implements MetadataEvent {
        public TopicDeleted(TopicId id, String name) {
            this(id, name, OptionalLong.empty());
        }
    }

    /// Happens only below the floor, where no broker has opened a log.
    record TopicRenamed(TopicId id, String name) implements MetadataEvent {}

    /// @param added the new partitions, whose numbers continue the existing ones
    record PartitionsCreated(TopicId topicId, String topic, List<PartitionImage> added) implements MetadataEvent {
        public PartitionsCreated {
            added = List.copyOf(added);
        }
    }

    /// @param configs all explicit configs, those that stayed included
    record TopicConfigsChanged(TopicId topicId, String topic, Map<String, String> configs) implements MetadataEvent {
        public TopicConfigsChanged {
            configs = TreePMap.from(configs);
        }
    }

    /// The broker is new, or replaces an earlier registration of its id.
    record BrokerRegistered(BrokerImage broker) implements MetadataEvent {}

    /// A registered broker was fenced, unfenced, or began or ceased to drain.
    record BrokerChanged(BrokerImage broker) implements MetadataEvent {}

    record BrokerUnregistered(BrokerId id) implements MetadataEvent {}

    /// @param generations all that are recorded for the broker, by the ids of its directories
    record GenerationsChanged(BrokerId broker, Map<UUID, Long> generations) implements MetadataEvent {
        public GenerationsChanged {
            generations = TreePMap.from(generations);
        }
    }

    /// @param version the version that the broker's recorded directories have now
    /// @param directories the changes; an empty value makes a replica's directory unknown
    record DirectoriesAssigned(BrokerId broker, long version, Map<TopicPartition, Optional<UUID>> directories)
            implements MetadataEvent {
        public DirectoriesAssigned {
            directories = Collections.unmodifiableMap(new TreeMap<>(directories));
        }
    }

    /// Run-time node settings have changed. A replaced value is in `removed`, and its successor in `added`.
    record SettingsChanged(List<SettingImage> removed, List<SettingImage> added) implements MetadataEvent {
        public SettingsChanged {
            removed = List.copyOf(removed);
            added = List.copyOf(added);
        }
    }

    record HistoryChanged(MetadataLineage history) implements MetadataEvent {}

    record RebalanceChanged(RebalanceImage rebalance) implements MetadataEvent {}

    record ArchiveHeadChanged(TopicPartition partition, ArchiveHead head) implements MetadataEvent {}

    record ArchivePrefixesChanged(String prefix, List<String> adopted) implements MetadataEvent {
        public ArchivePrefixesChanged {
            adopted = List.copyOf(adopted);
        }
    }

    /// The topics that were deleted at this index or before can no longer be restored.
    record ArchivesForgotten(long deletedUpToIndex) implements MetadataEvent {}

    record RestoreAdvanced(RestoreStep step) implements MetadataEvent {}

    /// Deletions of topics, and changes of configs or settings, also change the trash table, without this event.
    record TrashChanged(TrashRequest request) implements MetadataEvent {}

    record SiteChanged(SiteImage site) implements MetadataEvent {}

    /// @param next the lowest producer id that is still free
    record ProducerIdsAllocated(long next) implements MetadataEvent {}

    /// @param next the lowest schema id that is still free
    record SchemaIdsReserved(long next) implements MetadataEvent {}

    /// A block of schema ids has begun behind a leap. From feature level 5 on.
    ///
    /// @param seed the history's seed for that leap
    /// @param count the number of leaps so far
    record SchemaIdsLeaped(long seed, int count) implements MetadataEvent {}

    /// @param election present if and only if the leader epoch is new, even if the partition is left without a leader
    record PartitionChanged(TopicId topicId, String topic, PartitionImage partition, Optional<Election> election)
            implements MetadataEvent {}

    /// The controller is new, or replaces an earlier registration of its id.
    record ControllerRegistered(ControllerImage controller) implements MetadataEvent {}

    record ControllerUnregistered(BrokerId id) implements MetadataEvent {}

    record RoomRegistered(BrokerId node, NodeRoom room) implements MetadataEvent {}

    record FeatureLevelFinalized(int level) implements MetadataEvent {}

    /// Users, tokens, rules or quotas changed.
    record AccessChanged(AccessEvent change) implements MetadataEvent {}
}
