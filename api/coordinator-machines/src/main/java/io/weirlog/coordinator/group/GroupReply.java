package io.weirlog.coordinator.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.coordinator.assignment.MemberId;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

public sealed interface GroupReply {
    record Refused(GroupError reason, String message) implements GroupReply {}

    /// Answers Join and Heartbeat.
    ///
    /// @param assigned all partitions that the member may own
    /// @param revoking the revoked partitions that the member has not acknowledged
    /// @param revokeMillis the time left to acknowledge before the member is fenced; empty if nothing is revoked
    /// @param heartbeatMillis the time within which the next heartbeat is expected
    /// @param movingHeartbeatMillis the interval for a member that cannot wait for news, while its partitions move
    record Membership(
            MemberId member,
            int epoch,
            NavigableSet<TopicPartition> assigned,
            NavigableSet<TopicPartition> revoking,
            OptionalLong revokeMillis,
            int heartbeatMillis,
            OptionalInt movingHeartbeatMillis)
            implements GroupReply {}

    /// The request succeeded, or passed validation if it asked only for that.
    record Done() implements GroupReply {}

    /// Answers SetOffsets with one result per partition, in request order.
    record OffsetsSet(List<OffsetSet> results) implements GroupReply {}

    /// @param previous the previously committed offset, if any
    /// @param now the new offset; empty if it was refused
    record OffsetSet(OptionalLong previous, OptionalLong now, Optional<Refused> refused) {}

    /// Answers CommitOffsets and DeleteOffsets with one result per partition, in request order. Empty means success.
    record PartitionResults(List<Optional<Refused>> results) implements GroupReply {}

    /// Answers EndTransaction.
    ///
    /// @param last the last transaction of the producer that has ended: the one that was asked for, or a later one
    record TransactionEnded(int last) implements GroupReply {}

    /// Answers FetchOffsets.
    ///
    /// @param hasGivenWay see [GroupOrigin]
    record Offsets(NavigableMap<TopicPartition, CommittedOffset> offsets, boolean hasGivenWay) implements GroupReply {}

    record Classic(ClassicReply reply) implements GroupReply {}

    record Described(GroupDescription group) implements GroupReply {}

    /// Answers ListGroups, sorted by group id.
    record Listed(List<GroupSummary> groups) implements GroupReply {}

    enum GroupState {
        EMPTY,
        STABLE,
        RECONCILING
    }

    /// @param members the number of members, classic or not
    /// @param epoch the group's epoch, or a classic group's generation
    /// @param classic empty unless it is a classic group with members
    /// @param isKafkaConsumer see [GroupMeta]
    record GroupSummary(
            GroupId group,
            GroupState state,
            int members,
            int epoch,
            Optional<ClassicReply.Summary> classic,
            boolean isKafkaConsumer) {}

    /// @param reason why the group is not stable; empty text if it is
    /// @param delays the reasons in structured form; truncated if there are many
    /// @param classicMembers the members, if this is a classic group
    record GroupDescription(
            GroupSummary summary,
            String reason,
            List<GroupDelay> delays,
            GroupMeta meta,
            List<MemberDescription> members,
            List<ClassicReply.MemberDescription> classicMembers,
            NavigableMap<TopicPartition, CommittedOffset> offsets) {}

    /// @param host the client's address; empty if it is not known
    record MemberDescription(
            MemberId member,
            MemberMetadata metadata,
            CurrentAssignment current,
            NavigableSet<TopicPartition> target,
            long silentMillis,
            String host) {}
}
