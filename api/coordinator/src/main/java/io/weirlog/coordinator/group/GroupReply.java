package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;

/// What a request is answered with.
public sealed interface GroupReply {
    record Refused(GroupError reason, String message) implements GroupReply {}

    /// To Join and Heartbeat.
    ///
    /// @param assigned all that the member may own
    /// @param revoking what it may own no longer, and has not acknowledged
    /// @param revokeMillis after which it is fenced if it still has not; empty if there is nothing to revoke
    /// @param heartbeatMillis within which it should be heard of again
    record Membership(
            MemberId member,
            int epoch,
            NavigableSet<TopicPartition> assigned,
            NavigableSet<TopicPartition> revoking,
            OptionalLong revokeMillis,
            int heartbeatMillis)
            implements GroupReply {}

    /// It is done, or would be if it was only to be validated.
    record Done() implements GroupReply {}

    /// To SetOffsets: one for each partition, in the request's order.
    record OffsetsSet(List<OffsetSet> results) implements GroupReply {}

    /// @param previous what was committed before, if anything
    /// @param now what is committed now, or would be; empty if it was refused
    record OffsetSet(OptionalLong previous, OptionalLong now, Optional<Refused> refused) {}

    /// To CommitOffsets and DeleteOffsets: one for each partition, in the request's order; empty where it
    /// is done.
    record PartitionResults(List<Optional<Refused>> results) implements GroupReply {}

    /// To EndTransaction.
    ///
    /// @param last the last transaction of the producer that has ended: the one that was asked for, or a later one
    record TransactionEnded(int last) implements GroupReply {}

    /// To FetchOffsets.
    record Offsets(NavigableMap<TopicPartition, CommittedOffset> offsets) implements GroupReply {}

    record Classic(ClassicReply reply) implements GroupReply {}

    record Described(GroupDescription group) implements GroupReply {}

    /// To ListGroups, in the order of their ids.
    record Listed(List<GroupSummary> groups) implements GroupReply {}

    enum GroupState {
        EMPTY,
        STABLE,
        RECONCILING
    }

    /// @param members of either kind: a group has only one at a time
    /// @param epoch in a classic group its generation
    /// @param classic empty unless it is a classic group with members
    record GroupSummary(
            GroupId group, GroupState state, int members, int epoch, Optional<ClassicReply.Summary> classic) {}

    /// @param reason why the group is not stable; empty text if it is
    /// @param delays the same for programs, the first ones of many
    /// @param classicMembers of a classic group, which has no others
    record GroupDescription(
            GroupSummary summary,
            String reason,
            List<GroupDelay> delays,
            GroupMeta meta,
            List<MemberDescription> members,
            List<ClassicReply.MemberDescription> classicMembers,
            NavigableMap<TopicPartition, CommittedOffset> offsets) {}

    record MemberDescription(
            MemberId member,
            MemberMetadata metadata,
            CurrentAssignment current,
            NavigableSet<TopicPartition> target,
            long silentMillis) {}
}
