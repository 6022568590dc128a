package io.weirlog.replication;

import io.weirlog.replication.execution.ReplicationClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// The system's clock, whose monotonic time a test can set forward.
final class SteppedClock implements ReplicationClock {
    private final AtomicLong stepNanos = new AtomicLong();

    void step(Duration forward) {
        stepNanos.addAndGet(forward.toNanos());
    }

    @Override
    public long nanoTime() {
        return System.nanoTime() + stepNanos.get();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }
}
