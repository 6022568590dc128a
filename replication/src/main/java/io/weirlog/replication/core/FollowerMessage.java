package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import java.util.Optional;

/// A message from a follower to the leader of one partition. The stream adds the topic id and the partition.
public sealed interface FollowerMessage {
    StreamSession session();

    /// Asks to follow from where the follower's log ends.
    ///
    /// @param leaderEpoch must equal the leader's current epoch (R6)
    /// @param brokerEpoch the follower's broker epoch; its acknowledgements count only for that registration
    ///     (KIP-903)
    /// @param lastEpoch the last leader epoch of the follower's log; empty if it knows none
    /// @param droppedDeletesEnd see [LogOutline#droppedDeletesEnd]; beyond the log's end while it is being copied
    record Open(
            StreamSession session,
            LeaderEpoch leaderEpoch,
            BrokerEpoch brokerEpoch,
            Optional<LeaderEpoch> lastEpoch,
            Offset logEnd,
            Offset droppedDeletesEnd)
            implements FollowerMessage {}

    /// The follower has stored the records before `end` with the topic's durability.
    record Ack(StreamSession session, Offset end) implements FollowerMessage {}

    /// The follower still follows in the epoch of its session: the answer to [LeaderMessage.Probe].
    record StillFollows(StreamSession session, long number) implements FollowerMessage {}

    /// Ends the follower's session for this partition.
    record Close(StreamSession session) implements FollowerMessage {}
}
