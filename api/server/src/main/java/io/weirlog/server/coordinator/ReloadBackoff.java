package io.weirlog.server.coordinator;

import io.weirlog.common.Backoff;
import java.util.random.RandomGenerator;

/// How long a coordinator that ended by itself waits for its successor: twice as long each time, since whatever refuses
/// its appends may last, and loading costs. A part of the wait is random, so that partitions which failed together do
/// not load together.
///
/// Not safe for use by several threads.
final class ReloadBackoff {
    /// The bound is short, because clients cannot use the coordinator meanwhile.
    static final Backoff WAIT = new Backoff(100, 3_000);
    /// Who lasted this long begins at the shortest wait again.
    static final long QUIET_MILLIS = 10_000;

    private final RandomGenerator random;
    private int retries;
    private long againAtMillis;

    ReloadBackoff(RandomGenerator random, long nowMillis) {
        this.random = random;
        this.againAtMillis = nowMillis;
    }

    /// To be asked once for each end; between half the current ceiling and all of it.
    ///
    /// @param nowMillis by a clock that never steps
    long nextMillis(long nowMillis) {
        if (nowMillis - againAtMillis >= QUIET_MILLIS) {
            retries = 0;
        }
        var wait = WAIT.jitteredMillis(retries++, random);
        againAtMillis = nowMillis + wait;
        return wait;
    }
}
