package io.weirlog.replication.core;

import io.weirlog.common.Offset;

/// Makes the roles of replicas. Tests that put a known bug back override what they break.
public class Roles {
    public LeaderPartition leader(
            LeaderPartition.Options options,
            PartitionMetadata metadata,
            LogOutline log,
            Offset knownHighWatermark,
            long nowMillis) {
        return new LeaderPartition(options, metadata, log, knownHighWatermark, nowMillis);
    }

    public FollowerPartition follower(
            FollowerPartition.Options options,
            LogOutline log,
            Offset knownHighWatermark,
            StreamSession lastSession,
            long nowMillis) {
        return new FollowerPartition(options, log, knownHighWatermark, lastSession, nowMillis);
    }
}
