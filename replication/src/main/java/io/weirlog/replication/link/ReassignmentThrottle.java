package io.weirlog.replication.link;

import io.weirlog.scheduler.TokenBucket;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Enforces `reassignment.bytes.per.second`, the total rate at which this broker sends to replicas that are being
/// added. In-sync replicas are not throttled. Thread-safe.
public final class ReassignmentThrottle {
    private static final Duration BURST = Duration.ofMillis(200);

    private final LongSupplier nanoTime;
    private TokenBucket bucket;

    public ReassignmentThrottle(long bytesPerSecond, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.bucket = emptyBucket(bytesPerSecond, nanoTime.getAsLong());
    }

    public synchronized void setRate(long bytesPerSecond) {
        bucket = emptyBucket(bytesPerSecond, nanoTime.getAsLong());
    }

    /// Takes the whole accrued allowance, in bytes.
    synchronized long take() {
        return drain(bucket, nanoTime.getAsLong());
    }

    private static TokenBucket emptyBucket(long bytesPerSecond, long nowNanos) {
        var bucket = new TokenBucket((double) bytesPerSecond, Duration.ofSeconds(1), BURST, nowNanos);
        drain(bucket, nowNanos);
        return bucket;
    }

    private static long drain(TokenBucket bucket, long nowNanos) {
        long bytes = Math.max(0, (long) bucket.balance(nowNanos));
        bucket.charge(nowNanos, bytes);
        return bytes;
    }
}
