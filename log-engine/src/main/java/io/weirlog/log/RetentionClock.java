package io.weirlog.log;

import java.util.OptionalLong;

/// The part of a node's wall clock that retention trusts. Pure; not thread-safe.
///
/// A clock that works is never held back. One that jumps ahead by ten days, against the monotonic clock or the time
/// stored before a restart, must not empty every log at once. Retention follows it by an hour for each look, which
/// leaves time to set it right.
public final class RetentionClock {
    static final long STEP_MILLIS_MAX = 60 * 60 * 1000;

    /// A jump that has lasted this long is trusted. Otherwise a node that began in 1970 would need a year.
    static final long DISTRUST_MILLIS_MAX = 24 * STEP_MILLIS_MAX;

    private OptionalLong expectedMillis;
    private long lookMonotonicMillis;
    private long agreedMonotonicMillis;

    /// @param storedMillis [#latestMillis] before the restart; empty if there is none
    public RetentionClock(OptionalLong storedMillis, long monotonicMillis) {
        this.expectedMillis = storedMillis;
        this.lookMonotonicMillis = monotonicMillis;
        this.agreedMonotonicMillis = monotonicMillis;
    }

    /// Returns the time by which records expire, which is never after `wallMillis`.
    public long trustedNow(long wallMillis, long monotonicMillis) {
        var expected = expectedMillis.isPresent()
                ? expectedMillis.getAsLong() + monotonicMillis - lookMonotonicMillis
                : wallMillis;
        var trusted = monotonicMillis - agreedMonotonicMillis >= DISTRUST_MILLIS_MAX
                ? wallMillis
                : Math.min(wallMillis, expected + STEP_MILLIS_MAX);
        if (trusted == wallMillis) {
            agreedMonotonicMillis = monotonicMillis;
        }
        lookMonotonicMillis = monotonicMillis;
        // A clock that was set back may return to where it was: that is no jump.
        expectedMillis = OptionalLong.of(Math.max(expected, trusted));
        return trusted;
    }

    /// The value to store for the next start; empty before the first look of a new node.
    public OptionalLong latestMillis() {
        return expectedMillis;
    }
}
