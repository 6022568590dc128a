package io.weirlog.coordinator.group;

import io.weirlog.coordinator.assignment.MemberId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A request to a classic group, whose leader computes the assignment through JoinGroup and SyncGroup. Any request may
/// get [GroupReply.Refused]. Each request's comment names its other replies.
public sealed interface ClassicRequest {
    GroupId group();

    /// A member in one generation of its group.
    ///
    /// @param instance the instance id of a static member, used to detect that another process has replaced it
    record Ref(MemberId member, int generation, Optional<InstanceId> instance) {}

    /// The origin of a joining member's id.
    enum IdSource {
        /// The client supplied the id.
        CLIENT,
        /// The client sent no id and accepts a generated one.
        DRAWN,
        /// As `DRAWN`, but the client can be asked to rejoin with the id, so that a lost response leaves no orphaned
        /// member (KIP-394). Static members are not asked.
        DRAWN_TO_CONFIRM
    }

    /// Joins or rejoins the group. The reply is [ClassicReply.Joined] once the next generation begins, or
    /// [ClassicReply.ConfirmId].
    ///
    /// @param member a generated id is unique, whatever ids and names clients choose
    /// @param reason human-readable; may be empty
    /// @param maySkipAssignment whether the client understands [ClassicReply.Joined#isAssigned] (KIP-814)
    record Join(
            GroupId group,
            MemberId member,
            IdSource idSource,
            ClassicMetadata metadata,
            String reason,
            boolean maySkipAssignment)
            implements ClassicRequest {}

    /// Asks for the member's assignment. The reply is [ClassicReply.Synced], once the leader has sent all assignments.
    ///
    /// @param protocolType if present, it must be the group's
    /// @param protocol if present, it must be the one that the group has chosen
    /// @param assignments from the leader; empty from all others
    record Sync(
            GroupId group,
            Ref member,
            Optional<String> protocolType,
            Optional<String> protocol,
            Map<MemberId, OpaqueBytes> assignments)
            implements ClassicRequest {
        public Sync {
            assignments = Map.copyOf(assignments);
        }
    }

    /// Renews a member's session. The reply is [GroupReply.Done].
    record Heartbeat(GroupId group, Ref member) implements ClassicRequest {}

    /// Removes members. The reply is [ClassicReply.Left].
    record Leave(GroupId group, List<Leaver> leavers) implements ClassicRequest {
        public Leave {
            leavers = List.copyOf(leavers);
        }
    }

    /// @param member if empty, the instance id selects the member; tools remove static members this way
    /// @param reason human-readable; may be empty
    record Leaver(Optional<MemberId> member, Optional<InstanceId> instance, String reason) {}

    /// Commits offsets; as in Kafka, the member need not own the partitions. Replies [GroupReply.PartitionResults].
    ///
    /// @param by the committing member. It may be empty only if the group has no members or the commit is
    ///     transactional, since older clients omit it there. A group without members treats a negative generation
    ///     as empty
    /// @param transaction if present, the offsets are committed together with it
    record Commit(
            GroupId group,
            Optional<Ref> by,
            List<GroupRequest.OffsetCommit> offsets,
            Optional<GroupRequest.Transaction> transaction)
            implements ClassicRequest {
        public Commit {
            offsets = List.copyOf(offsets);
        }
    }
}
