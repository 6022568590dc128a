package io.weirlog.simulation.runtime;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/// A pool of simulated threads. Unlike a real pool, it lets the exception of a [Runnable] fail the run.
public final class SimExecutor extends AbstractExecutorService implements ScheduledExecutorService {
    private final SimProcess process;
    private final int threadsMax;
    private final Deque<Runnable> queued = new ArrayDeque<>();
    private int threads;
    private boolean closed;

    public SimExecutor(SimProcess process, int threadsMax) {
        this.process = process;
        this.threadsMax = threadsMax;
    }

    private final class Scheduled<V> extends CompletableFuture<V> implements ScheduledFuture<V> {
        private long atMicros;

        void runIn(long micros, Runnable task) {
            atMicros = process.nowMicros() + micros;
            process.after(micros, () -> {
                if (!closed && !isDone()) {
                    enqueue(task, worker -> process.resume(new Fiber(worker)));
                }
            });
        }

        void repeat(long firstMicros, long pauseMicros, Runnable task) {
            runIn(firstMicros, () -> {
                task.run();
                repeat(pauseMicros, pauseMicros, task);
            });
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(atMicros - process.nowMicros(), TimeUnit.MICROSECONDS);
        }

        @Override
        public int compareTo(Delayed that) {
            return Long.compare(getDelay(TimeUnit.MICROSECONDS), that.getDelay(TimeUnit.MICROSECONDS));
        }
    }

    @Override
    public void execute(Runnable task) {
        checkOpen();
        enqueue(task, process::spawn);
    }

    private void checkOpen() {
        if (closed) {
            throw new RejectedExecutionException("the executor is shut down");
        }
    }

    private void enqueue(Runnable task, Executor newThread) {
        if (threads == threadsMax) {
            queued.add(task);
            return;
        }
        threads++;
        newThread.execute(() -> {
            for (var next = task; next != null; next = queued.poll()) {
                next.run();
            }
            threads--;
        });
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        checkOpen();
        var scheduled = new Scheduled<Boolean>();
        scheduled.runIn(unit.toMicros(delay), () -> {
            task.run();
            scheduled.complete(true);
        });
        return scheduled;
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        checkOpen();
        var scheduled = new Scheduled<V>();
        scheduled.runIn(unit.toMicros(delay), () -> {
            try {
                scheduled.complete(task.call());
            } catch (Exception e) {
                scheduled.completeExceptionally(e);
            }
        });
        return scheduled;
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, first, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long pause, TimeUnit unit) {
        checkOpen();
        var scheduled = new Scheduled<Boolean>();
        scheduled.repeat(unit.toMicros(first), unit.toMicros(pause), task);
        return scheduled;
    }

    @Override
    public <T> List<Future<T>> invokeAll(Collection<? extends Callable<T>> tasks, long timeout, TimeUnit unit) {
        var results = tasks.stream().<Future<T>>map(this::submit).toList();
        process.awaitNanos(() -> results.stream().allMatch(Future::isDone), unit.toNanos(timeout));
        results.forEach(result -> result.cancel(false));
        return results;
    }

    @Override
    public void shutdown() {
        closed = true;
    }

    /// Interrupts no thread. A thread that still waits ends with its process.
    @Override
    public List<Runnable> shutdownNow() {
        shutdown();
        var dropped = List.copyOf(queued);
        queued.clear();
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return closed;
    }

    @Override
    public boolean isTerminated() {
        return closed && threads == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return process.awaitNanos(this::isTerminated, unit.toNanos(timeout));
    }
}
