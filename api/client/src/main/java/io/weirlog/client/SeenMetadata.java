package io.weirlog.client;

import java.time.Duration;
import java.util.OptionalLong;

/// Tracks the highest metadata index seen, so that responses from lagging brokers are ignored. Thread-safe.
///
/// Brokers lag only briefly. If responses stay behind for longer, the metadata was rolled back, as by `weirlog metadata
/// force-single`, and the lower index is accepted.
final class SeenMetadata {
    static final Duration LAG_MAX = Duration.ofSeconds(10);

    private long index;
    /// The time of the first stale response since the last current one.
    private OptionalLong behindSinceNanos = OptionalLong.empty();

    /// Records a metadata index from a response.
    synchronized void saw(long seen) {
        if (seen >= index) {
            begin(seen);
        }
    }

    /// Resets the tracked index, even to a lower value.
    synchronized void begin(long first) {
        index = first;
        behindSinceNanos = OptionalLong.empty();
    }

    /// Returns whether to accept a response with this index, and if so records the index.
    ///
    /// @param nowNanos the time on a monotonic clock
    synchronized boolean takes(long answered, long nowNanos) {
        if (answered < index && behindSinceNanos.isEmpty()) {
            behindSinceNanos = OptionalLong.of(nowNanos);
        }
        if (answered < index && nowNanos - behindSinceNanos.orElse(nowNanos) < LAG_MAX.toNanos()) {
            return false;
        }
        begin(answered);
        return true;
    }
}
