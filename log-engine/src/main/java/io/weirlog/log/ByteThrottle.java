package io.weirlog.log;

import java.util.Optional;
import java.util.OptionalLong;

/// Limits the combined byte rate of several threads. It reads no clock and never sleeps.
public final class ByteThrottle {
    private static final double NANOS_PER_SECOND = 1e9;
    /// Waits up to this long are skipped, because they cost more than they smooth.
    private static final long AHEAD_NANOS_MAX = 100_000_000;

    private final long bytesPerSecondMax;
    /// The time at which the rate covers all bytes taken so far.
    private long paidNanos;

    public ByteThrottle(long bytesPerSecondMax, long nowNanos) {
        this.bytesPerSecondMax = bytesPerSecondMax;
        this.paidNanos = nowNanos;
    }

    /// Returns a throttle if there is a rate.
    public static Optional<ByteThrottle> of(OptionalLong bytesPerSecondMax, long nowNanos) {
        return bytesPerSecondMax.stream()
                .mapToObj(rate -> new ByteThrottle(rate, nowNanos))
                .findFirst();
    }

    /// Charges the bytes, and returns the nanoseconds that the caller must wait.
    public synchronized long take(long bytes, long nowNanos) {
        var nanos = (long) (bytes * NANOS_PER_SECOND / bytesPerSecondMax);
        paidNanos = (paidNanos - nowNanos < 0 ? nowNanos : paidNanos) + nanos;
        var waitNanos = paidNanos - nowNanos;
        return waitNanos <= AHEAD_NANOS_MAX ? 0 : waitNanos;
    }
}
