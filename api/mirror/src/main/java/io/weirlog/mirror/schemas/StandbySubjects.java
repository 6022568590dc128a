package io.weirlog.mirror.schemas;

import io.weirlog.mirror.site.Site;
import io.weirlog.mirror.state.StateLog;

/// Closes and opens the registry of a cluster that changes its role. Its methods block, and may be repeated.
public final class StandbySubjects {
    public StandbySubjects(Site site, StateLog log) {}

    /// Records the modes, and then lets all subjects take only imports.
    public void close() {}

    /// Gives the subjects the source's modes, or else their former ones.
    ///
    /// @param skipsIds whether the source may have given out ids that this cluster has not seen
    public void open(boolean skipsIds) {}
}
