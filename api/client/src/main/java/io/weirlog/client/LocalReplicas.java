package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.util.Map;
import java.util.OptionalLong;

/// One broker's replicas of the requested partitions.
///
/// @param reassignmentBytesPerSecond the broker's rate limit for sending to replicas that are being added; empty if
///     unlimited
public record LocalReplicas(
        BrokerId broker, Map<PartitionRef, LocalReplica> replicas, OptionalLong reassignmentBytesPerSecond) {
    public LocalReplicas {
        replicas = Map.copyOf(replicas);
    }

    /// A replica as its own broker knows it.
    public record LocalReplica(boolean leading, long logStartOffset, long logEndOffset, long sizeBytes) {}
}
