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

/// Whether a broker that has started is in sync again, so that whoever restarts one broker after another may go on
/// to the next. That must not wait for ever: what makes no progress for [#STALLED_MAX], or takes longer than
/// [#WAIT_MAX], is not waited for.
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

    /// @param behind the replicas here that are not in sync
    /// @param records how many their logs have together
    /// @return whether nothing is waited for; once that is so, it stays so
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

    /// The replicas of `broker` that could be in sync and are not. Those that are only being moved there do not
    /// count, nor those without a leader, whom nobody can follow.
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
