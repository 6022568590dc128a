package io.weirlog.replication.core;

import io.weirlog.common.LeaderEpoch;
import java.util.Optional;

/// An input to the state machine of a follower.
public sealed interface FollowerEvent {
    /// There is a stream to the leader's broker.
    record Connected() implements FollowerEvent {}

    record Disconnected() implements FollowerEvent {}

    record Received(LeaderMessage message) implements FollowerEvent {}

    /// The replica's metadata, delivered when the role begins and after each change within the leader epoch.
    ///
    /// @param complete whether this replica is in sync or eligible
    /// @param compacted whether the topic is compacted
    /// @param losslessSince the leader has all committed records of this and later epochs; empty if that is unknown
    /// @param lossAllowed whether the topic allows unclean elections, and this replica is not in sync
    /// @param awaitsComparison whether this replica is eligible and its broker is out of service, so that the
    ///     controller may still prefer its log to the leader's
    record Assigned(
            boolean complete,
            boolean compacted,
            Optional<LeaderEpoch> losslessSince,
            boolean lossAllowed,
            boolean awaitsComparison)
            implements FollowerEvent {}

    /// The disk has no room for batches. Until its role ends, the follower only asks for the leader's log start.
    record OutOfRoom() implements FollowerEvent {}

    /// The log was truncated or restarted, as requested.
    record LogCut() implements FollowerEvent {}

    /// Batches were appended, as asked.
    record Appended() implements FollowerEvent {}

    /// The log did not take the batches: they do not continue it, or are damaged. Nothing was appended.
    record BatchesRejected() implements FollowerEvent {}

    record Synced() implements FollowerEvent {}

    /// @param nowMillis monotonic; only differences mean anything
    record Tick(long nowMillis) implements FollowerEvent {}
}
