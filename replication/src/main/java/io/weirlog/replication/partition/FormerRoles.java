package io.weirlog.replication.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.replication.core.LeaderPartition;
import io.weirlog.replication.core.StreamSession;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the roles that a partition had have left for the next ones. For the owner thread.
final class FormerRoles {
    private StreamSession lastSession;
    /// Of the latest role that led. This broker may lead again in the same epoch, and answers may still come.
    private @Nullable LeaderPartition leader;

    /// @param lastSession that no attempt of this replica to follow has the number of
    FormerRoles(StreamSession lastSession) {
        this.lastSession = lastSession;
    }

    void followed(StreamSession session) {
        lastSession = session;
    }

    void led(LeaderPartition machine) {
        leader = machine;
    }

    /// Of all attempts to follow.
    StreamSession lastSession() {
        return lastSession;
    }

    Optional<LeaderPartition> leader(LeaderEpoch epoch) {
        return Optional.ofNullable(leader).filter(former -> former.epoch().equals(epoch));
    }

    void forgetLeader() {
        leader = null;
    }
}
