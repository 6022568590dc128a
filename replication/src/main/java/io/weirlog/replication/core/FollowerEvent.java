package io.weirlog.replication.core;

import io.weirlog.common.LeaderEpoch;
import java.util.Optional;

/// What happens to a partition that this broker follows.
public sealed interface FollowerEvent {
    /// There is a stream to the leader's broker.
    record Connected() implements FollowerEvent {}

    record Disconnected() implements FollowerEvent {}

    record Received(LeaderMessage message) implements FollowerEvent {}

    /// What the metadata say in this leader epoch, at the beginning and after each change.
    ///
    /// @param complete whether this replica is in sync or eligible
    /// @param compacted whether the topic is
    /// @param losslessSince the leader has all committed records of this and later epochs; empty if that is unknown
    /// @param lossAllowed whether the topic allows unclean elections, and this replica is not in sync
    record Assigned(boolean complete, boolean compacted, Optional<LeaderEpoch> losslessSince, boolean lossAllowed)
            implements FollowerEvent {}

    /// The disk has no room for batches, as long as this follower lasts. It only asks where the leader's log starts.
    record OutOfRoom() implements FollowerEvent {}

    /// The log was cut or started over, as asked.
    record LogCut() implements FollowerEvent {}

    /// Batches were appended, as asked.
    record Appended() implements FollowerEvent {}

    /// The log did not take the batches: they do not continue it, or are damaged. Nothing was appended.
    record BatchesRejected() implements FollowerEvent {}

    /// The log was synced.
    record Synced() implements FollowerEvent {}

    /// @param nowMillis monotonic; only differences mean anything
    record Tick(long nowMillis) implements FollowerEvent {}
}
