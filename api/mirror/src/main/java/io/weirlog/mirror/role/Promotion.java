package io.weirlog.mirror.role;

import io.weirlog.mirror.site.Site;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// The steps of `weirlog mirror promote`. Its methods block, and may be repeated after a kill.
public final class Promotion {
    public Promotion(Site site, boolean isForced, Duration timeout) {}

    /// Changes nothing, and does not wait for a checkpoint.
    ///
    /// @return sentences that say what [#run] would do; empty if nothing is left to do
    /// @throws RoleChangeFailed if the promotion is refused
    public List<String> plan() throws RoleChangeFailed {
        throw new UnsupportedOperationException();
    }

    /// @param notes gets a sentence for each wait and each warning
    public void run(Consumer<String> notes) throws RoleChangeFailed {
        throw new UnsupportedOperationException();
    }
}
