package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.replication.core.IsrProposal.Member;
import io.weirlog.replication.core.PartitionMetadata.Standing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Which replicas a leader wants in its in-sync set: those in it that keep up, and those that may join (R8).
class InSyncRules {
    /// One and a half ticks. Whatever happens between two ticks counts as of the earlier one, so a follower seems
    /// to lag by a whole tick, which is a little over 500 ms, whenever a tick finds a record on its way to it.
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

    /// The replica as a member of the set that this leader wants; empty if it is not to be one.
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

    /// R8. Whoever would have to leave at once does not join: while the watermark is frozen, one that hangs still
    /// has everything below it, and would come and go without end.
    boolean mayJoin(BrokerId replica, ReplicaProgress progress, Offset highWatermark) {
        return isEligible(replica, progress) && hasCaughtUp(progress, highWatermark) && keepsUp(progress);
    }

    private boolean keepsUp(ReplicaProgress progress) {
        return followers.lagMillis(progress) <= lagMillisMax;
    }

    /// The life that acknowledges must be the one that is registered, and in service (KIP-903).
    boolean isEligible(BrokerId replica, ReplicaProgress progress) {
        return progress.followingSession().isPresent()
                && isInService(replica)
                && followers.isRegisteredLife(replica, progress);
    }

    boolean isInService(BrokerId replica) {
        return inSync.metadata().standing(replica).filter(Standing::mayJoin).isPresent();
    }

    /// The watermark alone would not do: a new leader's may be older than what was acknowledged before it
    /// (KAFKA-7128).
    boolean hasCaughtUp(ReplicaProgress progress, Offset highWatermark) {
        return progress.acknowledgedEnd()
                .filter(end -> !end.isBefore(highWatermark) && !end.isBefore(epochStart))
                .isPresent();
    }

    Optional<BrokerEpoch> joiningEpoch(BrokerId replica, ReplicaProgress progress) {
        return progress.brokerEpoch();
    }
}
