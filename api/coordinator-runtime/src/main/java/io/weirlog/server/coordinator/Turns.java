package io.weirlog.server.coordinator;

import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.execution.DiskAffinity;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the turns of one coordinator in order, one at a time. The thread that brings a short turn takes it at the end
/// of its own work ([CallerRunsExecutor]), so a turn never begins inside a shard's turn or under a lock. That thread is
/// then *borrowed*. All other turns run on the coordinator's own thread, which exists only while it has work.
///
/// A borrowed thread serves a network or a disk's syncs. It therefore never waits for another thread's turn, and stops
/// at the first long turn. The appends that its turns cause follow afterwards, all together.
///
/// A thread must hold the token to run turns. After releasing it, the thread checks for new turns, because threads that
/// failed to get the token rely on that.
final class Turns implements Executor, CallerRunsExecutor.Task {
    /// A borrowed thread leaves the turns beyond this number to the own thread.
    static final int BORROWED_TURNS_MAX = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Turns.class);

    private final Executor threads;
    private final Queue<Turn> waiting = new ConcurrentLinkedQueue<>();
    /// The token.
    private final AtomicBoolean taken = new AtomicBoolean();
    /// Whether a borrowed thread holds the token. Guarded by the token.
    private boolean isBorrowed;

    private record Turn(Runnable action, BooleanSupplier isShort) {}

    /// @param threads provides the own thread, which may block
    Turns(Executor threads) {
        this.threads = threads;
    }

    /// Runs the action on the own thread.
    @Override
    public void execute(Runnable action) {
        waiting.add(new Turn(action, () -> false));
        elsewhere();
    }

    /// Runs the action on a borrowed thread if it is short, and otherwise on the own thread.
    ///
    /// @param isShort is asked right before the turn, so it may read the coordinator's state
    void execute(Runnable action, BooleanSupplier isShort) {
        waiting.add(new Turn(action, isShort));
        if (!CallerRunsExecutor.takeOnce(this)) {
            elsewhere();
        }
    }

    /// Runs the action at once on the own thread. A borrowed thread queues it instead. Only a turn may call it.
    void onOwnThread(Runnable action) {
        if (isBorrowed) {
            execute(action);
        } else {
            action.run();
        }
    }

    @Override
    public void here() {
        if (!taken.compareAndSet(false, true)) {
            return;
        }
        isBorrowed = true;
        try {
            if (DiskAffinity.servesOneOfSeveralDisks()) {
                // It must not defer the work of another disk's coordinator.
                CallerRunsExecutor.without(this::runShortTurns);
            } else {
                runShortTurns();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("a coordinator's turn failed", e); // The thread must go on with its own work.
        } finally {
            isBorrowed = false;
            taken.set(false);
        }
        try {
            elsewhere();
        } catch (RejectedExecutionException e) {
            LOG.debug("a coordinator's turns were dropped because the node is stopping", e);
        }
    }

    private void runShortTurns() {
        for (int i = 0; i < BORROWED_TURNS_MAX; i++) {
            var turn = waiting.peek();
            if (turn == null || !turn.isShort().getAsBoolean()) {
                return;
            }
            run(waiting.remove());
        }
    }

    @Override
    public void elsewhere() {
        if (takeForWaiting()) {
            try {
                threads.execute(this::runAll);
            } catch (RuntimeException | Error e) {
                taken.set(false);
                throw e;
            }
        }
    }

    private boolean takeForWaiting() {
        return !waiting.isEmpty() && taken.compareAndSet(false, true);
    }

    private void runAll() {
        do {
            try {
                for (var turn = waiting.poll(); turn != null; turn = waiting.poll()) {
                    run(turn);
                }
            } finally {
                taken.set(false);
            }
        } while (takeForWaiting());
    }

    private static void run(Turn turn) {
        try {
            turn.action().run();
        } catch (RuntimeException e) {
            LOG.error("a coordinator's turn failed", e);
        }
    }
}
