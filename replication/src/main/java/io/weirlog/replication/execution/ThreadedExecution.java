package io.weirlog.replication.execution;

import io.weirlog.log.CleanerConfig;
import io.weirlog.log.LogCleaner;
import io.weirlog.memory.FixedPool;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs replication on operating system threads.
public final class ThreadedExecution implements Execution {
    /// Whether the broker has several data directories.
    private final boolean hasSeveralDisks;

    private final boolean isOfDisk;
    private final Map<Path, Execution> disks = new ConcurrentHashMap<>();
    private volatile @Nullable JournalThread journal;

    /// Creates the execution of one broker.
    public ThreadedExecution(int dataDirectories) {
        this(dataDirectories > 1, false);
    }

    private ThreadedExecution(boolean hasSeveralDisks, boolean isOfDisk) {
        this.hasSeveralDisks = hasSeveralDisks;
        this.isOfDisk = isOfDisk;
    }

    @Override
    public Execution onDisk(Path folder) {
        return disks.computeIfAbsent(folder, _ -> new ThreadedExecution(hasSeveralDisks, true));
    }

    /// A turn writes to the disk and may hang with it, so only the threads of that disk take one.
    @Override
    public Owner owner(int number, Turns turns) {
        var threads = Thread.ofPlatform().name("weirlog-shard-" + number).factory();
        return new ShardThread(turns, ofDisk(threads), () -> DiskAffinity.serves(this), this::offerToJournal);
    }

    private boolean offerToJournal(CallerRunsExecutor.Task shard) {
        var thread = journal;
        return thread != null && thread.offer(shard);
    }

    private ThreadFactory ofDisk(ThreadFactory threads) {
        return isOfDisk ? DiskAffinity.of(this, hasSeveralDisks, threads) : threads;
    }

    @Override
    public Pool pool(Job job, int threads) {
        if (job == Job.JOURNAL) {
            var thread = new JournalThread(ofDisk(factory(job)));
            journal = thread;
            return thread;
        }
        // Threads of the other pools may wait for shared syncs, which must not happen during an owner's turn.
        var handsOver = job == Job.STREAM || job == Job.SYNC;
        return new ThreadPool(Executors.newFixedThreadPool(threads, ofDisk(factory(job))), handsOver);
    }

    private static ThreadFactory factory(Job job) {
        return switch (job) {
            case STREAM ->
                Thread.ofPlatform().daemon().name("weirlog-stream-", 0).factory();
            case SYNC -> Thread.ofPlatform().name("weirlog-sync-", 0).factory();
            case JOURNAL -> Thread.ofPlatform().name("weirlog-journal").factory();
            case RECOVERY -> Thread.ofPlatform().name("weirlog-open-", 0).factory();
            case DISK_WAIT -> DiskWaitThread::new;
        };
    }

    @Override
    public Timer timer() {
        return new TimerThread();
    }

    @Override
    public LogCleaner cleaner(CleanerConfig config, ReplicationClock clock) {
        return new LogCleaner(config, clock::wallMillis, clock::nanoTime);
    }

    @Override
    public boolean await(CompletableFuture<?> signal, long millisMax) throws InterruptedException, ExecutionException {
        try {
            signal.get(millisMax, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    @Override
    public RandomGenerator random() {
        return ThreadLocalRandom.current();
    }

    @Override
    public long heapBytes() {
        return FixedPool.HEAP_BYTES;
    }

    private record ThreadPool(ExecutorService threads, boolean handsOver) implements Pool {
        private record Step(ThreadPool pool, Runnable task) implements CallerRunsExecutor.Task {
            @Override
            public void here() {
                task.run();
            }

            @Override
            public void elsewhere() {
                pool.execute(task);
            }
        }

        @Override
        public void execute(Runnable task) {
            threads.execute(handsOver ? () -> CallerRunsExecutor.within(task) : task);
        }

        @Override
        public void executeSoon(Runnable task) {
            if (!handsOver || !CallerRunsExecutor.take(new Step(this, task))) {
                execute(task);
            }
        }

        @Override
        public void shutdown() {
            threads.shutdown();
        }

        @Override
        public boolean awaitEnd(long millisMax) throws InterruptedException {
            return threads.awaitTermination(millisMax, TimeUnit.MILLISECONDS);
        }
    }
}
