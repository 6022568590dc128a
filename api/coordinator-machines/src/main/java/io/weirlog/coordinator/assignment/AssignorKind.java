package io.weirlog.coordinator.assignment;

/// How a group divides its partitions among its members.
public enum AssignorKind {
    /// Balances the partitions and moves as few as possible.
    STICKY,
    /// Balances the partitions of all topics together, ignoring the previous assignment.
    UNIFORM,
    /// Splits each topic separately into contiguous ranges.
    RANGE
}
