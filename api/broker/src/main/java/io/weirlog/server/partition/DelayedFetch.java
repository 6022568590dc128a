package io.weirlog.server.partition;

import io.weirlog.replication.ReplicaManager;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The long poll of all protocols. It reads a fetch's partitions, and if they have too little, waits until one of them
/// has more and reads all again.
///
/// ```
/// read --enough, or the time is over--> answer
///  ^ |
///  | too little --> wait for a partition, or for the end of the time
///  +-----------------+
/// ```
///
/// @param <T> the result of reading one partition, which holds on to its bytes until it is closed
public abstract class DelayedFetch<T extends DelayedFetch.Result> {
    private static final long WAIT_MILLIS_MAX = 60_000;

    private final ScheduledExecutorService timers;
    private final Executor executor;
    private final long deadlineNanos;
    /// Ends the current wait.
    private volatile CompletableFuture<Void> wake = new CompletableFuture<>();
    /// Set when the wait has expired: the next read is answered, however little it finds.
    private volatile boolean last;

    private volatile boolean over;
    private volatile @Nullable ScheduledFuture<?> timer;

    public interface Result extends AutoCloseable {
        @Override
        void close();
    }

    /// @param executor continues after a read that did not complete at once
    /// @param waitMillis the longest wait; with 0 or less, the first read is answered
    protected DelayedFetch(ScheduledExecutorService timers, Executor executor, long waitMillis) {
        this.timers = timers;
        this.executor = executor;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(waitMillis, WAIT_MILLIS_MAX));
        this.last = waitMillis <= 0;
    }

    /// Reads all partitions once. On failure it closes the partial results.
    protected abstract CompletableFuture<List<T>> read();

    protected abstract boolean isEnough(List<T> found);

    /// Runs `wake` once the partition has records beyond those in `found`.
    protected abstract ReplicaManager.Watch watch(T found, Runnable wake);

    /// Runs `wake` once a partition that the last read has left out needs a read.
    protected ReplicaManager.Watch watchOthers(Runnable wake) {
        return () -> {};
    }

    /// Returns the executor that reads again after a wait.
    protected abstract Executor reader(List<T> found);

    /// Takes ownership of the results, unless it throws.
    protected abstract void answer(List<T> found);

    /// Called instead of [#answer] when the fetch fails.
    protected abstract void fail(Throwable failure);

    /// Starts with a read on the caller's thread.
    protected final void attempt() {
        var isLast = last;
        var reading = read();
        Consumer<List<T>> next = found -> decide(found, isLast);
        // A leadership check completes on the partition's owner thread, which must not encode responses.
        var decided = reading.isDone() ? reading.thenAccept(next) : reading.thenAcceptAsync(next, executor);
        var _ = decided.exceptionally(failure -> {
            var _ = reading.thenAccept(found -> found.forEach(Result::close));
            return failed(failure);
        });
    }

    /// Makes the next read the last one. Thread-safe.
    protected final void expire() {
        last = true;
        wake.complete(null);
    }

    /// Stops waiting, and answers nothing from now on.
    protected final void end() {
        over = true;
        wake.complete(null);
        var running = timer;
        if (running != null) {
            running.cancel(false);
        }
    }

    private @Nullable Void failed(Throwable failure) {
        end();
        fail(failure);
        return null;
    }

    private void decide(List<T> found, boolean isLast) {
        if (!over && (isLast || isEnough(found))) {
            end();
            answer(found);
            return;
        }
        found.forEach(Result::close);
        if (!over) {
            await(found);
        }
    }

    private void await(List<T> found) {
        var next = new CompletableFuture<Void>();
        wake = next;
        if (last || over) {
            next.complete(null); // A concurrent expire() or end() may have completed the previous future instead.
        }
        if (timer == null) {
            timer = timers.schedule(this::expire, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        var watches =
                found.stream().map(one -> watch(one, () -> next.complete(null))).toList();
        var others = watchOthers(() -> next.complete(null));
        var _ = next.thenRunAsync(
                        () -> {
                            watches.forEach(ReplicaManager.Watch::close);
                            others.close();
                            if (!over) {
                                attempt();
                            }
                        },
                        reader(found))
                .exceptionally(this::failed);
    }
}
