package io.weirlog.coordinator.group;

import io.weirlog.coordinator.assignment.MemberId;
import java.util.List;
import java.util.Optional;

/// The replies that are specific to classic groups.
public sealed interface ClassicReply {
    /// Answers Join: the group expects the client to join again with this id.
    record ConfirmId(MemberId member) implements ClassicReply {}

    /// Answers Join: a generation has begun.
    ///
    /// @param protocol the chosen protocol, which all members support
    /// @param leader the member that computes the assignment
    /// @param members all members in the leader's reply; otherwise empty
    /// @param isAssigned true if a returning leader must skip the assignment, because all members already have one
    record Joined(
            MemberId member,
            int generation,
            String protocolType,
            String protocol,
            MemberId leader,
            List<JoinedMember> members,
            boolean isAssigned)
            implements ClassicReply {
        public Joined {
            members = List.copyOf(members);
        }
    }

    /// @param metadata the member's metadata for the chosen protocol
    record JoinedMember(MemberId member, Optional<InstanceId> instance, OpaqueBytes metadata) {}

    /// Answers Sync.
    ///
    /// @param assignment as the leader made it; empty if it made none for the member
    record Synced(String protocolType, String protocol, OpaqueBytes assignment) implements ClassicReply {}

    /// Answers Leave with one result per member, in request order. An empty result means success.
    record Left(List<Optional<GroupReply.Refused>> results) implements ClassicReply {
        public Left {
            results = List.copyOf(results);
        }
    }

    enum State {
        /// No members; some may have been given ids and not joined yet.
        EMPTY,
        /// The group waits for its members to join.
        PREPARING_REBALANCE,
        /// The group waits for its leader to send the assignments.
        COMPLETING_REBALANCE,
        STABLE,
        /// The group has no members and no pending member ids. Only its records in the log remain.
        DEAD
    }

    /// @param protocolType empty text before anybody has joined
    /// @param protocol empty text before one was chosen
    record Summary(State state, String protocolType, String protocol) {}

    /// @param protocolMetadata the member's metadata for the chosen protocol
    record MemberDescription(
            MemberId member,
            ClassicMetadata metadata,
            OpaqueBytes protocolMetadata,
            OpaqueBytes assignment,
            long silentMillis) {}
}
