package io.weirlog.cli.canary;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Measures the time during which this process ran, so that its own pauses are no outages of the cluster. Thread-safe.
final class RunningClock implements AutoCloseable {
    /// The ticker reads the clock far more often than this, so a longer step is a pause.
    private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier monotonic;
    private final InstantSource wall;
    private final Thread ticker =
            Thread.ofPlatform().daemon().name("weirlog-canary-clock").unstarted(this::tick);
    private long readNanos;
    private long runningNanos;

    RunningClock(LongSupplier monotonic, InstantSource wall) {
        this.monotonic = monotonic;
        this.wall = wall;
        readNanos = monotonic.getAsLong();
        ticker.start();
    }

    private void tick() {
        while (!Thread.currentThread().isInterrupted()) {
            nanos();
            LockSupport.parkNanos(STEP_NANOS_MAX / 10);
        }
    }

    synchronized long nanos() {
        long nowNanos = monotonic.getAsLong();
        runningNanos += Math.min(nowNanos - readNanos, STEP_NANOS_MAX);
        readNanos = nowNanos;
        return runningNanos;
    }

    /// Returns the time by which records expire. It also advances while the machine is suspended.
    long wallMillis() {
        return wall.millis();
    }

    @Override
    public void close() {
        ticker.interrupt();
    }
}
