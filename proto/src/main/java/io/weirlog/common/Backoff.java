package io.weirlog.common;

import java.util.random.RandomGenerator;

/// A delay that doubles with each retry, up to a bound. It has no clock and no state: the caller counts the retries.
public record Backoff(long firstMillis, long millisMax) {
    private static final double GRADUAL_GROWTH = 1.25;

    /// Returns the delay after `retries` earlier delays: `firstMillis` for none.
    public long millis(int retries) {
        var doublings = Math.max(retries, 0);
        var overflows = firstMillis > 0 && doublings >= Long.numberOfLeadingZeros(firstMillis);
        return overflows ? millisMax : Math.min(millisMax, firstMillis << doublings);
    }

    /// As [#millis], but each delay is only a quarter longer than the one before. It suits a wait for a new leader: a
    /// doubling delay can make the caller wait twice as long as the outage lasted.
    public long gradualMillis(int retries) {
        return Math.min(millisMax, (long) (firstMillis * StrictMath.pow(GRADUAL_GROWTH, Math.max(retries, 0))));
    }

    /// Returns between half of [#millis] and all of it, so that callers which failed together do not retry together.
    public long jitteredMillis(int retries, RandomGenerator random) {
        var half = millis(retries) / 2;
        return half + random.nextLong(half + 1);
    }
}
