package io.weirlog.metadata.ratis;

import org.apache.ratis.util.ExitUtils;

/// Disables Ratis' process-wide side effects, once per process: exiting the JVM and handling uncaught exceptions.
final class RatisEnvironment {
    static {
        // Save the uncaught exception handler, because loading ExitUtils installs one that exits the process.
        var handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    private RatisEnvironment() {}

    static void prepare() {
        // The static initializer does the work.
    }
}
