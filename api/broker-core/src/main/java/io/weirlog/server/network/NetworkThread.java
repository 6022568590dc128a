package io.weirlog.server.network;

import io.netty.util.concurrent.AbstractEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.execution.DiskAffinity;
import io.weirlog.server.Timers;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// Passes tasks to an event loop, and wakes it once for all that the caller's current work submits. One sync answers
/// many appends, and the loop would otherwise fall asleep between their answers.
///
/// Each task is queued at once, so a loop that is awake anyway does not wait for the caller.
public record NetworkThread(EventExecutor loop) implements Executor {
    private record WakeUp(EventExecutor loop) implements Runnable {
        @Override
        public void run() {
            Timers.tryExecute(loop, () -> {});
        }
    }

    @Override
    public void execute(Runnable task) {
        if (!loop.inEventLoop()
                && loop instanceof AbstractEventExecutor lazy
                && CallerRunsExecutor.afterwardsOnce(new WakeUp(loop))) {
            lazy.lazyExecute(task);
        } else {
            loop.execute(task);
        }
    }

    /// As [#executeForAnyDisk], for work that may follow itself without end. The loop runs newly queued tasks for up to
    /// a second before it looks at its sockets again, but takes scheduled ones only after such a look.
    ///
    /// @throws RejectedExecutionException if the loop is stopping, because it then drops scheduled tasks
    void executeAfterOthers(Runnable task) {
        if (loop.isShuttingDown()) {
            throw new RejectedExecutionException("the network thread is stopping");
        }
        if (loop.inEventLoop()) {
            var _ = loop.schedule(task, 0, TimeUnit.NANOSECONDS);
        } else {
            executeForAnyDisk(task);
        }
    }

    /// As [#execute], for a task that may serve other disks than the caller's, such as a fetch. A thread of one of
    /// several disks wakes the loop at once, because the rest of its turn may hang.
    public void executeForAnyDisk(Runnable task) {
        if (DiskAffinity.servesOneOfSeveralDisks()) {
            loop.execute(task);
        } else {
            execute(task);
        }
    }
}
