package io.weirlog.scheduler;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// Repeats tasks even after they fail. An executor alone silently cancels a periodic task that throws.
///
/// Tasks run on the caller's timer or event loop. Their names become labels of a metric, so they must be constants.
public final class Scheduler {
    private Scheduler() {}

    /// Runs the task with a pause before each run, until the result is cancelled or the timer shuts down.
    public static ScheduledFuture<?> every(Duration pause, ScheduledExecutorService timer, String name, Runnable task) {
        return repeat(pause, pause, timer, name, task);
    }

    /// Works like [#every], without the first pause.
    public static ScheduledFuture<?> nowAndEvery(
            Duration pause, ScheduledExecutorService timer, String name, Runnable task) {
        return repeat(Duration.ZERO, pause, timer, name, task);
    }

    /// Guards one run of a task that schedules its own next run.
    ///
    /// @param reschedule schedules the next run after a failure
    public static Runnable step(String name, Runnable task, Runnable reschedule) {
        TaskFailures.register(name);
        return () -> {
            if (!succeeds(name, task)) {
                succeeds(name, reschedule);
            }
        };
    }

    private static ScheduledFuture<?> repeat(
            Duration first, Duration pause, ScheduledExecutorService timer, String name, Runnable task) {
        TaskFailures.register(name);
        Runnable run = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                // A shutdown interrupts the last run and closes its resources.
                if (!timer.isShutdown()) {
                    throw e;
                }
            }
        };
        // The conversion saturates, so a huge configured interval cannot overflow.
        var unit = TimeUnit.NANOSECONDS;
        return timer.scheduleWithFixedDelay(() -> succeeds(name, run), unit.convert(first), unit.convert(pause), unit);
    }

    private static boolean succeeds(String name, Runnable task) {
        try {
            task.run();
            return true;
        } catch (Throwable failure) {
            // An error would not stop the process either: the executor would hide it in a future.
            TaskFailures.report(name, failure);
            return false;
        }
    }
}
