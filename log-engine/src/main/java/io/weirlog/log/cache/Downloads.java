package io.weirlog.log.cache;

import io.weirlog.log.store.StoreException;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs at most one download for each key. A failed one stays for [CacheConfig#retryMillis], so that its readers get
/// the failure and their retries do not flood the store. Thread-safe.
final class Downloads {
    private static final int DOWNLOADS_MAX = 10_000;
    /// Beyond this many downloads, reading ahead would delay the readers that wait.
    private static final int BUSY_DOWNLOADS = 16;
    private static final int ATTEMPTS_MAX = 3;

    private final CacheConfig config;
    private final Executor executor;
    private final ScheduledExecutorService timers;
    private final Map<Object, Download> byKey = new ConcurrentHashMap<>();
    /// These two counters show whether the queues for a thread and for room advance.
    private final AtomicLong successes = new AtomicLong();
    private final AtomicLong storedBlocks = new AtomicLong();

    /// Blocks on the store, and puts its result into the cache.
    @FunctionalInterface
    interface Work {
        void run() throws IOException;
    }

    Downloads(CacheConfig config, Executor executor, ScheduledExecutorService timers) {
        this.config = config;
        this.executor = executor;
        this.timers = timers;
    }

    boolean isBusy() {
        return byKey.size() >= BUSY_DOWNLOADS;
    }

    void blockStored() {
        storedBlocks.incrementAndGet();
    }

    Download start(Object key, Work work) {
        return enqueue(key, ticket -> ticket.run(work, () -> {}));
    }

    /// @param admission gets the ticket if the download is new, and must run or finish it
    Download enqueue(Object key, Consumer<Ticket> admission) {
        var download = new Download(this);
        var known = byKey.putIfAbsent(key, download);
        if (known != null) {
            return known;
        }
        if (byKey.size() > DOWNLOADS_MAX) {
            byKey.remove(key);
            download.end(new ArchiveReadException("too many reads wait for the archive", null));
            return download;
        }
        var ticket = new Ticket(key, download);
        ticket.setDeadline();
        admission.accept(ticket);
        return download;
    }

    /// Wakes all readers, whose downloads and timers may never run.
    void close() {
        var stopping = new ArchiveReadException("the broker is stopping", null);
        byKey.values().forEach(download -> download.end(stopping));
    }

    /// Returns the action that cancels the timer.
    Runnable after(long millis, Runnable task) {
        try {
            var timer = timers.schedule(task, millis, TimeUnit.MILLISECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException stopping) {
            return () -> {};
        }
    }

    /// A handle for one download, which its holder must run or finish.
    final class Ticket {
        private final Object key;
        private final Download download;
        private volatile boolean admitted;
        private volatile boolean started;
        private volatile Runnable cancelDeadline = () -> {};

        private Ticket(Object key, Download download) {
            this.key = key;
            this.download = download;
        }

        boolean isExpired() {
            return download.isOver();
        }

        /// A download keeps its place while its queue advances. Otherwise the readers at the end of a long queue
        /// would expire each time before their turn.
        private void setDeadline() {
            boolean wasQueued = !started;
            long successesBefore = successes.get();
            long blocksBefore = storedBlocks.get();
            cancelDeadline = after(config.deadlineMillis(), () -> {
                boolean advanced = admitted ? successes.get() > successesBefore : storedBlocks.get() > blocksBefore;
                if (wasQueued && advanced && download.pollDemand()) {
                    setDeadline();
                } else {
                    expire();
                }
            });
        }

        /// The key stays taken until the work ends, so a request that hangs occupies only one thread.
        private void expire() {
            download.end(new ArchiveReadException(
                    admitted
                            ? "the archive's store does not answer in time"
                            : "other readers occupy all of archive.cache.bytes",
                    null));
        }

        /// @param undo runs if the work fails for good or is skipped
        void run(Work work, Runnable undo) {
            admitted = true;
            submit(work, undo, 1);
        }

        private void submit(Work work, Runnable undo, int attempt) {
            try {
                executor.execute(() -> attempt(work, undo, attempt));
            } catch (RejectedExecutionException e) {
                undo.run();
                finish(ArchiveReadException.of(e));
            }
        }

        private void attempt(Work work, Runnable undo, int attempt) {
            try {
                if (isExpired()) {
                    undo.run();
                    abandon();
                    return;
                }
                started = true;
                work.run();
            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                if (attempt < ATTEMPTS_MAX
                        && e instanceof StoreException store
                        && store.kind() == StoreException.Kind.RETRIABLE) {
                    var _ = after(config.retryMillis() * attempt / 20, () -> submit(work, undo, attempt + 1));
                } else {
                    undo.run();
                    finish(ArchiveReadException.of(e));
                }
                return;
            }
            finish(null);
        }

        void finish(@Nullable ArchiveReadException failure) {
            cancelDeadline.run();
            if (failure == null) {
                successes.incrementAndGet();
                byKey.remove(key, download);
            } else {
                abandon();
            }
            download.end(failure);
        }

        /// Frees the key of a failed or expired download, once its readers have seen the failure.
        void abandon() {
            var _ = after(config.retryMillis(), () -> byKey.remove(key, download));
        }
    }
}
