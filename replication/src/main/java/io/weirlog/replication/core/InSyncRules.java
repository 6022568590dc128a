package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.replication.core.IsrProposal.Member;
import io.weirlog.replication.core.PartitionMetadata.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Chooses the in-sync set that a leader wants: the members that keep up, and the replicas that may join (R8).
class InSyncRules {
    /// The lowest lag limit: one and a half ticks. Events between two ticks get the time of the earlier one. So
    /// whenever a record is in flight at a tick, its follower seems to lag by a whole tick, a little over 500 ms.
    private static final long LAG_MILLIS_MAX_LEAST = 750;

    private final InSyncSet inSync;
    private final Followers followers;
    private final Offset epochStart;
    private final long lagMillisMax;

    /// @param epochStart where the records of the leader's epoch begin
    /// @param lagMillisMax see [LeaderPartition.Options]
    InSyncRules(InSyncSet inSync, Followers followers, Offset epochStart, long lagMillisMax) {
        this.inSync = inSync;
        this.followers = followers;
        this.epochStart = epochStart;
        this.lagMillisMax = Math.max(lagMillisMax, LAG_MILLIS_MAX_LEAST);
    }

    List<Member> wanted(Offset highWatermark) {
        var wanted = new ArrayList<Member>();
        for (var replica : inSync.metadata().replicas()) {
            member(replica, highWatermark).ifPresent(wanted::add);
        }
        return wanted;
    }

    /// Returns the replica as a member of the wanted set; empty if it should not be in sync.
    private Optional<Member> member(BrokerId replica, Offset highWatermark) {
        var progress = followers.find(replica);
        if (inSync.metadata().inSync().contains(replica)) {
            boolean stays = progress.isEmpty() || keepsUp(progress.get());
            return stays
                    ? followers.registeredEpoch(replica).map(epoch -> new Member(replica, epoch))
                    : Optional.empty();
        }
        return progress.filter(joining -> mayJoin(replica, joining, highWatermark))
                .flatMap(joining -> joiningEpoch(replica, joining))
                .map(epoch -> new Member(replica, epoch));
    }

    /// Returns whether the replica may join (R8). It must also be within the lag limit: while the watermark stands
    /// still, a hung follower has every record below it, and would otherwise join and leave endlessly.
    boolean mayJoin(BrokerId replica, ReplicaProgress progress, Offset highWatermark) {
        return isEligible(replica, progress) && hasCaughtUp(progress, highWatermark) && keepsUp(progress);
    }

    private boolean keepsUp(ReplicaProgress progress) {
        return followers.lagMillis(progress) <= lagMillisMax;
    }

    /// Requires an open session under the registered broker epoch, and a broker that is in service (KIP-903).
    boolean isEligible(BrokerId replica, ReplicaProgress progress) {
        return progress.followingSession().isPresent()
                && isInService(replica)
                && followers.isRegisteredLife(replica, progress);
    }

    boolean isInService(BrokerId replica) {
        return inSync.metadata().standing(replica).filter(Standing::mayJoin).isPresent();
    }

    /// Requires the start of the epoch as well as the watermark, because a new leader's watermark may be below records
    /// that the previous leader acknowledged (KAFKA-7128).
    boolean hasCaughtUp(ReplicaProgress progress, Offset highWatermark) {
        return progress.acknowledgedEnd()
                .filter(end -> !end.isBefore(highWatermark) && !end.isBefore(epochStart))
                .isPresent();
    }

    Optional<BrokerEpoch> joiningEpoch(BrokerId replica, ReplicaProgress progress) {
        return progress.brokerEpoch();
    }
}
