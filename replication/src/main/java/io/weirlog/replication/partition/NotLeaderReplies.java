package io.weirlog.replication.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;

/// A broker's replies to followers of a partition that it does not lead.
final class NotLeaderReplies {
    private NotLeaderReplies() {}

    static LeaderMessage unknownSession(FollowerMessage.Ack ack) {
        return new LeaderMessage.Refused(
                ack.session(), LeaderMessage.Reason.OUT_OF_RANGE, "this broker does not know the session");
    }

    static LeaderMessage notLeading(FollowerMessage.Open open, LeaderEpoch known) {
        var reason = open.leaderEpoch().isAfter(known)
                ? LeaderMessage.Reason.UNKNOWN_LEADER_EPOCH
                : LeaderMessage.Reason.NOT_LEADER;
        return new LeaderMessage.Refused(
                open.session(), reason, "this broker does not lead the partition; it knows epoch " + known);
    }
}
