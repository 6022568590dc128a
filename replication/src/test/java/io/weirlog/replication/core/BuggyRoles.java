package io.weirlog.replication.core;

import io.weirlog.common.Offset;

/// Roles with one known bug put back.
public final class BuggyRoles extends Roles {
    private final Bug bug;

    public BuggyRoles(Bug bug) {
        this.bug = bug;
    }

    @Override
    public LeaderPartition leader(
            LeaderPartition.Options options,
            PartitionMetadata metadata,
            LogOutline log,
            Offset knownHighWatermark,
            long nowMillis) {
        return new BuggyLeader(options, metadata, log, knownHighWatermark, nowMillis, bug);
    }

    @Override
    public FollowerPartition follower(
            FollowerPartition.Options options,
            LogOutline log,
            Offset knownHighWatermark,
            StreamSession lastSession,
            long nowMillis) {
        return new BuggyFollower(options, log, knownHighWatermark, lastSession, nowMillis, bug);
    }
}
