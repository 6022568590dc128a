package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;

/// An input to the state machine of a leader.
public sealed interface LeaderEvent {
    /// Batches were written to the log.
    record Appended() implements LeaderEvent {}

    record Synced() implements LeaderEvent {}

    /// The log start offset has advanced.
    record LogStartMoved() implements LeaderEvent {}

    record FollowerOpened(BrokerId follower, FollowerMessage.Open open) implements LeaderEvent {}

    record FollowerAcked(BrokerId follower, FollowerMessage.Ack ack) implements LeaderEvent {}

    record FollowerClosed(BrokerId follower, FollowerMessage.Close close) implements LeaderEvent {}

    /// The stream to the follower's broker is gone.
    record FollowerGone(BrokerId follower) implements LeaderEvent {}

    /// @param nowMillis monotonic; only differences mean anything
    record Tick(long nowMillis) implements LeaderEvent {}

    /// The metadata have changed within this leader epoch.
    record MetadataChanged(PartitionMetadata metadata) implements LeaderEvent {}

    /// The outcome of a proposal to change the in-sync set.
    sealed interface ProposalAnswered extends LeaderEvent {}

    /// The controller has granted a proposal.
    record IsrAltered(long number, long partitionEpoch) implements ProposalAnswered {}

    /// The controller has turned a proposal down.
    ///
    /// @param overtaken whether the partition has changed since, so that the metadata are about to say how
    record IsrRefused(long number, boolean overtaken) implements ProposalAnswered {}

    /// It is unknown whether the proposal reached the controller.
    record IsrUnknown(long number) implements ProposalAnswered {}

    /// A request needs proof that this broker still leads; answered by [LeaderEffect.LeadershipProved].
    ///
    /// @param number positive, and higher than that of any earlier request
    /// @param needsFollowers whether every in-sync follower must answer, so that it has the log start. Then the
    ///     answer is [LeaderEffect.LogStartProved]
    record ProofWanted(long number, boolean needsFollowers) implements LeaderEvent {}

    record FollowerStillFollows(BrokerId follower, FollowerMessage.StillFollows answer) implements LeaderEvent {}

    /// @param leads whether the controller has this broker as the leader in this epoch
    record ControllerAnswered(long number, boolean leads) implements LeaderEvent {}
}
