package io.weirlog.server.node;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.replication.partition.PartitionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Tracks whether a restarted broker is back in sync, so that a rolling restart can move on to the next broker. The
/// wait also ends after [#STALLED_MAX] without progress, or after [#WAIT_MAX] in total.
final class CatchUp {
    static final Duration STALLED_MAX = Duration.ofMinutes(1);
    static final Duration WAIT_MAX = Duration.ofHours(1);

    private final long begunNanos;
    private long progressNanos;
    private int behindMin = Integer.MAX_VALUE;
    private long recordsMax;
    private boolean done;

    CatchUp(long nowNanos) {
        this.begunNanos = nowNanos;
        this.progressNanos = nowNanos;
    }

    /// @param behind the number of local replicas that are out of sync
    /// @param records the sum of their log end offsets
    /// @return whether the wait is over; once true, it stays true
    synchronized boolean step(long nowNanos, int behind, long records) {
        if (behind < behindMin || records > recordsMax) {
            progressNanos = nowNanos;
        }
        behindMin = Math.min(behindMin, behind);
        recordsMax = Math.max(recordsMax, records);
        done = done
                || behind == 0
                || nowNanos - progressNanos >= STALLED_MAX.toNanos()
                || nowNanos - begunNanos >= WAIT_MAX.toNanos();
        return done;
    }

    synchronized boolean isDone() {
        return done;
    }

    /// Returns the out-of-sync replicas of `broker`. Excludes replicas that a reassignment is adding, and those that
    /// have no leader to follow.
    static List<TopicPartition> behind(MetadataImage image, BrokerId broker) {
        var behind = new ArrayList<TopicPartition>();
        for (var topic : image.topics()) {
            for (var partition : topic.partitions()) {
                if (isBehind(partition, broker)) {
                    behind.add(new TopicPartition(topic.id(), partition.partition()));
                }
            }
        }
        return behind;
    }

    private static boolean isBehind(PartitionImage partition, BrokerId broker) {
        return partition.replicas().contains(broker)
                && !partition.inSyncReplicas().contains(broker)
                && !partition.addingReplicas().contains(broker)
                && partition.leader().isPresent();
    }

    static long records(
            Collection<TopicPartition> partitions, Function<TopicPartition, Optional<PartitionView>> views) {
        return partitions.stream()
                .flatMap(id -> views.apply(id).stream())
                .mapToLong(view -> switch (view) {
                    case PartitionView.Following following -> end(following).value();
                    case PartitionView.Opening _,
                            PartitionView.Leading _,
                            PartitionView.Failed _,
                            PartitionView.Closed _ -> 0;
                })
                .sum();
    }

    private static Offset end(PartitionView.Following following) {
        return following.log().logEndOffset();
    }
}
