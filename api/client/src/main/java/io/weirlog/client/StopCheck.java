package io.weirlog.client;

import java.util.List;

/// Whether a broker could be stopped now.
///
/// @param safe true if no partition would become unavailable or have too few replicas in sync
/// @param unavailable the first few partitions that would have no leader
/// @param underMinInSync the first few partitions that would have too few in-sync replicas for acks=all
/// @param leadershipsToMove the number of leaderships that a drain must still move
public record StopCheck(
        boolean safe,
        List<PartitionRef> unavailable,
        List<PartitionRef> underMinInSync,
        int leadershipsToMove,
        boolean draining,
        boolean fenced) {
    public StopCheck {
        unavailable = List.copyOf(unavailable);
        underMinInSync = List.copyOf(underMinInSync);
    }
}
