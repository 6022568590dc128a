package io.weirlog.server.grpc;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A timer whose time passes when the test says so, on the test's thread. Nothing happens twice.
final class ManualTimer extends ScheduledThreadPoolExecutor {
    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
    private long nowNanos = 42;
    private long count;

    ManualTimer() {
        super(1);
    }

    private static final class Task extends FutureTask<Boolean> implements ScheduledFuture<Boolean> {
        private final long atNanos;
        private final long number;

        Task(Runnable task, long atNanos, long number) {
            super(task, true);
            this.atNanos = atNanos;
            this.number = number;
        }

        @Override
        public long getDelay(TimeUnit unit) {
            throw new UnsupportedOperationException("nobody asks for it");
        }

        @Override
        public int compareTo(Delayed that) {
            var other = (Task) that;
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    long nanoTime() {
        return nowNanos;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        var scheduled = new Task(task, nowNanos + unit.toNanos(delay), ++count);
        tasks.add(scheduled);
        return scheduled;
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long period, TimeUnit unit) {
        return schedule(() -> {}, first, unit);
    }

    /// Lets so much time pass, with all that was to happen meanwhile.
    void pass(Duration time) throws Exception {
        var endNanos = nowNanos + time.toNanos();
        for (var next = tasks.peek(); next != null && next.atNanos <= endNanos; next = tasks.peek()) {
            tasks.remove();
            nowNanos = next.atNanos;
            next.run();
            if (!next.isCancelled()) {
                var _ = next.get(); // Fails if the task has.
            }
        }
        nowNanos = endNanos;
    }

    /// Tasks that it still keeps in memory, cancelled ones among them.
    int size() {
        return tasks.size();
    }
}
