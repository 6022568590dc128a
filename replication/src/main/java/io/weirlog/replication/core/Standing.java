package io.weirlog.replication.core;

import io.weirlog.common.Offset;

/// A damaged replica's place in the current metadata.
///
/// @param isLast whether no other replica is complete
/// @param hasLeft whether the controller has removed it from the complete replicas at its request
/// @param hasLeader whether a replica of its metadata history leads. Others may have other records in the same epochs
public record Standing(boolean isComplete, boolean isLast, boolean hasLeft, boolean hasLeader, Offset archivedEnd) {
    public boolean isArchived(Offset end) {
        return !end.isAfter(archivedEnd);
    }
}
