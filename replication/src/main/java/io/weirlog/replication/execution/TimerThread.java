package io.weirlog.replication.execution;

import io.weirlog.scheduler.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One thread for periodic tasks, such as retention, and for delayed tasks, such as deleting the files of old segments.
final class TimerThread implements Execution.Timer {
    private static final Logger LOG = LoggerFactory.getLogger(TimerThread.class);

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("weirlog-janitor").factory());

    @Override
    public void every(long millis, String name, Runnable task) {
        var _ = Scheduler.every(Duration.ofMillis(millis), thread, name, task);
    }

    @Override
    public void schedule(Runnable task, long delayMillis) {
        try {
            var _ = thread.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("a delayed task was dropped during shutdown", e);
        }
    }

    @Override
    public void stop() {
        thread.shutdownNow();
    }
}
