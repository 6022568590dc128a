package io.weirlog.server.replication;

import io.weirlog.common.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Maps partitions to numeric aliases on one stream. The follower assigns them and the leader learns them. Thread-safe,
/// because one direction of the stream may read the map while the other adds to it.
final class Aliases {
    /// The maximum number of partitions on a broker.
    private static final int ALIASES_MAX = 200_000;

    private final Map<TopicPartition, Integer> byPartition = new HashMap<>();
    private final Map<Integer, TopicPartition> byAlias = new HashMap<>();

    synchronized int draw(TopicPartition partition) {
        var known = byPartition.get(partition);
        if (known != null) {
            return known;
        }
        var alias = byPartition.size();
        put(alias, partition);
        return alias;
    }

    /// Records an alias. Returns false if it already stands for another partition, or if there are too many aliases.
    synchronized boolean learn(int alias, TopicPartition partition) {
        var known = byAlias.get(alias);
        if (known != null) {
            return known.equals(partition);
        }
        if (byAlias.size() >= ALIASES_MAX || byPartition.containsKey(partition)) {
            return false;
        }
        put(alias, partition);
        return true;
    }

    private void put(int alias, TopicPartition partition) {
        byPartition.put(partition, alias);
        byAlias.put(alias, partition);
    }

    synchronized Optional<Integer> of(TopicPartition partition) {
        return Optional.ofNullable(byPartition.get(partition));
    }

    synchronized Optional<TopicPartition> partition(int alias) {
        return Optional.ofNullable(byAlias.get(alias));
    }
}
