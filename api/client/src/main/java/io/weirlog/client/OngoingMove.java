package io.weirlog.client;

import io.weirlog.common.BrokerId;
import java.util.List;

/// A partition reassignment in progress.
///
/// @param replicas the current replicas, including those being added
/// @param adding the brokers that receive a new replica
/// @param removing the brokers whose replicas are removed once all others are in sync
public record OngoingMove(
        PartitionRef partition, List<BrokerId> replicas, List<BrokerId> adding, List<BrokerId> removing) {
    public OngoingMove {
        replicas = List.copyOf(replicas);
        adding = List.copyOf(adding);
        removing = List.copyOf(removing);
    }
}
