package io.weirlog.replication.partition;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.replication.core.LeaderPartition;
import io.weirlog.replication.core.StreamSession;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The state that a partition's ended roles pass on to later ones. Only the owner thread may call it.
final class FormerRoles {
    private StreamSession lastSession;
    /// The state machine of the latest leader role. This broker may lead again in the same epoch, and answers to its
    /// proposals may still arrive.
    private @Nullable LeaderPartition leader;

    /// @param lastSession new sessions of this replica are numbered after this one
    FormerRoles(StreamSession lastSession) {
        this.lastSession = lastSession;
    }

    void followed(StreamSession session) {
        lastSession = session;
    }

    void led(LeaderPartition machine) {
        leader = machine;
    }

    /// Returns the newest session of all former follower roles.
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
