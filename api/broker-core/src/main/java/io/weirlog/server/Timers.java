package io.weirlog.server;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the threads on which the parts of a node run their delayed tasks, and submits tasks that a stop may drop.
public final class Timers {
    private static final Logger LOG = LoggerFactory.getLogger(Timers.class);

    private Timers() {}

    /// A timer whose thread sleeps through the deadlines of requests that are answered in time.
    ///
    /// The thread is woken when a task becomes the first of the queue, and when that task is due. A cancelled
    /// task leaves the queue, unless it is the first. That one stays as a tick, and later deadlines queue
    /// behind it without waking the thread. So the thread wakes about twice in each period of the shortest
    /// timeout, at any rate of requests.
    private static final class TickingTimer extends ScheduledThreadPoolExecutor {
        private final AtomicReference<@Nullable Runnable> tick = new AtomicReference<>();

        TickingTimer(String threadName) {
            super(1, Thread.ofPlatform().daemon().name(threadName).factory());
            setRemoveOnCancelPolicy(true);
        }

        @Override
        public boolean remove(Runnable task) {
            if (isShutdown() || !task.equals(getQueue().peek())) {
                return super.remove(task);
            }
            var former = tick.getAndSet(task);
            if (former != null) {
                super.remove(former);
            }
            return false;
        }
    }

    /// Holds the timer that all nodes of a process share. Its thread ends when it is idle.
    private static final class Deadlines {
        static final TickingTimer TIMER = new TickingTimer("request-deadlines");

        static {
            TIMER.setKeepAliveTime(1, TimeUnit.MINUTES);
            TIMER.allowCoreThreadTimeOut(true);
        }
    }

    /// Returns a timer with one daemon thread. Its owner shuts it down.
    public static ScheduledExecutorService named(String threadName) {
        return new TickingTimer(threadName);
    }

    /// Works like [CompletableFuture#orTimeout], which wakes a thread to set a deadline and again to cancel it. Use
    /// this one for frequent requests. The future's callbacks must not block.
    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long time, TimeUnit unit) {
        return unlessDone(future, () -> future.completeExceptionally(new TimeoutException()), time, unit);
    }

    /// As [#orTimeout], for [CompletableFuture#completeOnTimeout].
    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long time, TimeUnit unit) {
        return unlessDone(future, () -> future.complete(value), time, unit);
    }

    private static <T> CompletableFuture<T> unlessDone(
            CompletableFuture<T> future, Runnable timeout, long time, TimeUnit unit) {
        if (!future.isDone()) {
            var deadline = Deadlines.TIMER.schedule(timeout, time, unit);
            var _ = future.whenComplete((_, _) -> deadline.cancel(false));
        }
        return future;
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
