package io.weirlog.server.partition;

import io.weirlog.replication.ReplicaManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The long poll of all protocols. It reads a fetch's partitions, and if they have too little, waits until one of them
/// has more and reads again. An idle partition that has not woken the fetch keeps its result and its watch.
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
    public static final long WAIT_MILLIS_MAX = 60_000;

    private final ScheduledExecutorService timers;
    private final Executor executor;
    private final long deadlineNanos;
    /// Ends the current wait.
    private volatile CompletableFuture<Void> wake = new CompletableFuture<>();
    /// Set when the wait has expired: the next read is answered, however little it finds.
    private volatile boolean last;

    private volatile boolean over;
    private volatile @Nullable ScheduledFuture<?> timer;

    /// One watch for each result of the last read. Reads and waits follow each other, though on changing threads.
    private List<PartitionWatch> watches = List.of();

    public interface Result extends AutoCloseable {
        @Override
        void close();
    }

    private final class PartitionWatch implements Runnable {
        /// The result, if it stays true until this watch is woken.
        private final @Nullable T idle;

        private ReplicaManager.Watch registration = () -> {};
        private volatile boolean woken;

        PartitionWatch(@Nullable T idle) {
            this.idle = idle;
        }

        @Override
        public void run() {
            woken = true;
            wake.complete(null);
        }

        void close() {
            registration.close();
            registration = () -> {};
        }
    }

    /// @param executor continues after a read that did not complete at once
    /// @param waitMillis the longest wait; with 0 or less, the first read is answered
    protected DelayedFetch(ScheduledExecutorService timers, Executor executor, long waitMillis) {
        this.timers = timers;
        this.executor = executor;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(waitMillis, WAIT_MILLIS_MAX));
        this.last = waitMillis <= 0;
    }

    /// Reads all partitions once, or takes their results from [#unchanged]. On failure it closes the partial results.
    protected abstract CompletableFuture<List<T>> read();

    protected abstract boolean isEnough(List<T> found);

    /// Returns whether a result holds no bytes, so that it can be kept during a wait, and answered after it is closed.
    protected boolean isIdle(T found) {
        return false;
    }

    /// Returns the idle result at this index of the read before, unless its partition has woken the fetch. The last
    /// read gets none: a partition's start can move without waking anybody.
    protected final Optional<T> unchanged(int index) {
        return last || index >= watches.size() || watches.get(index).woken
                ? Optional.empty()
                : Optional.ofNullable(watches.get(index).idle);
    }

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

    /// Starts with a wait, for a caller that has found all partitions idle.
    protected final void beginIdle(List<T> found) {
        try {
            await(found);
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /// Makes the next read the last one. Thread-safe.
    protected final void expire() {
        last = true;
        wake.complete(null);
    }

    /// Stops waiting, and answers nothing from now on. Thread-safe.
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
        unwatch();
        fail(failure);
        return null;
    }

    private void decide(List<T> found, boolean isLast) {
        if (!over && (isLast || isEnough(found))) {
            end();
            unwatch();
            answer(found);
            return;
        }
        found.forEach(Result::close);
        if (over) {
            unwatch();
        } else {
            await(found);
        }
    }

    private void await(List<T> found) {
        var next = new CompletableFuture<Void>();
        wake = next;
        if (timer == null) {
            timer = timers.schedule(this::expire, deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
        if (over) {
            end(); // A concurrent end() may have missed the timer and this future.
        } else if (last) {
            next.complete(null); // A concurrent expire() may have completed the previous future instead.
        }
        watchAll(found);
        var others = watchOthers(() -> next.complete(null));
        var _ = next.thenRunAsync(
                        () -> {
                            others.close();
                            resume();
                        },
                        reader(found))
                .exceptionally(this::failed);
    }

    @SuppressWarnings("ReferenceEquality") // A result that was not read again is the same instance.
    private void watchAll(List<T> found) {
        var kept = new ArrayList<PartitionWatch>(found.size());
        for (int i = 0; i < found.size(); i++) {
            var one = found.get(i);
            var former = i < watches.size() ? watches.get(i) : null;
            if (former != null && former.idle == one) {
                kept.add(former);
                if (former.woken) {
                    wake.complete(null); // It was woken during the read, and has completed the previous future.
                }
                continue;
            }
            if (former != null) {
                former.close();
            }
            var fresh = new PartitionWatch(isIdle(one) ? one : null);
            fresh.registration = watch(one, fresh);
            kept.add(fresh);
        }
        watches = kept;
    }

    private void resume() {
        if (over) {
            unwatch();
            return;
        }
        for (var watch : watches) {
            if (watch.idle == null) {
                watch.close();
            }
        }
        attempt();
    }

    private void unwatch() {
        watches.forEach(PartitionWatch::close);
        watches = List.of();
    }
}
