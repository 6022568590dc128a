package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;

/// Lets other threads run steps on the thread that owns a log.
@FunctionalInterface
public interface OwnerThread {
    /// Runs a step on the owner's thread and waits for its end.
    ///
    /// @throws OwnerBusyException if the step was not run, and may be tried again later
    /// @throws IOException if the step throws it, or if the step was not run because the log no longer has an owner
    void run(Step step) throws IOException, InterruptedException;

    /// Returns the offset that all replicas now copying the log have reached. Owner thread only.
    default Offset copiedEnd() {
        return new Offset(Long.MAX_VALUE);
    }

    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }
}
