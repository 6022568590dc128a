package io.weirlog.client;

/// The kind of leader election.
public enum LeaderElection {
    /// Elects the preferred leader if it is in sync.
    PREFERRED,
    /// Elects the most complete replica in service if the partition is leaderless because no complete replica is
    /// available. Acknowledged records may be lost.
    UNCLEAN
}
