package io.weirlog.mirror.readers;

import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.MirrorState;
import io.weirlog.mirror.state.StateLog;
import io.weirlog.storage.v1.MirrorDelays;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/// Keeps the source's delayed jobs in the target's state, and puts them at a promotion. Its methods block.
public final class DelayedJobs {
    private DelayedJobs() {}

    /// Stores the new delayed jobs of the selected topics, or fails. It keeps its progress even then.
    ///
    /// @return how far the movers had come, for [#settle]
    public static MirrorDelays copyNew(Site source, StateLog log, Predicate<String> selected) {
        throw new UnsupportedOperationException();
    }

    /// Removes the jobs that had left their steps. The copy must have reached ends that were read after `scanned`.
    public static void settle(StateLog log, MirrorDelays scanned) {
        throw new UnsupportedOperationException();
    }

    /// Returns about how many jobs are stored.
    public static long count(MirrorState state) {
        throw new UnsupportedOperationException();
    }

    /// Puts the stored jobs into the open topics, and removes them from the state. It may be repeated after a kill.
    ///
    /// @return sentences about jobs that could not be put
    public static List<String> putAll(Site site, StateLog log, Collection<TopicView> topics) {
        throw new UnsupportedOperationException();
    }
}
