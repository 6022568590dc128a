package io.weirlog.replication.execution;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one owner's turns. A thread of the owner's disk that submits work runs the turn itself if it has time
/// ([CallerRunsExecutor]), and a network thread offers it to the [JournalThread]. All other turns run on a dedicated
/// thread, which parks while idle.
///
/// A thread must hold the token to run a turn. After releasing it, the thread checks for new work, because threads that
/// failed to get the token rely on that.
final class ShardThread implements Execution.Owner, CallerRunsExecutor.Task {
    private static final Logger LOG = LoggerFactory.getLogger(ShardThread.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(Execution.Turns.TICK_MILLIS);
    /// The number of ticks for which the thread keeps ticking without deadlines, because new ones usually come soon.
    private static final int IDLE_TICKS_MAX = 40;
    /// The maximum number of turns that a calling thread runs before it wakes the dedicated thread.
    private static final int TURNS_HERE_MAX = 4;

    private final Execution.Turns turns;
    private final BooleanSupplier callerMayTurn;
    private final Predicate<CallerRunsExecutor.Task> journalTakes;
    private final Runnable offer = this::offerToJournal;
    private final Thread thread;
    /// The token: set while a thread runs a turn, and permanently once the owner has closed or died.
    private final AtomicBoolean taken = new AtomicBoolean();

    private volatile boolean hasDeadlines;
    /// Whether a network thread has brought work since the last tick.
    private volatile boolean wasOffered;
    private volatile boolean ticking;
    private volatile boolean parked;
    private volatile boolean closing;
    private volatile boolean dead;
    /// Whether the dedicated thread's last attempt ran a turn.
    private boolean tookTurn;

    /// @param callerMayTurn whether the current thread may run turns for the work that it submits
    /// @param journalTakes see [JournalThread#offer]
    ShardThread(
            Execution.Turns turns,
            ThreadFactory threads,
            BooleanSupplier callerMayTurn,
            Predicate<CallerRunsExecutor.Task> journalTakes) {
        this.journalTakes = journalTakes;
        this.turns = turns;
        this.callerMayTurn = callerMayTurn;
        this.thread = threads.newThread(this::run);
        thread.start();
    }

    @Override
    public void wake() {
        // A thread of another disk may hang before it gets to its deferred tasks.
        var isDeferred = callerMayTurn.getAsBoolean()
                ? CallerRunsExecutor.takeOnce(this)
                : !DiskAffinity.servesOneOfSeveralDisks() && CallerRunsExecutor.afterwardsOnce(offer);
        if (!isDeferred) {
            elsewhere();
        }
    }

    /// The dedicated thread must be ticking, so that it takes the turn if the journal's thread gets stuck.
    private void offerToJournal() {
        wasOffered = true;
        if (!ticking || !journalTakes.test(this)) {
            elsewhere();
        }
    }

    @Override
    public void wakeOwnThread() {
        elsewhere();
    }

    @Override
    public void elsewhere() {
        // The queues' index updates are full fences, so either this sees `parked` or the thread sees the element.
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void here() {
        for (int i = 0; i < TURNS_HERE_MAX && !turns.isEmpty(); i++) {
            if (!turn()) {
                return; // The thread that holds the token checks for new work after releasing it.
            }
        }
        if (!turns.isEmpty() || (hasDeadlines && !ticking)) {
            elsewhere();
        }
    }

    /// Runs one turn. Returns false if another thread holds the token, or the owner has closed or died.
    private boolean turn() {
        if (!taken.compareAndSet(false, true)) {
            return false;
        }
        try {
            turns.turn();
            hasDeadlines = turns.hasDeadlines();
        } catch (Throwable e) {
            dead = true;
            LockSupport.unpark(thread);
            turns.died(e);
            return false;
        }
        taken.set(false);
        return true;
    }

    private void run() {
        int idleTicks = 0;
        while (!dead && (!closing || !turns.isEmpty() || !taken.compareAndSet(false, true))) {
            if (ownTurn() && !turns.isEmpty()) {
                continue;
            }
            idleTicks = hasDeadlines || wasOffered ? 0 : idleTicks + 1;
            wasOffered = false;
            park(idleTicks < IDLE_TICKS_MAX);
        }
    }

    /// Runs a turn on the dedicated thread, and then its deferred tasks. The written batches are thus still in this
    /// processor's cache when they are read for the followers.
    private boolean ownTurn() {
        try {
            CallerRunsExecutor.within(() -> tookTurn = turn());
        } catch (RuntimeException | Error e) {
            // Only a deferred task can throw here. Keep running, because the partitions still need this thread.
            LOG.error(
                    "a task that followed a turn of {} failed",
                    Thread.currentThread().getName(),
                    e);
        }
        return tookTurn;
    }

    private void park(boolean tick) {
        ticking = tick;
        parked = true;
        if ((turns.isEmpty() || taken.get()) && !dead) {
            if (tick || hasDeadlines || closing) {
                LockSupport.parkNanos(this, closing ? TICK_NANOS / 50 : TICK_NANOS);
            } else {
                LockSupport.park(this);
            }
        }
        parked = false;
    }

    @Override
    public void await(CompletableFuture<?> task) throws InterruptedException, ExecutionException {
        task.get();
    }

    @Override
    public void close() {
        closing = true;
        LockSupport.unpark(thread);
        try {
            if (!thread.join(Duration.ofSeconds(30))) {
                LOG.error("{} did not end within 30 s", thread.getName());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
