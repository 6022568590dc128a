package io.weirlog.client;

import java.util.concurrent.atomic.AtomicInteger;

/// Chooses the partition for a topic's records that may go to any. It keeps one until its batch is closed (KIP-480),
/// which gives fewer and fuller batches. Thread-safe.
final class StickyPartition {
    private final AtomicInteger current;

    StickyPartition(int first) {
        current = new AtomicInteger(first);
    }

    int current(TopicMetadata topic) {
        var partition = current.get();
        return partition < topic.partitionCount() ? partition : within(topic, partition);
    }

    private int within(TopicMetadata topic, int partition) {
        current.compareAndSet(partition, partition % topic.partitionCount());
        return partition % topic.partitionCount();
    }

    /// Advances from `partition` to the next one with a leader. If another thread has already advanced, returns its
    /// choice.
    int next(TopicMetadata topic, int partition) {
        var next = following(topic, partition);
        return current.compareAndSet(partition, next) ? next : current(topic);
    }

    private static int following(TopicMetadata topic, int partition) {
        var count = topic.partitionCount();
        for (var step = 1; step <= count; step++) {
            var candidate = (partition + step) % count;
            if (topic.leader(candidate).isPresent()) {
                return candidate;
            }
        }
        return (partition + 1) % count;
    }
}
