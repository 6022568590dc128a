package io.weirlog.cli.bench;

import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Schedules records. With a rate, all send times are fixed at the start and latency counts from the scheduled time,
/// which avoids coordinated omission. Without a rate, the next record is always due.
public final class Pace {
    /// A sleeping thread wakes up about this much too late, so shorter waits spin.
    private static final long SPIN_NANOS = 60_000;

    private final OptionalInt recordsPerSecond;
    private final long beganNanos;
    private long records;

    public Pace(OptionalInt recordsPerSecond) {
        this.recordsPerSecond = recordsPerSecond;
        this.beganNanos = System.nanoTime();
    }

    /// Waits until the next record is due.
    ///
    /// @return the scheduled time, by `System.nanoTime`
    public long awaitNext() {
        if (recordsPerSecond.isEmpty()) {
            return System.nanoTime();
        }
        var dueNanos = beganNanos + dueAfterNanos(records++, recordsPerSecond.getAsInt());
        for (var left = dueNanos - System.nanoTime(); left > 0; left = dueNanos - System.nanoTime()) {
            if (left > SPIN_NANOS) {
                LockSupport.parkNanos(left - SPIN_NANOS);
            } else {
                Thread.onSpinWait();
            }
        }
        return dueNanos;
    }

    /// Computes whole seconds and the remainder separately, to avoid overflow and accumulated rounding errors.
    static long dueAfterNanos(long record, int recordsPerSecond) {
        return TimeUnit.SECONDS.toNanos(record / recordsPerSecond)
                + TimeUnit.SECONDS.toNanos(record % recordsPerSecond) / recordsPerSecond;
    }
}
