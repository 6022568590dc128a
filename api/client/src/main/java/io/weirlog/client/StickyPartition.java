package io.weirlog.client;

import io.weirlog.record.BatchFormat;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Chooses the partition for a topic's records that may go to any. It keeps one for the bytes of a full batch, even
/// if they leave in many small ones (KIP-794). Those then share the partition's writes and syncs. A slow sender has
/// nothing to share, and would give one member of a group all the work, so it moves on after a time. Thread-safe.
final class StickyPartition {
    private final AtomicInteger current;
    private final AtomicLong addedBytes = new AtomicLong();
    private final AtomicLong lingersNanos = new AtomicLong();
    private volatile long chosenNanos = System.nanoTime();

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

    /// Counts a record for the current partition.
    void added(long bytes) {
        addedBytes.addAndGet(bytes);
    }

    /// Returns whether a record of this size may begin another batch in the current partition.
    boolean hasRoom(long bytes, int batchBytesMax) {
        return BatchFormat.HEADER_BYTES + addedBytes.get() + bytes <= batchBytesMax;
    }

    /// Counts a batch's whole linger, even if the batch leaves early. Otherwise a program that waits for each of a few
    /// records would put them all in one partition.
    void began(Duration linger) {
        lingersNanos.addAndGet(linger.toNanos());
    }

    /// Returns whether the current partition was chosen at least this long ago, by the clock or by its lingers.
    boolean hasLasted(Duration time) {
        return Math.max(System.nanoTime() - chosenNanos, lingersNanos.get()) >= time.toNanos();
    }

    /// Advances from `partition` to the next one with a leader. If another thread has already advanced, returns its
    /// choice.
    int next(TopicMetadata topic, int partition) {
        var next = following(topic, partition);
        if (!current.compareAndSet(partition, next)) {
            return current(topic);
        }
        addedBytes.set(0);
        lingersNanos.set(0);
        chosenNanos = System.nanoTime();
        return next;
    }

    private static int following(TopicMetadata topic, int partition) {
        var count = topic.partitionCount();
        for (var step = 1; step <= count; step++) {
            var candidate = (partition + step) % count;
            if (topic.isEligible(candidate)) {
                return candidate;
            }
        }
        return (partition + 1) % count;
    }
}
