package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import java.util.List;
import java.util.Optional;

/// The brokers and events of a partition on a [PlainLog] that has a leader and one follower.
final class OneFollower {
    static final BrokerId SELF = new BrokerId(1);
    static final BrokerId FOLLOWER = new BrokerId(2);
    static final List<BrokerId> BOTH = List.of(SELF, FOLLOWER);
    static final StreamSession SESSION = new StreamSession(1);

    private OneFollower() {}

    /// @param life the follower's broker epoch
    static LeaderEvent opened(long life, Offset end) {
        var open = new FollowerMessage.Open(
                SESSION, PlainLog.EPOCH, new BrokerEpoch(life), Optional.of(PlainLog.EPOCH), end, Offset.ZERO);
        return new LeaderEvent.FollowerOpened(FOLLOWER, open);
    }

    static LeaderEvent acked(long end) {
        return new LeaderEvent.FollowerAcked(FOLLOWER, new FollowerMessage.Ack(SESSION, new Offset(end)));
    }
}
