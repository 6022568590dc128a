package io.weirlog.server.coordinator;

import io.weirlog.common.Backoff;
import java.util.random.RandomGenerator;

/// The delay before a coordinator that ended by itself is reloaded. It doubles each time, because the cause may persist
/// and loading is expensive. Jitter keeps partitions that failed together from loading together.
///
/// Not safe for use by several threads.
final class ReloadBackoff {
    /// The bound is short, because clients cannot use the coordinator meanwhile.
    static final Backoff WAIT = new Backoff(100, 3_000);
    /// The backoff resets after a coordinator has run this long.
    static final long QUIET_MILLIS = 10_000;

    private final RandomGenerator random;
    private int retries;
    private long againAtMillis;

    ReloadBackoff(RandomGenerator random, long nowMillis) {
        this.random = random;
        this.againAtMillis = nowMillis;
    }

    /// Returns a delay between half the current ceiling and all of it. Call it once each time a coordinator ends.
    ///
    /// @param nowMillis the time on a monotonic clock
    long nextMillis(long nowMillis) {
        if (nowMillis - againAtMillis >= QUIET_MILLIS) {
            retries = 0;
        }
        var wait = WAIT.jitteredMillis(retries++, random);
        againAtMillis = nowMillis + wait;
        return wait;
    }
}
