package io.weirlog.log;

import io.weirlog.record.BatchFormat;
import io.weirlog.record.TimestampType;

/// How far the times that producers give may be from the time of the append (KIP-937).
///
/// @param nowMillis the time of the append
/// @param beforeMaxMillis how far in the past at most
/// @param afterMaxMillis how far in the future at most
public record TimestampBounds(long nowMillis, long beforeMaxMillis, long afterMaxMillis) {
    /// Bounds that accept any timestamp.
    public static final TimestampBounds NONE = new TimestampBounds(0, Long.MAX_VALUE, Long.MAX_VALUE);

    /// Returns a topic's bounds. With log append time the producers' timestamps are ignored, so they are unbounded.
    public static TimestampBounds of(LogConfig config, long nowMillis) {
        return config.timestampType() == TimestampType.LOG_APPEND_TIME
                ? new TimestampBounds(nowMillis, Long.MAX_VALUE, Long.MAX_VALUE)
                : new TimestampBounds(nowMillis, config.timestampBeforeMaxMillis(), config.timestampAfterMaxMillis());
    }

    /// Returns bounds that also admit what these would admit at another time, for a node that has two clocks.
    public TimestampBounds alsoAt(long otherMillis) {
        return otherMillis == nowMillis
                ? this
                : new TimestampBounds(
                        nowMillis,
                        widened(beforeMaxMillis, nowMillis - otherMillis),
                        widened(afterMaxMillis, otherMillis - nowMillis));
    }

    private static long widened(long maxMillis, long byMillis) {
        return maxMillis + Math.clamp(byMillis, 0, Long.MAX_VALUE - maxMillis);
    }

    /// Whether a timestamp is within the bounds. A missing timestamp (−1) always is.
    public boolean admit(long timestampMillis) {
        if (timestampMillis > nowMillis) {
            return timestampMillis - nowMillis <= afterMaxMillis;
        }
        return timestampMillis == BatchFormat.NO_TIMESTAMP
                || beforeMaxMillis == Long.MAX_VALUE
                || timestampMillis >= nowMillis - beforeMaxMillis;
    }
}
