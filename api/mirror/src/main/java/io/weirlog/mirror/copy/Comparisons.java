package io.weirlog.mirror.copy;

import io.weirlog.mirror.core.Lane;
import io.weirlog.mirror.core.LaneEvent;
import io.weirlog.mirror.site.Site;
import io.weirlog.storage.v1.MirroredPartition;

/// Compares copies with their sources. Its methods block, and bound how many run at a time. Thread-safe.
public final class Comparisons {
    public Comparisons(Site source, Site target) {}

    /// Compares the committed records from the last checked ones to the copy's end (Y1).
    ///
    /// @param checked may lie beyond the copy's end, if the target has lost records
    /// @return `Equal` or `Diverged`
    public LaneEvent records(Lane lane, MirroredPartition checked) {
        throw new UnsupportedOperationException();
    }

    /// Looks for keys before `end` whose tombstones the source has removed before they were copied.
    ///
    /// @return `KeysEqual` or `Diverged`
    public LaneEvent keys(Lane lane, long end) {
        throw new UnsupportedOperationException();
    }
}
