package io.weirlog.replication.core;

import io.weirlog.common.Invariant;

/// A rate limiter that accrues tokens at a steady rate. Unused tokens accumulate up to a bound, which limits the burst
/// after a pause.
///
/// Any interval yields at most `rate * time + bound` tokens.
public final class TokenBucket {
    private static final double NANOS_PER_SECOND = 1e9;

    private final long perSecond;
    private final long nanosMax;
    private long nowNanos;
    /// The time that has not been turned into tokens yet. It is carried over, so that rounding loses nothing.
    private long unusedNanos;

    /// @param keptMillis the bound, as the time in which that many tokens accrue
    public TokenBucket(long perSecond, long keptMillis, long nowNanos) {
        Invariant.check(perSecond > 0 && keptMillis > 0, "%s tokens a second, kept for %s ms", perSecond, keptMillis);
        this.perSecond = perSecond;
        this.nanosMax = keptMillis * 1_000_000;
        this.nowNanos = nowNanos;
    }

    /// Takes all available tokens and returns their number.
    public long take(long atNanos) {
        Invariant.check(atNanos - nowNanos >= 0, "time goes back from %s to %s", nowNanos, atNanos);
        unusedNanos = Math.min(nanosMax, unusedNanos + (atNanos - nowNanos));
        nowNanos = atNanos;
        long tokens = (long) (perSecond * (unusedNanos / NANOS_PER_SECOND));
        // Round up, so that no token is issued twice.
        unusedNanos = Math.max(0, unusedNanos - (long) Math.ceil(tokens * NANOS_PER_SECOND / perSecond));
        return tokens;
    }
}
