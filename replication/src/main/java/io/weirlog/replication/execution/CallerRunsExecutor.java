package io.weirlog.replication.execution;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a task on the calling thread if that thread has nothing else to do. Waking another thread takes longer than
/// most tasks.
///
/// Deferred tasks run at the end of the caller's work, after it has released its locks. If they take too long, the
/// rest go to their own threads.
public final class CallerRunsExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(CallerRunsExecutor.class);
    /// Of each thread that has ever done such work, for the next time.
    private static final ThreadLocal<@Nullable CallerRunsExecutor> OF_THREAD = new ThreadLocal<>();
    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1);

    private final ArrayDeque<Task> tasks = new ArrayDeque<>();
    private boolean working;

    private CallerRunsExecutor() {}

    /// Something that any thread may do, as long as it has the time.
    interface Task {
        /// Does it, or sees that somebody else is at it. Throws nothing.
        void here();

        /// Leaves it to the thread that is there for it.
        void elsewhere();
    }

    /// Does `work`, and then what that would have left to other threads. To be called without holding any lock.
    public static void within(Runnable work) {
        var own = OF_THREAD.get();
        if (own == null) {
            own = new CallerRunsExecutor();
            OF_THREAD.set(own);
        }
        if (own.working) {
            work.run();
            return;
        }
        own.working = true;
        try {
            work.run();
            own.finish();
        } finally {
            own.working = false;
            own.leaveAll();
        }
    }

    private void leaveAll() {
        if (!tasks.isEmpty()) {
            // They may begin work of their own here.
            var left = List.copyOf(tasks);
            tasks.clear();
            left.forEach(CallerRunsExecutor::leave);
        }
    }

    /// Whatever becomes of one, the others wait for nobody else.
    private static void leave(Task task) {
        try {
            task.elsewhere();
        } catch (RejectedExecutionException e) {
            LOG.debug("a task was dropped during shutdown", e);
        } catch (RuntimeException e) {
            LOG.error("a deferred task failed", e);
        }
    }

    /// Runs a task once this thread has done what it is at, so that no lock or turn is held meanwhile; at once if
    /// it is at nothing.
    public static void afterwards(Runnable task) {
        if (!take(new Own(task))) {
            task.run();
        }
    }

    /// Nobody else may do it.
    private record Own(Runnable task) implements Task {
        @Override
        public void here() {
            task.run();
        }

        @Override
        public void elsewhere() {
            task.run();
        }
    }

    /// Puts a task off to the end of what this thread is at; false if it has to be handed over.
    static boolean take(Task task) {
        var own = OF_THREAD.get();
        return own != null && own.working && own.tasks.add(task);
    }

    /// As [#take], for a task that does all that there is by then: twice in a row is once too often.
    static boolean takeOnce(Task task) {
        var own = OF_THREAD.get();
        return own != null && own.working && (task.equals(own.tasks.peekLast()) || own.tasks.add(task));
    }

    private void finish() {
        var begunNanos = tasks.isEmpty() ? 0 : System.nanoTime();
        for (var task = tasks.poll(); task != null; task = tasks.poll()) {
            task.here();
            if (!tasks.isEmpty() && System.nanoTime() - begunNanos > NANOS_MAX) {
                return;
            }
        }
    }
}
