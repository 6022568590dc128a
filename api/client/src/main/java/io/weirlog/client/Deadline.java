package io.weirlog.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// The end of a call that waits several times.
record Deadline(long nanos) {
    static Deadline after(Duration timeout) {
        return new Deadline(System.nanoTime() + TimeUnit.NANOSECONDS.convert(timeout));
    }

    Duration remaining() {
        return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
    }
}
