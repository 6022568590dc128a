package io.weirlog.server;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the threads on which the parts of a node run their delayed tasks, and submits tasks that a stop may drop.
public final class Timers {
    private static final Logger LOG = LoggerFactory.getLogger(Timers.class);

    private Timers() {}

    /// Returns a timer with one daemon thread. Its owner shuts it down.
    public static ScheduledExecutorService named(String threadName) {
        return Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(threadName).factory());
    }

    /// Runs the task after a delay. Returns false if the timer has been shut down, because the node is stopping.
    public static boolean trySchedule(ScheduledExecutorService timer, long delayMillis, Runnable task) {
        try {
            var _ = timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("a delayed task was dropped because the node is stopping", e);
            return false;
        }
    }

    /// Returns false if the executor has been shut down, because the node is stopping.
    public static boolean tryExecute(Executor executor, Runnable task) {
        try {
            executor.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("a task was dropped because the node is stopping", e);
            return false;
        }
    }
}
