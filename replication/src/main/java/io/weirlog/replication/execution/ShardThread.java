package io.weirlog.replication.execution;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sees that one owner's turns are taken: by whoever brings something and has the time ([CallerRunsExecutor]), else by
/// a thread of its own, which sleeps while there is nothing to do.
///
/// Whoever takes a turn has the token. After giving it back it looks once more whether something has come: who came
/// in vain has relied on that.
final class ShardThread implements Execution.Owner, CallerRunsExecutor.Task {
    private static final Logger LOG = LoggerFactory.getLogger(ShardThread.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(Execution.Turns.TICK_MILLIS);
    /// For so long it goes on ticking when there are no deadlines any more: new ones come soon as a rule.
    private static final int IDLE_TICKS_MAX = 40;
    /// So many turns are taken by somebody else's thread before the own one is woken.
    private static final int TURNS_HERE_MAX = 4;

    private final Execution.Turns turns;
    private final boolean handsOver;
    private final Thread thread;
    /// Set while somebody has the token; for ever once there are no more turns.
    private final AtomicBoolean taken = new AtomicBoolean();

    private volatile boolean hasDeadlines;
    private volatile boolean ticking;
    private volatile boolean parked;
    private volatile boolean closing;
    private volatile boolean dead;
    /// Of the own thread's last attempt.
    private boolean tookTurn;

    /// @param handsOver whether others may take turns
    ShardThread(int number, Execution.Turns turns, boolean handsOver) {
        this.turns = turns;
        this.handsOver = handsOver;
        this.thread = Thread.ofPlatform().name("weirlog-shard-" + number).start(this::run);
    }

    @Override
    public void wake() {
        if (!handsOver || !CallerRunsExecutor.takeOnce(this)) {
            elsewhere();
        }
    }

    @Override
    public void wakeOwnThread() {
        elsewhere();
    }

    @Override
    public void elsewhere() {
        // The queues' own index updates are full fences, so either this sees `parked` or the thread sees the
        // element.
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void here() {
        for (int i = 0; i < TURNS_HERE_MAX && !turns.isEmpty(); i++) {
            if (!turn()) {
                return; // Whoever has the token looks once more.
            }
        }
        if (!turns.isEmpty() || (hasDeadlines && !ticking)) {
            elsewhere();
        }
    }

    /// Takes one turn; false if somebody else is at it, or there are no more.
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
            idleTicks = hasDeadlines ? 0 : idleTicks + 1;
            park(idleTicks < IDLE_TICKS_MAX);
        }
    }

    /// Also does what follows from the turn, as other threads do: the written batches are still in this processor's
    /// cache when they are read for the followers.
    private boolean ownTurn() {
        if (!handsOver) {
            return turn();
        }
        try {
            CallerRunsExecutor.within(() -> tookTurn = turn());
        } catch (RuntimeException | Error e) {
            // The turn itself throws nothing, and its partitions still need this thread.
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
