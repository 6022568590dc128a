package io.weirlog.metadata.command;

/// Why a partition's leader was chosen anew.
public enum ElectionReason {
    /// A preferred leader election was requested.
    PREFERRED,
    /// An unclean election was requested (R12).
    UNCLEAN,
    /// The topic's configs now allow a leader that they did not allow before.
    CONFIGS_CHANGED,
    /// A reassignment removed a replica, possibly the leader.
    REASSIGNED,
    /// The partition's leader went out of service.
    LEADER_GONE,
    /// The partition's leader is about to stop, and another could take over.
    DRAINING,
    /// The active controller named a successor, because the leader's disk is full or a broker is demoted.
    HANDED_OVER,
    /// The leader restarted, and must not continue the leader epoch of its previous incarnation (R1).
    NEW_LIFE,
    /// The partition had no leader, and an electable replica has returned.
    REPLICA_BACK
}
