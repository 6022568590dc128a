package io.weirlog.cli.queue;

import io.weirlog.cli.support.CommandFailed;
import io.weirlog.cli.support.ErrorLines;
import io.weirlog.cli.support.Quantities;
import io.weirlog.cli.support.Streams;
import io.weirlog.client.Job;
import io.weirlog.client.JobHandler;
import io.weirlog.client.JobResult;
import io.weirlog.server.config.Units;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a command for each job, and turns its exit code into the job's result. Thread-safe.
final class JobProcesses implements JobHandler, AutoCloseable {
    /// `EX_DATAERR` of sysexits.h: the input is wrong, so another attempt cannot help.
    private static final int EXIT_BURY = 65;

    /// Ctrl-C and service managers signal the commands too, and these may end before this process sees its own signal.
    private static final Set<Integer> EXITS_BY_SIGNAL = Set.of(129, 130, 143);

    private static final long SIGNAL_MILLIS_MAX = 1_000;
    private static final long KILL_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final Supplier<ProcessBuilder> command;
    private final Duration timeout;
    private final Streams streams;
    private final Runnable stop;
    private final Orphans orphans = new Orphans();
    private final CountDownLatch signalled = new CountDownLatch(1);
    private final LongAdder done = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile @Nullable CommandFailed failure;
    private long remaining;
    private long begun;
    private int running;
    private long idleSinceNanos = System.nanoTime();
    private boolean summarized;

    /// @param stop makes the worker take no more jobs
    JobProcesses(Supplier<ProcessBuilder> command, Duration timeout, long maxJobs, Streams streams, Runnable stop) {
        this.command = command;
        this.timeout = timeout;
        this.remaining = maxJobs;
        this.streams = streams;
        this.stop = stop;
    }

    @Override
    public JobResult handle(Job job) {
        if (!begin()) {
            return JobResult.release();
        }
        try (var process = new JobProcess(command.get(), orphans, job, streams)) {
            return result(job, process.await(timeout), process.lastError());
        } catch (IOException e) {
            // The job is not at fault: going on would use up the attempts of all jobs.
            failure = new CommandFailed(ErrorLines.describe(e), e);
            stop.run();
            return JobResult.release();
        } catch (InterruptedException e) {
            streams.report("the command for job " + job + " was killed");
            return JobResult.release();
        } finally {
            end();
        }
    }

    private JobResult result(Job job, OptionalInt exit, String lastError) throws InterruptedException {
        if (exit.equals(OptionalInt.of(0))) {
            done.increment();
            return JobResult.done();
        }
        var waitMillis = exit.isPresent() && EXITS_BY_SIGNAL.contains(exit.getAsInt()) ? SIGNAL_MILLIS_MAX : 0;
        var buried = exit.equals(OptionalInt.of(EXIT_BURY));
        if (!buried && signalled.await(waitMillis, TimeUnit.MILLISECONDS)) {
            return JobResult.release();
        }
        failed.increment();
        var cause = exit.isPresent() ? "exit code " + exit.getAsInt() : "killed after " + Units.showDuration(timeout);
        streams.report("job " + job + (buried ? " is buried: " : " failed in attempt " + job.attempt() + ": ") + cause);
        var reason = lastError.isEmpty() ? cause : cause + ": " + lastError;
        return buried ? JobResult.bury(reason) : JobResult.retry(reason);
    }

    private synchronized boolean begin() {
        if (!wantsJobs()) {
            return false;
        }
        if (--remaining == 0) {
            stop.run();
        }
        begun++;
        running++;
        return true;
    }

    synchronized boolean wantsJobs() {
        return remaining > 0 && failure == null && signalled.getCount() > 0;
    }

    synchronized long begun() {
        return begun;
    }

    private synchronized void end() {
        running--;
        idleSinceNanos = System.nanoTime();
        notifyAll();
    }

    synchronized boolean isIdleFor(Duration time) {
        return running == 0
                && Duration.ofNanos(System.nanoTime() - idleSinceNanos).compareTo(time) >= 0;
    }

    synchronized void signalled(Duration grace) {
        signalled.countDown();
        if (running > 0) {
            streams.report("stopping: waiting up to " + Units.showDuration(grace) + " for "
                    + Quantities.count(running, "command"));
        }
    }

    /// Waits for commands that are being killed, and prints the totals once.
    @Override
    public synchronized void close() {
        orphans.close();
        var deadlineNanos = System.nanoTime() + KILL_NANOS_MAX;
        try {
            while (running > 0 && deadlineNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!summarized) {
            summarized = true;
            streams.report(Quantities.count(done.sum(), "job") + " done, " + Quantities.count(failed.sum(), "attempt")
                    + " failed");
        }
    }

    void throwFailure() throws CommandFailed {
        var cause = failure;
        if (cause != null) {
            throw cause;
        }
    }
}
