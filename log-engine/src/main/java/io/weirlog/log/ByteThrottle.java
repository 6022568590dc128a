package io.weirlog.log;

import io.weirlog.scheduler.TokenBucket;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/// Limits the combined byte rate of several threads. It reads no clock and never sleeps.
public final class ByteThrottle {
    /// Waits up to this long are skipped, because they cost more than they smooth.
    private static final long AHEAD_NANOS_MAX = 100_000_000;

    private final TokenBucket bucket;

    public ByteThrottle(long bytesPerSecondMax, long nowNanos) {
        this.bucket = new TokenBucket((double) bytesPerSecondMax, Duration.ofSeconds(1), Duration.ZERO, nowNanos);
    }

    /// Returns a throttle if there is a rate.
    public static Optional<ByteThrottle> of(OptionalLong bytesPerSecondMax, long nowNanos) {
        return bytesPerSecondMax.stream()
                .mapToObj(rate -> new ByteThrottle(rate, nowNanos))
                .findFirst();
    }

    /// Charges the bytes, and returns the nanoseconds that the caller must wait.
    public long take(long bytes, long nowNanos) {
        long waitNanos = bucket.charge(nowNanos, bytes);
        return waitNanos <= AHEAD_NANOS_MAX ? 0 : waitNanos;
    }
}
