package io.weirlog.mirror.readers;

import io.weirlog.mirror.site.Extent;
import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.site.TopicView;
import io.weirlog.mirror.state.StateLog;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/// Stops and starts the queues and groups of a cluster that changes its role. Its methods block, and may be repeated.
public final class StandbyReaders {
    public StandbyReaders(Site site, StateLog log) {}

    /// Pauses the queues that run, and first records which those are.
    public void pause() {
        throw new UnsupportedOperationException();
    }

    /// Gives the queues their stored settings and positions, and moves the groups' offsets into the topics' extents.
    ///
    /// @param topics those that the promotion will open. They are still closed
    /// @return sentences about what could not be set up
    public List<String> setUp(Collection<TopicView> topics, Map<String, Extent> extents) {
        throw new UnsupportedOperationException();
    }

    /// Resumes the queues that [#pause] has paused, unless the source had them paused. The topics are open.
    public void resume() {
        throw new UnsupportedOperationException();
    }

    /// Returns, for each stored queue, how many offsets lie between its oldest unfinished jobs and the topics' ends.
    public SortedMap<String, Long> jobs(Collection<TopicView> topics, Map<String, Extent> extents) {
        throw new UnsupportedOperationException();
    }
}
