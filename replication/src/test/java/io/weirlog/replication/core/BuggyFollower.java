package io.weirlog.replication.core;

import io.weirlog.common.Offset;
import org.jspecify.annotations.Nullable;

/// A follower with one known bug put back. Its constructor is that of the real one, with the bug after it.
public final class BuggyFollower extends FollowerPartition {
    private final @Nullable Bug bug;
    private final LogOutline log;

    public BuggyFollower(
            FollowerPartition.Options options,
            LogOutline log,
            Offset known,
            StreamSession lastSession,
            long nowMillis,
            @Nullable Bug bug) {
        super(options, log, known, lastSession, nowMillis);
        this.bug = bug;
        this.log = log;
    }

    @Override
    Offset cutFor(LeaderMessage.Diverged diverged) {
        return switch (bug) {
            case TRUNCATE_TO_WATERMARK -> highWatermark();
            case null, default -> super.cutFor(diverged);
        };
    }

    @Override
    boolean mayAdopt() {
        return bug == Bug.EARLY_WATERMARK || super.mayAdopt();
    }

    @Override
    Offset watermarkAfterCut() {
        return bug == Bug.STALE_WATERMARK_AFTER_START_OVER ? highWatermark() : super.watermarkAfterCut();
    }

    @Override
    Offset safeEnd() {
        return bug == Bug.ACKNOWLEDGE_UNSYNCED ? log.end() : super.safeEnd();
    }
}
