package io.weirlog.log;

/// Runs a task once, after a delay, on any thread. The caller that opens a log supplies it.
@FunctionalInterface
public interface DelayedTasks {
    /// Ignores the delay and runs every task at once, on the caller's thread.
    DelayedTasks AT_ONCE = (task, delayMillis) -> task.run();

    /// @param task does not throw
    void schedule(Runnable task, long delayMillis);
}
