package io.weirlog.log;

import io.weirlog.common.InvariantViolation;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The threads that compact a node's logs. Each takes the log that needs it most, cleans it, and takes the next.
///
/// A log whose cleaning fails is skipped for [#RETRY_AFTER], and the reason is kept. Other logs are unaffected. A log
/// whose owner is busy waits only for the cleaner's backoff.
public final class LogCleaner implements AutoCloseable {
    /// A failed cleaning is retried after this time, since disk space may have been freed or a damaged log replaced.
    static final Duration RETRY_AFTER = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(LogCleaner.class);
    private static final double LOAD_FACTOR = 0.75;
    static final long PACE_BYTES = 256 * 1024;

    private final CleanerConfig config;
    private final CompactionMemory memory;
    private final LongSupplier wallMillis;
    private final LongSupplier nanoTime;
    private volatile Optional<ByteThrottle> throttle;
    private final List<Thread> threads = new ArrayList<>();

    /// Guards the fields below. It is held briefly, never while a log is inspected or cleaned.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Map<PartitionLog, Entry> entries = new LinkedHashMap<>();
    private final CleanerCounters counters = new CleanerCounters();
    private Queue<Ranked> ranking = new ArrayDeque<>();
    private long rankedNanos;
    private double dirtyRatioMax;
    /// Counts the requests to check the logs at once.
    private long wakeUps;
    private boolean closing;

    private static final class Entry {
        final CleanableLog log;
        boolean cleaning;
        boolean removed;

        @Nullable
        Failure failure;

        /// When the log's owner last refused a step. Written by the thread that cleans.
        volatile OptionalLong busyAtNanos = OptionalLong.empty();

        Entry(CleanableLog log) {
            this.log = log;
        }
    }

    private record Ranked(Entry entry, double urgency) {}

    private record Failure(String reason, long atNanos) {}

    /// @param wallMillis milliseconds since 1970
    /// @param nanoTime monotonic
    public LogCleaner(CleanerConfig config, LongSupplier wallMillis, LongSupplier nanoTime) {
        this(config, wallMillis, nanoTime, config.threads());
    }

    private LogCleaner(CleanerConfig config, LongSupplier wallMillis, LongSupplier nanoTime, int threadCount) {
        this.config = config;
        this.wallMillis = wallMillis;
        this.nanoTime = nanoTime;
        var random = new SecureRandom();
        this.memory = new CompactionMemory(
                config.dedupeBufferBytes() / config.threads(), LOAD_FACTOR, random.nextLong(), random.nextLong());
        this.throttle = ByteThrottle.of(config.bytesPerSecondMax(), nanoTime.getAsLong());
        for (var i = 0; i < threadCount; i++) {
            threads.add(Thread.ofPlatform().name("weirlog-cleaner-" + i).start(this::run));
        }
    }

    /// A cleaner without threads: it works only when [#cleanNext] is called.
    public static LogCleaner withoutThreads(CleanerConfig config, LongSupplier wallMillis, LongSupplier nanoTime) {
        return new LogCleaner(config, wallMillis, nanoTime, 0);
    }

    /// Registers a log. It is cleaned whenever its configuration enables compaction.
    public void add(CleanableLog log) {
        locked(() -> {
            entries.put(log.log(), new Entry(log));
            // Only compacted logs wake the threads: each wake-up checks all logs, and a topic may add thousands.
            if (log.log().config().compacted()) {
                wakeUps++;
            }
        });
    }

