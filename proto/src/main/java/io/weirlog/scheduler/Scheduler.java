package io.weirlog.scheduler;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Repeats tasks even after they fail. An executor alone silently cancels a periodic task that throws.
///
/// Tasks run on the caller's timer or event loop. Their names become labels of a metric, so they must be constants.
public final class Scheduler {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /// Tasks with longer pauses wake their threads too rarely to gain from the tick.
    private static final long ALIGNED_NANOS_MAX = 10 * TICK_NANOS;

    private Scheduler() {}

    /// Runs the task with a pause before each run, until the result is cancelled or the timer shuts down.
    ///
    /// A pause of one to ten whole ticks of 100 ms becomes a period that starts on a tick. Such tasks fall due
    /// together, so their thread wakes once for all of them. Missed runs are dropped, and at least half a tick
    /// separates two runs.
    public static ScheduledFuture<?> every(Duration pause, ScheduledExecutorService timer, String name, Runnable task) {
        var run = guarded(timer, name, task);
        // The conversion saturates, so a huge configured interval cannot overflow.
        long nanos = NANOSECONDS.convert(pause);
        if (nanos % TICK_NANOS != 0 || nanos > ALIGNED_NANOS_MAX) {
            return timer.scheduleWithFixedDelay(run, nanos, nanos, NANOSECONDS);
        }
        long period = nanos / TICK_NANOS * realTickNanos();
        return timer.scheduleAtFixedRate(withoutBursts(run), period + untilTickNanos(), period, NANOSECONDS);
    }

    /// Works like [#every], without the first pause and without the tick.
    public static ScheduledFuture<?> nowAndEvery(
            Duration pause, ScheduledExecutorService timer, String name, Runnable task) {
        return timer.scheduleWithFixedDelay(guarded(timer, name, task), 0, NANOSECONDS.convert(pause), NANOSECONDS);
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

    /// A tick is 1 % longer than its nominal length. Tasks test whether a multiple of their pause has passed since an
    /// earlier run. With exact periods that test would often fail by a hair, and cost a further pause.
    static long realTickNanos() {
        return TICK_NANOS + TICK_NANOS / 100;
    }

    /// The simulator replaces this method, because all of its nodes read one clock and would tick in step.
    static long untilTickNanos() {
        return Math.floorMod(-System.nanoTime(), realTickNanos());
    }

    /// An executor makes up for missed runs all at once, which would mislead a task that counts its runs.
    private static Runnable withoutBursts(Runnable run) {
        var endedNanos = new AtomicLong(System.nanoTime());
        return () -> {
            if (System.nanoTime() - endedNanos.get() >= TICK_NANOS / 2) {
                run.run();
                endedNanos.set(System.nanoTime());
            }
        };
    }

    private static Runnable guarded(ScheduledExecutorService timer, String name, Runnable task) {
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
        return () -> succeeds(name, run);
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
