package io.weirlog.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls a [JobHandler] for the jobs of a queue, and settles them with its results. Thread-safe.
///
/// The broker extends the leases while the worker lives. If that broker stops, the worker takes its running jobs to
/// another one. So a job runs twice only if the worker dies, exceeds [WorkerOptions#maxHold], or is cut off until a
/// lease ends. The worker's threads do not keep the JVM alive: wait for [#ended].
public final class Worker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    /// How long interrupted handlers get to return, and brokers to confirm their results.
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(5);

    private final String queue;
    private final Queues queues;
    private final Connections connections;
    private final JobHandler handler;
    private final WorkSession session;
    private final List<Thread> handlers = new ArrayList<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    Worker(WorkerOptions options, JobHandler handler, Connections connections, Queues queues) {
        this.queue = options.queue();
        this.queues = queues;
        this.connections = connections;
        this.handler = handler;
        this.session = new WorkSession(connections, options);
        for (var i = 0; i < options.concurrency(); i++) {
            handlers.add(thread("weirlog-job-" + queue + "-" + i, this::handleJobs));
        }
    }

    private static Thread thread(String name, Runnable task) {
        var thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    void start(Consumer<Worker> onEnd) {
        handlers.forEach(Thread::start);
        thread("weirlog-worker-" + queue, () -> run(onEnd)).start();
    }

    private void run(Consumer<Worker> onEnd) {
        try {
            session.run();
        } catch (InterruptedException | RuntimeException | Error e) {
            fail(e);
            // Interrupt the handlers, because their results can no longer be settled.
            handlers.forEach(Thread::interrupt);
        }
        onEnd.accept(this);
        var cause = failure.get();
        if (cause == null) {
            ended.complete(null);
        } else {
            LOG.warn("the worker of queue {} ends: {}", queue, cause.getMessage());
            ended.completeExceptionally(cause);
        }
    }

    private void fail(Throwable cause) {
        failure.compareAndSet(null, cause);
        session.stop();
    }

    private void handleJobs() {
        for (var job = session.next(); job.isPresent(); job = session.next()) {
            session.finished(job.get().sharedReceipt(), handle(job.get()));
            // An interrupt that one job has left behind must not fail the next.
            Thread.interrupted();
        }
    }

    private JobResult handle(Job job) {
        connections.counters().recordsReceived.increment();
        var span = connections.config().tracing().process(job.record(), queue);
        try {
            var result = Objects.requireNonNull(handler.handle(job), "the handler returned null");
            if (!result.records().isEmpty()) {
                queues.settle(job, result);
            }
            span.end(null);
            return result;
        } catch (Exception e) {
            span.end(e);
            LOG.warn(
                    "attempt {} of job {}-{}@{} failed",
                    job.attempt(),
                    job.record().topic(),
                    job.record().partition(),
                    job.record().offset(),
                    e);
            return JobResult.retry(e.toString());
        } catch (Error e) {
            span.end(e);
            fail(e);
            return JobResult.crashed(e.toString());
        }
    }

    /// Returns how many of the handler's results the cluster has confirmed.
    public long settled() {
        return session.settled();
    }

    /// Completes when the worker has ended. It fails if the queue cannot be used, as with `UNKNOWN_QUEUE` or
    /// `NOT_ALLOWED`, after an `Error` in the handler or in receiving jobs, or if closing left jobs unsettled.
    /// Unreachable brokers do not end a worker.
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /// Takes no more jobs, and releases the prefetched ones. Does not wait: the worker ends when its running jobs are
    /// settled.
    public void stop() {
        session.stop();
    }

    /// Like [#close(Duration)], with 30 s.
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /// Stops, and waits until the running jobs are settled. Handlers that still run after `timeout` are interrupted.
    /// If one then throws, its job has used an attempt, and is dead if that was its last. To prevent that, return
    /// [JobResult#release]. A call from the handler does not wait.
    public void close(Duration timeout) {
        stop();
        if (!handlers.contains(Thread.currentThread())) {
            Closing.within(Checks.notNegative("timeout", timeout), this::endHandlers);
        }
    }

    private void endHandlers(Duration timeout) {
        if (!awaitEnd(timeout)) {
            handlers.forEach(Thread::interrupt);
            if (!awaitEnd(SETTLE_TIMEOUT)) {
                session.abandon();
            }
        }
    }

    private boolean awaitEnd(Duration timeout) {
        try {
            ended.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // ended() reports a failure.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ended.isDone();
    }
}
