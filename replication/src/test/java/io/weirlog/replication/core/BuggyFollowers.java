package io.weirlog.replication.core;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a leader knows of its followers, with one known bug put back.
final class BuggyFollowers extends Followers {
    private final @Nullable Bug bug;
    private final LogOutline log;
    private final Offset epochStart;

    BuggyFollowers(@Nullable Bug bug, BrokerId self, InSyncSet inSync, LogOutline log, long nowMillis) {
        super(self, inSync, log, nowMillis);
        this.bug = bug;
        this.log = log;
        this.epochStart = log.end();
    }

    @Override
    Optional<Offset> acknowledgedEnd(BrokerId replica) {
        var end = super.acknowledgedEnd(replica);
        return bug == Bug.ACKNOWLEDGED_IN_FORMER_EPOCH && end.isEmpty() ? Optional.of(epochStart) : end;
    }

    @Override
    DivergenceCheck compare(FollowerMessage.Open open) {
        if (bug == Bug.IGNORE_MISSING_EPOCH
                && super.compare(open) instanceof DivergenceCheck.Diverged(var epoch, var end)
                && !open.logEnd().isAfter(end)) {
            return new DivergenceCheck.Prefix();
        }
        if (bug == Bug.NO_DIVERGENCE_CHECK
                && !open.logEnd().isAfter(log.end())
                && !open.logEnd().isBefore(log.start())) {
            return new DivergenceCheck.Prefix();
        }
        return super.compare(open);
    }

    @Override
    void reopened(ReplicaProgress progress, FollowerMessage.Open open, boolean accepted) {
        var before = progress.acknowledgedEnd();
        super.reopened(progress, open, accepted);
        if (bug == Bug.KEEP_ACKNOWLEDGEMENTS) {
            before.ifPresent(end -> progress.acknowledged(end, log.end(), 0));
        }
    }
}
