package io.weirlog.server.transaction;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The way of markers to whoever leads their partitions.
public interface MarkerLeaders {
    /// Where a partition's marker has to go.
    sealed interface Place {
        record At(BrokerId leader) implements Place {}

        /// Nobody leads it at the moment.
        record Nowhere() implements Place {}

        /// The partition was deleted: it needs no marker.
        record Gone() implements Place {}
    }

    Place place(TopicPartition partition);

    /// Names the partition in a log line.
    default String name(TopicPartition partition) {
        return "partition " + partition;
    }

    /// Tells of each marker, in their order, whether its partition has it for good. May fail.
    CompletableFuture<List<Boolean>> write(BrokerId leader, List<PartitionMarker> markers);
}
