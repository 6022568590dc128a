package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// What a voter has learned by asking the others, and applies to their Raft messages. Thread-safe.
///
/// @param apart the voters with another history
/// @param commitEnd the highest that a voter with the same history has reported
record VoterFindings(Set<BrokerId> apart, AtomicLong commitEnd) {
    VoterFindings() {
        this(ConcurrentHashMap.newKeySet(), new AtomicLong());
    }

    void committed(long end) {
        commitEnd.accumulateAndGet(end, Math::max);
    }
}
