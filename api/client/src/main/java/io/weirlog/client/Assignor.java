package io.weirlog.client;

/// The strategy that divides a group's partitions among its members. The coordinator uses the one that most members
/// prefer.
public enum Assignor {
    /// Balances the partitions of all topics together, and moves as few as possible in a rebalance.
    STICKY(io.weirlog.v1.Assignor.ASSIGNOR_STICKY),
    /// Balances the partitions of all topics together, regardless of the previous assignment.
    UNIFORM(io.weirlog.v1.Assignor.ASSIGNOR_UNIFORM),
    /// Assigns each topic separately in ranges, so that equal partition numbers of several topics go to one member.
    RANGE(io.weirlog.v1.Assignor.ASSIGNOR_RANGE);

    private final io.weirlog.v1.Assignor proto;

    Assignor(io.weirlog.v1.Assignor proto) {
        this.proto = proto;
    }

    io.weirlog.v1.Assignor toProto() {
        return proto;
    }
}
