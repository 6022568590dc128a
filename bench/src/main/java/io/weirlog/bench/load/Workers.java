package io.weirlog.bench.load;

import io.weirlog.bench.cluster.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/// The workers of one queue, each on its own thread.
final class Workers implements AutoCloseable {
    /// The timeout must be shorter than a lease.
    private static final Polling START = new Polling(25, 10);

    private static final long END_SECONDS_MAX = 30;
    private static final long LOOK_AGAIN_MILLIS = 10;

    private final JobQueue queue;
    private final Jobs jobs;
    private final List<Future<?>> running = new ArrayList<>();
    private final CompletableFuture<Void> stop = new CompletableFuture<>();

    /// @param jobCount how many jobs the queue has when the workers finish
    Workers(JobQueue queue, int jobCount) {
        this.queue = queue;
        this.jobs = new Jobs(jobCount);
    }

    void start(int count, int jobsAtOnce, IntConsumer task) throws Exception {
        var _ = start(count, jobsAtOnce, task, () -> true);
    }

    /// Starts workers, and holds each at its first job until all have one. So connecting and joining are not measured.
    ///
    /// @param task gets the number of each job
    /// @param onReady runs just before the workers go on, and makes the result
    <T> T start(int count, int jobsAtOnce, IntConsumer task, Supplier<T> onReady) throws Exception {
        var waiting = new AtomicInteger();
        var gate = new CompletableFuture<Void>();
        Consumer<byte[]> handler = value -> {
            if (!gate.isDone()) {
                waiting.incrementAndGet();
                gate.join();
            }
            task.accept(Jobs.number(value));
            jobs.add(value);
        };
        try {
            for (int i = 0; i < count; i++) {
                var worker = new FutureTask<>(() -> {
                    queue.work(jobsAtOnce, handler, stop);
                    return true;
                });
                running.add(worker);
                Thread.ofPlatform().daemon().name("worker").start(worker);
            }
            START.until("each worker has a job", () -> {
                rethrowFailure();
                return waiting.get() == count;
            });
            return onReady.get();
        } finally {
            gate.complete(null);
        }
    }

    private void rethrowFailure() throws Exception {
        for (var worker : running) {
            if (worker.isDone()) {
                worker.get();
            }
        }
    }

    /// Waits until `count` jobs are handled or the timeout expires, and returns the number handled.
    int await(int count, Duration waitMax) throws InterruptedException {
        long endNanos = System.nanoTime() + waitMax.toNanos();
        while (jobs.handled() < count && System.nanoTime() - endNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(LOOK_AGAIN_MILLIS);
        }
        return jobs.handled();
    }

    /// Waits, and returns the jobs per second during that time.
    double rate(Duration duration) throws InterruptedException {
        long beganNanos = System.nanoTime();
        int before = jobs.handled();
        Thread.sleep(duration);
        return (jobs.handled() - before) * 1e9 / (System.nanoTime() - beganNanos);
    }

    /// Ends the workers, and returns the result of [Jobs#fault].
    Optional<String> finish() throws Exception {
        close();
        for (var worker : running) {
            worker.get(END_SECONDS_MAX, TimeUnit.SECONDS);
        }
        return jobs.fault(queue.unfinished());
    }

    /// Stops the workers without waiting for them.
    @Override
    public void close() {
        stop.complete(null);
    }
}
