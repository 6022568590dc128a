package io.weirlog.replication.core;

/// The details that a leader may add when it makes a follower cut its log. They become the follower's [CutEvidence].
public enum CutDetails {
    /// Coordinators write while too few replicas are in sync, so an internal topic is overwritten after most outages.
    COMMON_PART,
    ALL;

    /// Returns the message without the details that may not be sent.
    public LeaderMessage limit(LeaderMessage message) {
        if (this != ALL && message instanceof LeaderMessage.Diverged(var session, var epoch, var end, var _)) {
            return new LeaderMessage.Diverged(session, epoch, end, false);
        }
        if (this != ALL && message instanceof LeaderMessage.StartOver(var session, var start, var common, var _)) {
            return new LeaderMessage.StartOver(session, start, common, false);
        }
        return message;
    }
}
