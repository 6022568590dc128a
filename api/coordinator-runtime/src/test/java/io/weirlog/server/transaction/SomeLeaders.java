package io.weirlog.server.transaction;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Leaders of partitions for tests: each takes a marker as the test wants.
public final class SomeLeaders implements MarkerLeaders {
    static final BrokerId LEADER = new BrokerId(7);

    /// What each has written, in order.
    public final List<PartitionMarker> written = new CopyOnWriteArrayList<>();
    /// As `written`, by the messages that brought them.
    final List<List<PartitionMarker>> messages = new CopyOnWriteArrayList<>();
    /// How many attempts at a partition are to fail yet.
    public final Map<TopicPartition, Integer> failing = new ConcurrentHashMap<>();
    /// Partitions that have another place than a leader.
    final Map<TopicPartition, Place> places = new ConcurrentHashMap<>();

    @Override
    public Place place(TopicPartition partition) {
        return places.getOrDefault(partition, new Place.At(LEADER));
    }

    @Override
    public CompletableFuture<List<Boolean>> write(BrokerId leader, List<PartitionMarker> markers) {
        messages.add(markers);
        var results = new ArrayList<Boolean>();
        for (var marker : markers) {
            var left = failing.merge(marker.partition(), -1, Integer::sum);
            results.add(left < 0);
            if (left < 0) {
                written.add(marker);
            }
        }
        return CompletableFuture.completedFuture(results);
    }

    @Override
    public CompletableFuture<List<Boolean>> keep(TopicId topic, List<PartitionMarker> markers) {
        return write(LEADER, markers);
    }
}
