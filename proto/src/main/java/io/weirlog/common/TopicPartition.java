package io.weirlog.common;

import java.util.Comparator;

/// A partition, identified by its topic's id; `partition` counts from 0.
///
/// The partitions of a topic have consecutive hash codes. `Set.copyOf` and `Map.copyOf` probe linearly, and take
/// quadratic time for thousands of them.
public record TopicPartition(TopicId topicId, int partition) implements Comparable<TopicPartition> {
    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topicId).thenComparingInt(TopicPartition::partition);

    public TopicPartition {
        Invariant.check(partition >= 0, "negative partition %s", partition);
    }

    @Override
    public int compareTo(TopicPartition that) {
        return ORDER.compare(this, that);
    }

    @Override
    public String toString() {
        return topicId + "-" + partition;
    }
}
