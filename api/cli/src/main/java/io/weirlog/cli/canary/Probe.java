package io.weirlog.cli.canary;

import java.time.Duration;

/// Repeats one check on a thread of its own, so that a check that hangs delays no other.
abstract class Probe {
    private static final Duration STOP_MAX = Duration.ofSeconds(5);

    final RunningClock clock;
    final Availability availability;
    private final Thread thread = Thread.ofVirtual().name("weirlog-canary").unstarted(this::run);
    private volatile boolean stopped;

    Probe(String name, RunningClock clock) {
        this.clock = clock;
        availability = new Availability(name, clock.nanos());
    }

    /// Does the next piece of work, and waits a bounded time for more.
    abstract void step();

    /// Frees the resources of [#step], on its thread.
    void release() {}

    final void start() {
        thread.start();
    }

    private void run() {
        try {
            while (!stopped) {
                step();
            }
        } finally {
            Thread.interrupted();
            release();
        }
    }

    final void stop() {
        stopped = true;
        thread.interrupt();
        try {
            thread.join(STOP_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
