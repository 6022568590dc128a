package io.weirlog.metadata.ratis;

import org.apache.ratis.util.ExitUtils;

/// Disables Ratis' process-wide side effects, once per process: exiting the JVM and handling uncaught exceptions.
final class RatisEnvironment {
    static {
        // Loading ExitUtils makes it the process's handler of uncaught exceptions, and that one ends the process.
        var handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    private RatisEnvironment() {}

    static void prepare() {
        // The static initializer does the work.
    }
}
