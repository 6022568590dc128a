package io.weirlog.server.health;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicPartition;
import io.weirlog.metadata.MetadataImage;
import io.weirlog.metadata.MetadataListener;
import io.weirlog.metadata.command.MetadataEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/// Detects replicas that repeatedly leave and rejoin the in-sync set. A single metadata image misses the fault, because
/// they are in sync half of the time.
public final class FlappingReplicas implements MetadataListener {
    static final Duration WINDOW = Duration.ofMinutes(10);
    /// This threshold is high enough to ignore one or two restarts.
    static final int JOINS_MIN = 4;
    /// Only the latest joins are kept. A restart causes one join per replica, which adds up in a large cluster.
    private static final int JOINS_KNOWN_MAX = 20_000;

    private final LongSupplier nanoTime;
    private final ArrayDeque<Join> joins = new ArrayDeque<>();
    private MetadataImage image = MetadataImage.EMPTY;

    private record Join(TopicPartition partition, BrokerId replica, long atNanos) {}

    /// @param nanoTime a monotonic clock
    public FlappingReplicas(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized void onSnapshot(MetadataImage now) {
        image = now;
    }

    @Override
    public synchronized void onEvents(MetadataImage now, List<MetadataEvent> events) {
        for (var event : events) {
            if (event instanceof MetadataEvent.PartitionChanged change) {
                var id = new TopicPartition(change.topicId(), change.partition().partition());
                image.partition(id)
                        .ifPresent(before -> change.partition().inSyncReplicas().stream()
                                .filter(replica -> !before.inSyncReplicas().contains(replica))
                                .forEach(replica -> joined(new Join(id, replica, nanoTime.getAsLong()))));
            }
        }
        image = now;
    }

    private void joined(Join join) {
        if (joins.size() >= JOINS_KNOWN_MAX) {
            joins.removeFirst();
        }
        joins.addLast(join);
    }

    /// How many replicas of each broker have joined at least [#JOINS_MIN] times within [#WINDOW].
    synchronized Map<BrokerId, Integer> count() {
        var now = nanoTime.getAsLong();
        while (!joins.isEmpty() && now - joins.getFirst().atNanos() > WINDOW.toNanos()) {
            joins.removeFirst();
        }
        record Replica(TopicPartition partition, BrokerId broker) {}
        var times = new HashMap<Replica, Integer>();
        joins.forEach(join -> times.merge(new Replica(join.partition(), join.replica()), 1, Integer::sum));
        var flapping = new TreeMap<BrokerId, Integer>();
        times.forEach((replica, count) -> {
            if (count >= JOINS_MIN) {
                flapping.merge(replica.broker(), 1, Integer::sum);
            }
        });
        return flapping;
    }
}
