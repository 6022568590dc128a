package io.weirlog.cli.support;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Delays the exit after a signal such as Ctrl-C, so that a command can print its results so far.
public final class Interruption implements AutoCloseable {
    private static final long SECONDS_MAX = 15;

    private final ResultStream out;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final ShutdownHook hook = new ShutdownHook("weirlog-interrupted", this::awaitEnd);
    private volatile boolean requested;

    public Interruption(ResultStream out) {
        this.out = out;
    }

    /// Returns whether a signal has asked the command to stop.
    public boolean isRequested() {
        return requested;
    }

    private void awaitEnd() {
        requested = true;
        try {
            ended.await(SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        out.flush();
        ended.countDown();
        hook.close();
    }
}
