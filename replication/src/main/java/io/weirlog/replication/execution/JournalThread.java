package io.weirlog.replication.execution;

import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The thread that syncs a disk's journal. Between two syncs it runs the turns that network threads have asked for.
///
/// So a small append is written and synced after one wake-up, and all that arrives during a sync wakes no thread, and
/// is then written, sent and answered as one piece. That is worth the wait only while syncs are quick.
final class JournalThread implements Execution.Pool {
    /// Further shards use their own threads, so that a broker with many processors can use them.
    private static final int SHARDS_MAX = 4;
    /// The disk counts as slow after this many slow syncs in a row. Fewer may have waited for a processor.
    private static final int SLOW_SYNCS_MAX = 8;
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    /// No turn begins to wait for a task that has run this long.
    private static final long STUCK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final ExecutorService thread;
    private final Queue<CallerRunsExecutor.Task> shards = new ArrayBlockingQueue<>(SHARDS_MAX);
    private final AtomicBoolean isAsked = new AtomicBoolean();
    private volatile boolean isBusy;
    private volatile long patientUntilNanos;
    private int slowSyncs;

    JournalThread(ThreadFactory threads) {
        this.thread = Executors.newSingleThreadExecutor(threads);
    }

    /// Runs a shard's turn soon. Returns false if the caller must wake the shard's own thread instead.
    boolean offer(CallerRunsExecutor.Task shard) {
        var isLate = isBusy && System.nanoTime() - patientUntilNanos > 0;
        if (isLate || !(shards.contains(shard) || shards.offer(shard))) {
            return false;
        }
        try {
            if (isAsked.compareAndSet(false, true)) {
                thread.execute(() -> run(this::takeTurns, STUCK_NANOS));
            }
            return true;
        } catch (RejectedExecutionException e) {
            isAsked.set(false); // Otherwise later turns would wait for the stopped thread.
            return false;
        }
    }

    private void takeTurns() {
        isAsked.set(false);
        for (var shard = shards.poll(); shard != null; shard = shards.poll()) {
            CallerRunsExecutor.takeOnce(shard);
        }
    }

    @Override
    public void execute(Runnable sync) {
        thread.execute(() -> run(() -> timed(sync), slowSyncs < SLOW_SYNCS_MAX ? STUCK_NANOS : 0));
    }

    private void timed(Runnable sync) {
        var begunNanos = System.nanoTime();
        sync.run();
        slowSyncs = System.nanoTime() - begunNanos < SLOW_NANOS ? 0 : Math.min(SLOW_SYNCS_MAX, slowSyncs + 1);
        takeTurns();
    }

    private void run(Runnable task, long patienceNanos) {
        patientUntilNanos = System.nanoTime() + patienceNanos;
        isBusy = true;
        try {
            CallerRunsExecutor.within(task);
        } finally {
            isBusy = false;
        }
    }

    @Override
    public void executeSoon(Runnable task) {
        execute(task);
    }

    @Override
    public void shutdown() {
        thread.shutdown();
    }

    @Override
    public boolean awaitEnd(long millisMax) throws InterruptedException {
        return thread.awaitTermination(millisMax, TimeUnit.MILLISECONDS);
    }
}
