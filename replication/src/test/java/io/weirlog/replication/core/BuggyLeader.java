package io.weirlog.replication.core;

import io.weirlog.common.Offset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A leader with one known bug put back. Its constructor is that of the real one, with the bug after it.
public final class BuggyLeader extends LeaderPartition {
    private final @Nullable Bug bug;
    private final LogOutline log;

    public BuggyLeader(
            LeaderPartition.Options options,
            PartitionMetadata metadata,
            LogOutline log,
            Offset knownHighWatermark,
            long nowMillis,
            @Nullable Bug bug) {
        var inSync = new BuggyInSyncSet(bug, metadata);
        var followers = new BuggyFollowers(bug, options.self(), inSync, log, nowMillis);
        var rules = new BuggyInSyncRules(bug, inSync, followers, log.end(), options.lagMillisMax());
        var known = bug == Bug.WATERMARK_AT_LOG_END ? log.end() : knownHighWatermark;
        super(options, log, known, new Replicas(inSync, followers, rules));
        this.bug = bug;
        this.log = log;
    }

    @Override
    public List<LeaderEffect> step(LeaderEvent event) {
        if (bug == Bug.EARLY_WATERMARK && event instanceof LeaderEvent.FollowerOpened(var follower, var open)) {
            var progress = new LeaderMessage.Progress(highWatermark(), log.start());
            var effects = new ArrayList<LeaderEffect>();
            effects.add(new LeaderEffect.Answer(follower, new LeaderMessage.Moved(open.session(), progress)));
            effects.addAll(super.step(event));
            return effects;
        }
        return super.step(event);
    }
}
