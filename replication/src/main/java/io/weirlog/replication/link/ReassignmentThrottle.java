package io.weirlog.replication.link;

import io.weirlog.replication.core.TokenBucket;
import java.util.function.LongSupplier;

/// Enforces `reassignment.bytes.per.second`, the total rate at which this broker sends to replicas that are being
/// added. In-sync replicas are not throttled. Thread-safe.
public final class ReassignmentThrottle {
    private static final long KEPT_MILLIS = 200;

    private final LongSupplier nanoTime;
    private TokenBucket bucket;

    public ReassignmentThrottle(long bytesPerSecond, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.bucket = new TokenBucket(bytesPerSecond, KEPT_MILLIS, nanoTime.getAsLong());
    }

    public synchronized void setRate(long bytesPerSecond) {
        bucket = new TokenBucket(bytesPerSecond, KEPT_MILLIS, nanoTime.getAsLong());
    }

    /// Takes the whole accrued allowance, in bytes.
    synchronized long take() {
        return bucket.take(nanoTime.getAsLong());
    }
}
