package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;

/// An action that the host of a leader must perform. Effects run in list order.
public sealed interface LeaderEffect {
    /// Bring the log to stable storage; answered by [LeaderEvent.Synced].
    record SyncLog() implements LeaderEffect {}

    /// The leader's own copy meets the topic's durability up to `end`: answer the appends with acks=leader.
    record AcknowledgeLocal(Offset end) implements LeaderEffect {}

    /// The high watermark rose: publish it, then acknowledge the appends below it.
    record AnnounceHighWatermark(Offset highWatermark) implements LeaderEffect {}

    /// Send a message to a follower, ahead of any batches that wait for credit.
    record Answer(BrokerId follower, LeaderMessage message) implements LeaderEffect {}

    /// Send the log starting at `from`, as the credit of the follower's stream allows.
    record StartSending(BrokerId follower, StreamSession session, Offset from) implements LeaderEffect {}

    record StopSending(BrokerId follower) implements LeaderEffect {}

    /// Offer the records up to `end` to all followers with an open session.
    record OfferMore(Offset end) implements LeaderEffect {}

    /// Ask the controller; answered by [LeaderEvent.IsrAltered], [LeaderEvent.IsrRefused] or [LeaderEvent.IsrUnknown].
    record ProposeIsr(IsrProposal proposal) implements LeaderEffect {}

    /// Ask the controller whether this broker leads in this epoch, by proposing the in-sync set as it is; answered
    /// by [LeaderEvent.ControllerAnswered].
    record AskController(long number, IsrProposal unchanged) implements LeaderEffect {}

    /// Confirm all proof requests up to `number`: no later leader had begun when they were made.
    record LeadershipProved(long number) implements LeaderEffect {}

    /// Confirm also those proof requests up to `number` that need the followers.
    record LogStartProved(long number) implements LeaderEffect {}
}
