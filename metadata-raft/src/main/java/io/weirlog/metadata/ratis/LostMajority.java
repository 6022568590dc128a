package io.weirlog.metadata.ratis;

import java.util.Collection;

/// Decides when a leader steps down because no majority answers. Ratis would do so after one election timeout, also
/// when the followers or its own process were only short of processor time. Nothing is committed or read without a
/// majority, so safety does not depend on this timer.
final class LostMajority {
    /// This leaves brokers half of a default session to find a successor that the other voters have elected.
    private static final long SILENCE_MILLIS_MIN = 1_500;

    private long answeredMillis = Long.MIN_VALUE;

    /// Returns how long a majority has been silent, counting the leader as one that answers.
    ///
    /// @param others the silence of each other voter
    static long silenceMillis(Collection<Long> others) {
        int needed = (others.size() + 1) / 2;
        return others.stream().sorted().limit(needed).reduce(0L, Math::max);
    }

    /// Returns whether to step down now.
    ///
    /// @param runningMillis a clock that stands still while this process does
    /// @param silenceMillis the majority's silence by the real clock; 0 if this voter does not lead
    boolean step(long runningMillis, long silenceMillis, int electionMillis) {
        answeredMillis = Math.max(answeredMillis, runningMillis - silenceMillis);
        return runningMillis - answeredMillis >= Math.max(SILENCE_MILLIS_MIN, electionMillis);
    }
}
