package io.weirlog.server.network;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a call's tasks one at a time and in order. Quick tasks run on the call's network thread while the call allows
/// that, because waking another thread and coming back costs more than they do. Thread-safe.
///
/// ```
/// the turn is on       it runs                                 then
/// the network thread   the quick tasks that were queued first  a new turn takes the rest
/// another thread       all tasks, until none is left           the next task begins a new turn
/// ```
/// No task runs within the method that submits it, unless an executor does so.
public final class CallTurns implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(CallTurns.class);
    private static final int QUICK_TASKS_A_TURN_MAX = 32;

    private final Executor blocking;
    private final Optional<Executor> network;
    /// The call's flow control bounds it. Its lock also guards `hasTurn`, and is never held during a task.
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();

    private boolean hasTurn;
    private volatile boolean allowsNetwork;
    private boolean isOnNetwork;

    private record Task(Runnable work, boolean isQuick) {}

    /// @param blocking runs the tasks that may wait
    /// @param network see [InboundRequest#networkTurns]
    public CallTurns(Executor blocking, Optional<Executor> network) {
        this.blocking = blocking;
        this.network = network;
    }

    /// Queues a task that may wait.
    @Override
    public void execute(Runnable work) {
        submit(new Task(work, false));
    }

    /// Queues a task that never waits while [#isOnNetwork].
    public void executeQuick(Runnable work) {
        submit(new Task(work, true));
    }

    /// Decides about the quick tasks that have not begun. At first they may not use the network thread.
    public void allowNetwork(boolean allowed) {
        allowsNetwork = allowed && network.isPresent();
    }

    /// Tells the running task whether it has the network thread.
    public boolean isOnNetwork() {
        return isOnNetwork;
    }

    private void submit(Task task) {
        synchronized (tasks) {
            tasks.add(task);
            if (hasTurn) {
                return;
            }
            hasTurn = true;
        }
        beginTurn(task);
    }

    private void beginTurn(Task first) {
        try {
            if (!(suitsNetwork(first) && beginOnNetwork())) {
                blocking.execute(() -> turn(false));
            }
        } catch (RuntimeException | Error e) {
            synchronized (tasks) {
                tasks.remove(first);
                hasTurn = false;
            }
            throw e;
        }
    }

    private boolean suitsNetwork(Task task) {
        return task.isQuick() && allowsNetwork;
    }

    private boolean beginOnNetwork() {
        try {
            network.orElseThrow().execute(() -> turn(true));
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }

    private void turn(boolean onNetwork) {
        isOnNetwork = onNetwork;
        try {
            for (long left = onNetwork ? quickTasksMax() : Long.MAX_VALUE; left > 0; left--) {
                var task = take(onNetwork);
                if (task == null) {
                    break;
                }
                run(task);
            }
        } finally {
            endTurn();
        }
    }

    private int quickTasksMax() {
        synchronized (tasks) {
            return Math.min(tasks.size(), QUICK_TASKS_A_TURN_MAX);
        }
    }

    private @Nullable Task take(boolean onNetwork) {
        synchronized (tasks) {
            var task = tasks.peek();
            return task == null || (onNetwork && !suitsNetwork(task)) ? null : tasks.remove();
        }
    }

    /// An error must reach the log too: the network thread would keep it in a future that nobody reads.
    private static void run(Task task) {
        try {
            task.work().run();
        } catch (RuntimeException | Error e) {
            LOG.error("a task of a call failed", e);
        }
    }

    private void endTurn() {
        Task next;
        synchronized (tasks) {
            next = tasks.peek();
            hasTurn = next != null;
        }
        try {
            if (next != null) {
                beginTurn(next);
            }
        } catch (RejectedExecutionException e) {
            LOG.debug("a call's task was dropped during shutdown", e);
        }
    }
}
