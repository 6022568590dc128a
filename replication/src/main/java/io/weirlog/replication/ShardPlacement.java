package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Spreads partitions over shards by count, and finds them by topic. Thread-safe.
///
/// A topic's partitions with the same preferred leader are spread first, because leading costs more than following.
/// The current leader would not do: a starting broker leads nothing. Ties go to the shard with the fewest partitions
/// of the topic, and then of all topics.
final class ShardPlacement<S> {
    private record OfLeader<S>(S shard, TopicId topic, BrokerId leader) {}

    private record OfTopic<S>(S shard, TopicId topic) {}

    private final NavigableMap<TopicPartition, OfLeader<S>> placed = new TreeMap<>();
    /// The number of partitions for each [OfLeader], each [OfTopic] and each shard. It holds no zeros.
    private final Map<Object, Integer> counts = new HashMap<>();

    synchronized S place(TopicPartition id, BrokerId preferredLeader, List<S> shards) {
        var topic = id.topicId();
        var chosen = Collections.min(
                shards,
                Comparator.<S>comparingInt(shard -> count(new OfLeader<>(shard, topic, preferredLeader)))
                        .thenComparingInt(shard -> count(new OfTopic<>(shard, topic)))
                        .thenComparingInt(this::count));
        var place = new OfLeader<>(chosen, topic, preferredLeader);
        remove(id);
        placed.put(id, place);
        add(place, 1);
        return chosen;
    }

    /// Chooses another shard. A partition that was removed during its move is not counted again.
    synchronized S move(TopicPartition id, List<S> shards) {
        var former = placed.get(id);
        return former == null ? shards.getFirst() : place(id, former.leader(), shards);
    }

    synchronized void remove(TopicPartition id) {
        var place = placed.remove(id);
        if (place != null) {
            add(place, -1);
        }
    }

    synchronized List<TopicPartition> partitionsOf(TopicId topic) {
        return List.copyOf(placed.subMap(new TopicPartition(topic, 0), new TopicPartition(topic, Integer.MAX_VALUE))
                .keySet());
    }

    private int count(Object key) {
        return counts.getOrDefault(key, 0);
    }

    private void add(OfLeader<S> place, int change) {
        for (var key : List.of(place, new OfTopic<>(place.shard(), place.topic()), place.shard())) {
            counts.merge(key, change, Integer::sum);
            counts.remove(key, 0);
        }
    }
}
