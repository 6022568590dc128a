package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Moves groups back to the forks that a recovery has recorded (M7).
///
/// An offset is in doubt if its metadata index is older than a fork of its partition. That is stored state, so it also
/// covers the offsets of another history that a late broker brings back. The group's members are removed, because
/// their own positions are in doubt too. They join again, and start from the committed offsets.
final class ForkedOffsets {
    private final SubscribedTopics topics;
    private final HeartbeatTracker heartbeats;
    private final ClassicGroups classic;
    /// The groups that were not checked since the topics changed. Unordered, so only for lookups.
    private Set<GroupId> unchecked = new HashSet<>();

    ForkedOffsets(SubscribedTopics topics, HeartbeatTracker heartbeats, ClassicGroups classic) {
        this.topics = topics;
        this.heartbeats = heartbeats;
        this.classic = classic;
    }

    void topicsChanged(Set<GroupId> groups) {
        unchecked = new HashSet<>(topics.topics().hasForks() ? groups : Set.of());
    }

    boolean isUnchecked(GroupId group) {
        return unchecked.contains(group);
    }

    /// Must run before the group's offsets are read or replaced under new topics.
    ///
    /// @param others other checks of the offsets' metadata indexes, which run before this one renews them
    void follow(Group group, Changes changes, Runnable others) {
        if (!unchecked.remove(group.id())) {
            others.run();
            return;
        }
        var doubted = new TreeMap<>(group.offsets());
        doubted.entrySet().removeIf(each -> !isInDoubt(each.getKey(), each.getValue()));
        var pending = new TreeMap<Long, Map<TopicPartition, PendingOffset>>();
        group.pending()
                .forEach((producer, offsets) -> offsets.forEach((partition, one) -> {
                    if (isInDoubt(partition, one.offset())) {
                        pending.computeIfAbsent(producer, _ -> new TreeMap<>()).put(partition, one);
                    }
                }));
        if (!doubted.isEmpty() || !pending.isEmpty()) {
            removeMembers(group, changes);
        }
        doubted.forEach((partition, offset) -> put(group, partition, rewound(partition, offset), changes));
        others.run();
        // The newer index is written last, so that the next coordinator repeats an interrupted check.
        long index = topics.topics().metadataIndex();
        doubted.forEach((partition, offset) ->
                put(group, partition, rewound(partition, offset).atIndex(index), changes));
        pending.forEach((producer, offsets) -> offsets.forEach((partition, one) -> {
            var offset = rewound(partition, one.offset()).atIndex(index);
            changes.put(new GroupRecord.OffsetPending(
                    group.id(), producer, partition, new PendingOffset(one.transaction(), one.order(), offset)));
            changes.endPart();
        }));
    }

    private boolean isInDoubt(TopicPartition partition, CommittedOffset offset) {
        return !topics.topics().forksAfter(partition, offset.metadataIndex()).isEmpty();
    }

    private CommittedOffset rewound(TopicPartition partition, CommittedOffset offset) {
        var result = offset;
        for (var fork : topics.topics().forksAfter(partition, offset.metadataIndex())) {
            if (result.nextOffset() >= fork.offset() && !fork.trusts(result.nextOffset(), result.leaderEpoch())) {
                result = result.movedTo(fork.offset());
            }
        }
        return result;
    }

    private void removeMembers(Group group, Changes changes) {
        if (!group.members().isEmpty()) {
            heartbeats.fence(group.id(), List.copyOf(group.members().keySet()), changes);
        } else {
            classic.expel(group.id(), "a recovery has replaced records that it has read", changes);
        }
    }

    private static void put(Group group, TopicPartition partition, CommittedOffset offset, Changes changes) {
        if (!offset.equals(group.offsets().get(partition))) {
            changes.put(new GroupRecord.OffsetCommitted(group.id(), partition, offset));
            changes.endPart();
        }
    }
}
