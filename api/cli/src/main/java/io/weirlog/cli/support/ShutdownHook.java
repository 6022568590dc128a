package io.weirlog.cli.support;

/// Runs a task if a signal ends the process before this is closed.
public final class ShutdownHook implements AutoCloseable {
    private final Thread thread;

    public ShutdownHook(String threadName, Runnable task) {
        thread = Thread.ofPlatform().name(threadName).unstarted(task);
        Runtime.getRuntime().addShutdownHook(thread);
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException exiting) {
            // The task is already running.
        }
    }
}
