package io.weirlog.coordinator.group;

import java.util.List;
import java.util.Optional;

/// What requests to classic groups are answered with, beside what all groups answer.
public sealed interface ClassicReply {
    /// To Join: the group expects the client to join again with this id.
    record ConfirmId(MemberId member) implements ClassicReply {}

    /// To Join: a generation has begun.
    ///
    /// @param protocol which all members know
    /// @param leader who assigns
    /// @param members all of them for the leader, nobody for the others
    /// @param isAssigned for a leader that came back: everyone has an assignment already, it must not make one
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

    /// @param metadata of the member for the protocol that was chosen
    record JoinedMember(MemberId member, Optional<InstanceId> instance, OpaqueBytes metadata) {}

    /// To Sync.
    ///
    /// @param assignment as the leader made it; empty if it made none for the member
    record Synced(String protocolType, String protocol, OpaqueBytes assignment) implements ClassicReply {}

    /// To Leave: one for each, in the request's order; empty where it is done.
    record Left(List<Optional<GroupReply.Refused>> results) implements ClassicReply {
        public Left {
            results = List.copyOf(results);
        }
    }

    enum State {
        /// No members; some may have been given ids and not joined yet.
        EMPTY,
        /// Members join.
        PREPARING_REBALANCE,
        /// The leader assigns.
        COMPLETING_REBALANCE,
        STABLE,
        /// Nobody is in it or expected: nothing is left but what the log has.
        DEAD
    }

    /// @param protocolType empty text before anybody has joined
    /// @param protocol empty text before one was chosen
    record Summary(State state, String protocolType, String protocol) {}

    /// @param protocolMetadata for the protocol that was chosen
    record MemberDescription(
            MemberId member,
            ClassicMetadata metadata,
            OpaqueBytes protocolMetadata,
            OpaqueBytes assignment,
            long silentMillis) {}
}
