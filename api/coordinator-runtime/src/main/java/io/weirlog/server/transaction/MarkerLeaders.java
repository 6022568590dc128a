package io.weirlog.server.transaction;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Routes transaction markers to the leaders of their partitions.
public interface MarkerLeaders {
    /// The destination of a partition's marker.
    sealed interface Place {
        record At(BrokerId leader) implements Place {}

        /// The partition currently has no leader.
        record Nowhere() implements Place {}

        /// The partition was deleted, and its entry in the trash keeps the marker for a restore (ADR 107).
        record Trash() implements Place {}

        /// The partition was deleted: it needs no marker.
        record Gone() implements Place {}
    }

    Place place(TopicPartition partition);

    /// Names the partition in a log line.
    default String name(TopicPartition partition) {
        return "partition " + partition;
    }

    /// Sends the markers and returns, in order, whether each is done and needs no retry. The future may fail.
    CompletableFuture<List<Boolean>> write(BrokerId leader, List<PartitionMarker> markers);

    /// Records the markers of one deleted topic in the trash, and answers like [#write].
    CompletableFuture<List<Boolean>> keep(TopicId topic, List<PartitionMarker> markers);
}
