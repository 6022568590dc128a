package io.weirlog.log;

import java.util.OptionalLong;

/// The part of a node's wall clock that retention trusts. Pure; not thread-safe.
///
/// A correct clock is never held back. But a jump ahead, against the monotonic clock or the time stored before a
/// restart, must not empty every log at once. Retention follows a jump by one hour per check, which leaves time to
/// correct it. The expected time follows a clock that is set back at the same pace, so that a corrected jump does not
/// hide the next one.
public final class RetentionClock {
    static final long STEP_MILLIS_MAX = 60 * 60 * 1000;

    /// A jump that has lasted this long is trusted. Otherwise a node that began in 1970 would need a year.
    static final long DISTRUST_MILLIS_MAX = 24 * STEP_MILLIS_MAX;

    private OptionalLong expectedMillis;
    private long lookMonotonicMillis;
    /// The last check at which the wall clock was at most a step ahead of the expected time.
    private long notAheadMonotonicMillis;
    /// The last check at which the wall clock was at most a step behind.
    private long notBehindMonotonicMillis;

    /// @param storedMillis [#latestMillis] before the restart; empty if there is none
    public RetentionClock(OptionalLong storedMillis, long monotonicMillis) {
        this.expectedMillis = storedMillis;
        this.lookMonotonicMillis = monotonicMillis;
        this.notAheadMonotonicMillis = monotonicMillis;
        this.notBehindMonotonicMillis = monotonicMillis;
    }

    /// Returns the time by which records expire, which is never after `wallMillis`.
    public long trustedNow(long wallMillis, long monotonicMillis) {
        var expected = expectedMillis.isPresent()
                ? expectedMillis.getAsLong() + monotonicMillis - lookMonotonicMillis
                : wallMillis;
        var sinceMillis = wallMillis > expected ? notAheadMonotonicMillis : notBehindMonotonicMillis;
        var followed = monotonicMillis - sinceMillis >= DISTRUST_MILLIS_MAX
                ? wallMillis
                : Math.clamp(wallMillis, expected - STEP_MILLIS_MAX, expected + STEP_MILLIS_MAX);
        if (wallMillis <= followed) {
            notAheadMonotonicMillis = monotonicMillis;
        }
        if (wallMillis >= followed) {
            notBehindMonotonicMillis = monotonicMillis;
        }
        lookMonotonicMillis = monotonicMillis;
        expectedMillis = OptionalLong.of(followed);
        return Math.min(wallMillis, followed);
    }

    /// Returns the value to store for the next start; empty before a new node's first check.
    public OptionalLong latestMillis() {
        return expectedMillis;
    }
}
