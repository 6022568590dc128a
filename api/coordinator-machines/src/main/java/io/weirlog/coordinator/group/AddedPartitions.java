package io.weirlog.coordinator.group;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/// Commits offset 0 in the partitions that were added to a group's topics, so that a reset to the latest offset skips
/// none of their records.
///
/// A group has read a topic before a growth if one of its offsets there has an older metadata index. That is stored
/// state, so a coordinator also makes up for the growths that no predecessor has seen.
final class AddedPartitions {
    private final SubscribedTopics topics;
    private final GroupMemory memory;
    /// The groups that were not checked since the topics changed. Unordered, so only for lookups.
    private Set<GroupId> unchecked = new HashSet<>();

    AddedPartitions(SubscribedTopics topics, GroupMemory memory) {
        this.topics = topics;
        this.memory = memory;
    }

    void topicsChanged(Set<GroupId> groups) {
        unchecked = new HashSet<>(topics.topics().hasGrowths() ? groups : Set.of());
    }

    boolean isUnchecked(GroupId group) {
        return unchecked.contains(group);
    }

    /// Must run before the group's offsets are read or replaced under new topics.
    ///
    /// @param postponed runs if the group has no room for all offsets
    void start(Group group, Changes changes, Runnable postponed) {
        if (!unchecked.remove(group.id())) {
            return;
        }
        var older = new TreeMap<TopicPartition, CommittedOffset>();
        var firstAdded = new TreeMap<TopicId, Integer>();
        group.offsets()
                .forEach((partition, offset) -> topics.topics()
                        .topic(partition.topicId())
                        .ifPresent(topic -> {
                            int first = topic.firstAddedAfter(offset.metadataIndex());
                            if (first < topic.partitions()) {
                                older.put(partition, offset);
                                firstAdded.merge(topic.id(), first, Math::min);
                            }
                        }));
        long index = topics.topics().metadataIndex();
        // The new offsets expire with the newest of the former ones, so they do not prolong an unused group's life.
        long commitMillis = older.values().stream()
                .mapToLong(CommittedOffset::commitMillis)
                .max()
                .orElse(0);
        var start = new CommittedOffset(
                0, OptionalInt.empty(), 0, "", commitMillis, index, Optional.empty(), OptionalLong.empty());
        for (var added : firstAdded.entrySet()) {
            int end = topics.topics().topic(added.getKey()).orElseThrow().partitions();
            for (int number = added.getValue(); number < end; number++) {
                var partition = new TopicPartition(added.getKey(), number);
                if (!group.offsets().containsKey(partition)) {
                    if (!hasRoom(group)) {
                        postponed.run();
                        return;
                    }
                    put(group, partition, start, changes);
                }
            }
        }
        // The newer index is written last, and keeps an offset that an operator deletes from coming back.
        older.forEach((partition, offset) -> put(group, partition, offset.atIndex(index), changes));
    }

    private boolean hasRoom(Group group) {
        return group.offsets().size() + group.pendingCount() < GroupConfig.OFFSETS_PER_GROUP_MAX
                && memory.hasRoom(group, Footprints.offset(group.id(), ""));
    }

    private static void put(Group group, TopicPartition partition, CommittedOffset offset, Changes changes) {
        changes.put(new GroupRecord.OffsetCommitted(group.id(), partition, offset));
        changes.endPart();
    }
}
