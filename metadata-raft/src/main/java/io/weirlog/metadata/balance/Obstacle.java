package io.weirlog.metadata.balance;

/// The reason why a replica cannot go to another broker.
public enum Obstacle {
    TOO_FEW_BROKERS,
    TOO_FEW_RACKS,
    NO_SPACE,
    /// No leader serves the partition, so an offline replica may have its last copy.
    NO_SOURCE,
    /// The partition's reassignment has added a replica that is out of service and must stay for now.
    ADDED_REPLICA_AWAY,
    /// At least half of the brokers are fenced, so copying their replicas would overload the others.
    HALF_FENCED,
    /// An operator has paused or cancelled the automatic rebalance that empties the replica's broker.
    REBALANCE_STOPPED
}
