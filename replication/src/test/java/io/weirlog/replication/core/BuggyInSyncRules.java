package io.weirlog.replication.core;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rules of who is to be in sync, with one known bug put back.
final class BuggyInSyncRules extends InSyncRules {
    private final @Nullable Bug bug;
    private final Followers followers;

    BuggyInSyncRules(@Nullable Bug bug, InSyncSet inSync, Followers followers, Offset epochStart, long lagMillisMax) {
        super(inSync, followers, epochStart, lagMillisMax);
        this.bug = bug;
        this.followers = followers;
    }

    @Override
    boolean mayJoin(BrokerId replica, ReplicaProgress progress, Offset highWatermark) {
        var end = progress.acknowledgedEnd();
        return switch (bug) {
            case JOIN_AT_STALE_WATERMARK ->
                isEligible(replica, progress) && end.isPresent() && !end.get().isBefore(highWatermark);
            case JOIN_WITHOUT_CATCHING_UP -> isEligible(replica, progress) && end.isPresent();
            case UNCHECKED_BROKER_EPOCH -> isInService(replica) && hasCaughtUp(progress, highWatermark);
            case null, default -> super.mayJoin(replica, progress, highWatermark);
        };
    }

    @Override
    Optional<BrokerEpoch> joiningEpoch(BrokerId replica, ReplicaProgress progress) {
        return bug == Bug.UNCHECKED_BROKER_EPOCH
                ? followers.registeredEpoch(replica)
                : super.joiningEpoch(replica, progress);
    }
}
