package io.weirlog.server.node;

import io.weirlog.server.explain.Voters;
import java.util.Optional;

/// Decides whether a stopping controller waits for the others. Pure.
///
/// An election may need this node's vote, and only its winner knows who is in sync. So the node waits for it, but not
/// for long: the last nodes of a cluster that stops as a whole elect nobody.
final class StopWait {
    /// The election timeout grows to at most this multiple.
    private static final int ELECTION_TIMEOUTS_MAX = 8;

    private final int node;
    private final long electionMillisMax;
    private long activeMillis;

    StopWait(int node, long electionTimeoutMillis) {
        this.node = node;
        this.electionMillisMax = ELECTION_TIMEOUTS_MAX * electionTimeoutMillis;
    }

    /// @param voters empty if no active controller answers
    boolean continues(Optional<Voters> voters, long waitedMillis) {
        if (voters.isEmpty()) {
            return waitedMillis - activeMillis < electionMillisMax;
        }
        activeMillis = waitedMillis;
        // A new active controller counts all others as silent until they answer, and this node is about to.
        var silent = voters.get().silent().stream().filter(id -> id != node).toList();
        return !new Voters(voters.get().all(), silent).againstStopOf(node).isEmpty();
    }
}
