package io.weirlog.server.group;

import io.weirlog.common.TopicPartition;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.partition.PartitionView;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Tracks lower bounds of the partitions' log ends. They come from local replicas, records sent to readers, and
/// leaders' responses. Thread-safe.
///
/// Only an unclean election shortens a log below its bound. The bound is then too high until the log has grown back.
public final class KnownEnds {
    private static final int PARTITIONS_MAX = 100_000;

    private final Replicas replicas;
    private final Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();

    /// This broker's own replicas.
    @FunctionalInterface
    interface Replicas {
        /// The high watermark that this broker's replica knows; 0 if there is none here.
        long reached(TopicPartition partition);
    }

    KnownEnds(Replicas replicas) {
        this.replicas = replicas;
    }

    public static KnownEnds of(ReplicaManager partitions) {
        return new KnownEnds(partition -> partitions
                .view(partition)
                .map(view -> view instanceof PartitionView.Open open
                        ? open.highWatermark().value()
                        : 0L)
                .orElse(0L));
    }

    /// Records that the partition's log has reached `end`.
    void reached(TopicPartition partition, long end) {
        if (end <= 0) {
            return;
        }
        if (ends.size() >= PARTITIONS_MAX) {
            // Clearing drops deleted partitions. The others are looked up again when needed.
            ends.clear();
        }
        ends.merge(partition, end, Math::max);
    }

    /// Returns whether the log is known to have reached `end`.
    boolean hasReached(TopicPartition partition, long end) {
        var known = ends.get(partition);
        return (known != null && end <= known) || end <= replicas.reached(partition);
    }
}
