package io.weirlog.simulation;

import io.weirlog.replication.core.Bug;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Which known bug the classes have that this thread runs: patched classes ask for it. So all searches share one
/// set of patched classes, which the virtual machine has to load and compile only once.
public final class BugInForce {
    /// A real node has one bug in all its threads ([ChaosBugs]).
    private static final @Nullable Bug OF_PROCESS = Optional.ofNullable(System.getProperty("weirlog.bug"))
            .map(Bug::valueOf)
            .orElse(null);

    private static final ThreadLocal<@Nullable Bug> BUG = new ThreadLocal<>();

    private BugInForce() {}

    static void set(@Nullable Bug bug) {
        BUG.set(bug);
    }

    public static @Nullable Bug bug() {
        return OF_PROCESS == null ? BUG.get() : OF_PROCESS;
    }

    public static boolean is(Bug bug) {
        return bug() == bug;
    }
}
