package io.weirlog.replication.core;

import io.weirlog.common.Invariant;

/// Numbers a follower's attempts to follow one partition. Each answer carries its session, so that a message for an
/// earlier attempt never changes the log (KAFKA-13207).
///
/// A broker incarnation never reuses a number, even if a replica is removed and added again while messages of its old
/// sessions are in flight.
public record StreamSession(long value) {
    private static final int ATTEMPT_BITS = 32;

    public StreamSession {
        Invariant.check(value >= 0, "negative session %s", value);
    }

    /// Returns the session that precedes the first one that a new replica may use.
    ///
    /// @param taken the number of replicas that this broker incarnation has hosted before this one
    public static StreamSession afterReplicas(int taken) {
        Invariant.check(taken >= 0, "negative number of replicas %s", taken);
        return new StreamSession((long) taken << ATTEMPT_BITS);
    }

    public StreamSession next() {
        return new StreamSession(value + 1);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