    /// Unregisters a log and waits until no thread cleans it. The log's owner thread must not call this, because a
    /// cleaning may be waiting for that thread.
    public void remove(PartitionLog log) {
        lock.lock();
        try {
            var entry = entries.remove(log);
            if (entry != null) {
                entry.removed = true;
                changed.signalAll();
                while (entry.cleaning) {
                    changed.awaitUninterruptibly();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /// Replaces [CleanerConfig#bytesPerSecondMax].
    public void throttle(OptionalLong bytesPerSecondMax) {
        throttle = ByteThrottle.of(bytesPerSecondMax, nanoTime.getAsLong());
    }

    public CleanerStats stats() {
        lock.lock();
        try {
            var running = (int)
                    entries.values().stream().filter(entry -> entry.cleaning).count();
            var uncleanable = (int) entries.values().stream()
                    .filter(entry -> entry.failure != null)
                    .count();
            return counters.stats(running, uncleanable, dirtyRatioMax);
        } finally {
            lock.unlock();
        }
    }

    /// Returns the failure reason of each skipped log, by log name.
    public Map<String, String> uncleanable() {
        lock.lock();
        try {
            var reasons = new HashMap<String, String>();
            for (var entry : entries.values()) {
                var failure = entry.failure;
                if (failure != null) {
                    reasons.put(entry.log.name(), failure.reason());
                }
            }
            return Map.copyOf(reasons);
        } finally {
            lock.unlock();
        }
    }

    /// Looks at the logs now, instead of after the backoff.
    public void wake() {
        locked(() -> wakeUps++);
    }

    private void locked(Runnable work) {
        lock.lock();
        try {
            work.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        try {
            while (!isClosing()) {
                var seen = wakeUps();
                if (!cleanNext()) {
                    awaitBackoff(seen);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("{} ends", Thread.currentThread().getName());
        }
    }

    /// Cleans the log that needs it most, on the calling thread; false if none needs it.
    public boolean cleanNext() throws InterruptedException {
        var entry = next();
        if (entry.isPresent()) {
            clean(entry.get());
        }
        return entry.isPresent();
    }

    private boolean isClosing() {
        lock.lock();
        try {
            return closing;
        } finally {
            lock.unlock();
        }
    }

    /// Claims the dirtiest log that is due for cleaning. Ranking inspects all logs, so its result serves until it is
    /// used up, or for one backoff.
    private Optional<Entry> next() {
        return claimRanked(true).or(() -> {
            rank();
            return claimRanked(false);
        });
    }

    private void rank() {
        var due = new ArrayList<Ranked>();
        var ratioMax = 0.0;
        for (var entry : idle()) {
            var need = needOf(entry);
            ratioMax = Math.max(ratioMax, need.map(CompactionNeed::dirtyRatio).orElse(0.0));
            // Overdue logs go first.
            need.filter(found -> isDue(entry, found))
                    .ifPresent(found -> due.add(new Ranked(entry, found.dirtyRatio() + (found.overdue() ? 1 : 0))));
        }
        due.sort(Comparator.comparingDouble(Ranked::urgency).reversed());
        lock.lock();
        try {
            dirtyRatioMax = ratioMax;
            ranking = new ArrayDeque<>(due);
            rankedNanos = nanoTime.getAsLong();
        } finally {
            lock.unlock();
        }
    }

    private Optional<Entry> claimRanked(boolean mayExpire) {
        while (true) {
            Entry entry;
            lock.lock();
            try {
                var isOld = mayExpire
                        && nanoTime.getAsLong() - rankedNanos
                                >= config.backoff().toNanos();
                if (closing || isOld || ranking.isEmpty()) {
                    return Optional.empty();
                }
                entry = ranking.remove().entry();
                if (entry.cleaning || entry.removed || entry.failure != null) {
                    continue;
                }
                entry.cleaning = true;
            } finally {
                lock.unlock();
            }
            // The log's configuration may have changed since the ranking, or another thread may have cleaned it.
            if (needOf(entry).filter(need -> isDue(entry, need)).isPresent()) {
                return Optional.of(entry);
            }
            locked(() -> entry.cleaning = false);
        }
    }

    private boolean isDue(Entry entry, CompactionNeed need) {
        return !isDeferred(entry) && need.isDue(entry.log.log().config().compaction());
    }

    /// Whether the log is in its backoff, which keeps the cleaner from retrying a busy owner in a tight loop.
    private boolean isDeferred(Entry entry) {
        var busyAtNanos = entry.busyAtNanos;
        return busyAtNanos.isPresent()
                && nanoTime.getAsLong() - busyAtNanos.getAsLong()
                        < config.backoff().toNanos();
    }

    private List<Entry> idle() {
        lock.lock();
        try {
            var idle = new ArrayList<Entry>();
            for (var entry : entries.values()) {
                var failure = entry.failure;
                if (failure != null && nanoTime.getAsLong() - failure.atNanos() >= RETRY_AFTER.toNanos()) {
                    entry.failure = null;
                }
                if (!entry.cleaning && entry.failure == null) {
                    idle.add(entry);
                }
            }
            return idle;
        } finally {
            lock.unlock();
        }
    }

    private Optional<CompactionNeed> needOf(Entry entry) {
        try {
            var cleanPointMax = entry.log.cleanPointMax();
            var config = entry.log.log().config();
            return cleanPointMax.isEmpty() || !config.compacted() || config.suspendsCompaction()
                    ? Optional.empty()
                    : Optional.of(entry.log.log().compaction().need(cleanPointMax.get(), wallMillis.getAsLong()));
        } catch (IOException | RuntimeException | InternalError e) {
            // The JVM throws `InternalError` if a mapped page cannot be read or written.
            failed(entry, e);
            return Optional.empty();
        }
    }

    private void clean(Entry entry) throws InterruptedException {
        var startNanos = nanoTime.getAsLong();
        try {
            var cleanPointMax = entry.log.cleanPointMax();
            if (cleanPointMax.isEmpty()) {
                return;
            }
            var outcome = entry.log
                    .log()
                    .compaction()
                    .clean(entry.log, memory, new Pace(entry), cleanPointMax.get(), wallMillis.getAsLong());
            if (outcome instanceof CleaningResult.Cleaned cleaned) {
                var tookMillis = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - startNanos);
                locked(() -> counters.cleaned(cleaned, tookMillis));
                LOG.info("{}: cleaned in {} ms: {}", entry.log.name(), tookMillis, cleaned);
            }
        } catch (InterruptedException e) {
            if (isClosing()) {
                throw e;
            }
            LOG.debug("{}: cleaning was aborted because the log is being released", entry.log.name());
        } catch (OwnerBusyException e) {
            entry.busyAtNanos = OptionalLong.of(nanoTime.getAsLong());
            LOG.debug("{}", e.getMessage());
        } catch (IOException | RuntimeException | VirtualMachineError e) {
            failed(entry, e);
        } finally {
            locked(() -> entry.cleaning = false);
        }
    }

    private void failed(Entry entry, Throwable e) {
        lock.lock();
        try {
            if (entry.removed || closing) {
                return; // The failure is expected, because the log or the cleaner is closing.
            }
            if (entry.failure != null) {
                return; // Another thread has already recorded a failure of this log.
            }
            counters.failed();
            entry.failure = new Failure(String.valueOf(e.getMessage()), nanoTime.getAsLong());
        } finally {
            lock.unlock();
        }
        if (e instanceof InvariantViolation) {
            LOG.error("{}: compaction hit an inconsistency; the cleaner skips this log", entry.log.name(), e);
        } else {
            LOG.warn("{}: compaction failed; the cleaner skips this log for {}", entry.log.name(), RETRY_AFTER, e);
        }
    }

    private long wakeUps() {
        lock.lock();
        try {
            return wakeUps;
        } finally {
            lock.unlock();
        }
    }

    private void awaitBackoff(long wakeUpsSeen) throws InterruptedException {
        lock.lock();
        try {
            var leftNanos = config.backoff().toNanos();
            while (!closing && wakeUps == wakeUpsSeen && leftNanos > 0) {
                leftNanos = changed.awaitNanos(leftNanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /// Throttles a cleaning, and aborts it when its log is removed or the cleaner closes.
    private final class Pace implements CleaningPace {
        private final Entry entry;
        private long pendingBytes;

        Pace(Entry entry) {
            this.entry = entry;
        }

        @Override
        public void took(long bytes) throws InterruptedException {
            pendingBytes += bytes;
            if (pendingBytes < PACE_BYTES) {
                return;
            }
            var now = nanoTime.getAsLong();
            long waitNanos =
                    throttle.map(limit -> limit.take(pendingBytes, now)).orElse(0L);
            pendingBytes = 0;
            lock.lock();
            try {
                while (true) {
                    if (closing || entry.removed) {
                        throw new InterruptedException("the log is being released");
                    }
                    if (waitNanos <= 0) {
                        return;
                    }
                    waitNanos = changed.awaitNanos(waitNanos);
                }
            } finally {
                lock.unlock();
            }
        }
    }

    /// Aborts running cleanings, which leaves the logs intact, and waits for the threads. Call it while the logs'
    /// owners still run, because a cleaning may be waiting for one.
    @Override
    public void close() {
        locked(() -> closing = true);
        for (var thread : threads) {
            try {
                if (!thread.join(Duration.ofSeconds(30))) {
                    LOG.error("{} did not end within 30 s", thread.getName());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
