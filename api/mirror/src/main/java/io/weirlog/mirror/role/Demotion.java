package io.weirlog.mirror.role;

import io.weirlog.mirror.site.Site;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// The steps of `weirlog mirror demote`. Its methods block, and may be repeated after a kill.
public final class Demotion {
    public Demotion(Site site, Duration timeout) {}

    /// Changes nothing.
    ///
    /// @return sentences that say what [#run] would do; empty if nothing is left to do
    /// @throws RoleChangeFailed if the demotion is refused
    public List<String> plan() throws RoleChangeFailed {
        throw new UnsupportedOperationException();
    }

    /// @param notes gets a sentence for each wait and each warning
    public void run(Consumer<String> notes) throws RoleChangeFailed {
        throw new UnsupportedOperationException();
    }
}
