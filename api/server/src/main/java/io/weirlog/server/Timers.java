package io.weirlog.server;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/// Creates the threads on which the parts of a node run their delayed tasks.
public final class Timers {
    private Timers() {}

    /// Returns a timer with one daemon thread. Its owner shuts it down.
    public static ScheduledExecutorService named(String threadName) {
        return Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(threadName).factory());
    }
}
