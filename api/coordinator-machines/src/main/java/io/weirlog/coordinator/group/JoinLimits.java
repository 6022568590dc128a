package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.Optional;

/// Limits the number and the memory of members in groups whose assignment the coordinator computes.
final class JoinLimits {
    private final GroupConfig config;
    private final SubscribedTopics topics;
    private final GroupMemory memory;

    JoinLimits(GroupConfig config, SubscribedTopics topics, GroupMemory memory) {
        this.config = config;
        this.topics = topics;
        this.memory = memory;
    }

    /// Makes room for a member with these metadata, or returns the refusal.
    ///
    /// @param former the member that it replaces; its own id if it replaces no other
    Optional<GroupReply.Refused> admit(
            Group group, MemberId former, MemberId member, MemberMetadata metadata, Changes changes) {
        int membersMax = membersMax(group.id());
        if (group.member(former).isEmpty() && group.members().size() >= membersMax) {
            return Optional.of(RequestChecks.limit("members of a group", membersMax));
        }
        return memory.claimTransient(group.id(), growth(group, former, member, metadata), changes);
    }

    int membersMax(GroupId group) {
        return Math.min(config.membersMax(), GroupIdChecks.repetitionsMax(group));
    }

    /// Returns the bytes that [#admit] claims.
    long growth(Group group, MemberId former, MemberId member, MemberMetadata metadata) {
        var before = group.member(former);
        long more = Footprints.member(group.id(), member, metadata)
                - before.map(known -> Footprints.member(group.id(), former, known))
                        .orElse(0L);
        if (!before.map(MemberMetadata::subscription).equals(Optional.of(metadata.subscription()))) {
            more += 2 * Footprints.PARTITION_BYTES * newPartitions(group, metadata);
        }
        return more;
    }

    /// The partitions of subscribed topics that the group does not assign yet.
    private long newPartitions(Group group, MemberMetadata metadata) {
        return topics.of(metadata).stream()
                .filter(topic -> group.heir(new TopicPartition(topic, 0)).isEmpty())
                .flatMap(topic -> topics.topics().topic(topic).stream())
                .mapToLong(Topics.Topic::partitions)
                .sum();
    }
}
