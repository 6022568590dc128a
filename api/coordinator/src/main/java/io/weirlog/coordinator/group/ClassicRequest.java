package io.weirlog.coordinator.group;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What can be asked of a classic group: one whose members choose a leader that assigns, as Kafka's clients do with
/// JoinGroup and SyncGroup. Refusals are [GroupReply.Refused]; each request says what else it is answered with.
public sealed interface ClassicRequest {
    GroupId group();

    /// A member in one generation of its group.
    ///
    /// @param instance of a static member: lets it be told that another process has taken its place
    record Ref(MemberId member, int generation, Optional<InstanceId> instance) {}

    /// Where the id of a member that joins comes from.
    enum IdSource {
        /// The client named it.
        CLIENT,
        /// The client named none, and takes the one that was drawn for it.
        DRAWN,
        /// The same, and the client can be asked to join again with it, so that a lost answer leaves no member behind
        /// that nobody is (KIP-394). Static members are not asked.
        DRAWN_TO_CONFIRM
    }

    /// Joins, or is there for the next generation. [ClassicReply.Joined], once that begins, or
    /// [ClassicReply.ConfirmId].
    ///
    /// @param member an id that is drawn is like no other, whatever ids and names clients choose
    /// @param reason for people; may be empty
    /// @param maySkipAssignment whether the client understands [ClassicReply.Joined#isAssigned] (KIP-814)
    record Join(
            GroupId group,
            MemberId member,
            IdSource idSource,
            ClassicMetadata metadata,
            String reason,
            boolean maySkipAssignment)
            implements ClassicRequest {}

    /// Asks for the member's assignment. [ClassicReply.Synced], once the leader has sent all of them.
    ///
    /// @param protocolType given, it must be the group's
    /// @param protocol given, it must be the one that the group has chosen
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

    /// Says that a member is there. [GroupReply.Done].
    record Heartbeat(GroupId group, Ref member) implements ClassicRequest {}

    /// Removes members. [ClassicReply.Left].
    record Leave(GroupId group, List<Leaver> leavers) implements ClassicRequest {
        public Leave {
            leavers = List.copyOf(leavers);
        }
    }

    /// @param member empty: whoever has the instance id, which is how tools remove static members
    /// @param reason for people; may be empty
    record Leaver(Optional<MemberId> member, Optional<InstanceId> instance, String reason) {}

    /// Commits offsets by Kafka's rules: the member need not own the partitions. [GroupReply.PartitionResults].
    ///
    /// @param by empty: by nobody. Only groups without members take that, unless it is in a transaction: older
    ///     clients do not say there who they are. A group without members takes a negative generation for nobody
    /// @param transaction given, the offsets are committed together with it
    record Commit(
            GroupId group,
            Optional<Ref> by,
            List<GroupRequest.OffsetCommit> offsets,
            Optional<GroupRequest.Transaction> transaction)
            implements ClassicRequest {
        public Commit {
            offsets = List.copyOf(offsets);
        }

        public Commit(GroupId group, Optional<Ref> by, List<GroupRequest.OffsetCommit> offsets) {
            this(group, by, offsets, Optional.empty());
        }
    }
}
