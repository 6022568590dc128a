package io.weirlog.log;

import io.weirlog.common.Offset;
import java.io.IOException;

/// The way to the thread that owns a log, for others that have something to be done by it.
@FunctionalInterface
public interface OwnerThread {
    /// Runs a step on the owner's thread and waits for its end.
    ///
    /// @throws OwnerBusyException if the step was not run, and may be tried again later
    /// @throws IOException what the step has thrown; also if the log is not owned any more, and the step
    ///     was not run
    void run(Step step) throws IOException, InterruptedException;

    /// Whoever is copying the log at the moment has everything before this offset. For the owner's thread.
    default Offset copiedEnd() {
        return new Offset(Long.MAX_VALUE);
    }

    /// What the owner does.
    @FunctionalInterface
    interface Step {
        void run() throws IOException;
    }
}
