package io.weirlog.replication;

import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts the clients' writes and reads of each partition since the broker's start. The cluster's own copying of logs
/// is not counted. Thread-safe.
public final class TopicTraffic {
    private final Map<TopicPartition, Counters> partitions = new ConcurrentHashMap<>();
    private final LongAdder allBytesWritten = new LongAdder();

    private static final class Counters {
        private final LongAdder recordsWritten = new LongAdder();
        private final LongAdder bytesWritten = new LongAdder();
        private final LongAdder bytesRead = new LongAdder();
    }

    public record Totals(long recordsWritten, long bytesWritten, long bytesRead) {
        public static final Totals NONE = new Totals(0, 0, 0);

        Totals plus(Totals that) {
            return new Totals(
                    recordsWritten + that.recordsWritten, bytesWritten + that.bytesWritten, bytesRead + that.bytesRead);
        }
    }

    private Counters counters(TopicPartition id) {
        var known = partitions.get(id); // A plain get avoids the lock that computeIfAbsent may take.
        return known == null ? partitions.computeIfAbsent(id, _ -> new Counters()) : known;
    }

    public void written(TopicPartition id, int records, long bytes) {
        var counters = counters(id);
        counters.recordsWritten.add(records);
        counters.bytesWritten.add(bytes);
        allBytesWritten.add(bytes);
    }

    /// Returns the bytes written to all partitions, including those that are gone.
    public long bytesWritten() {
        return allBytesWritten.sum();
    }

    public void read(TopicPartition id, long bytes) {
        if (bytes > 0) {
            counters(id).bytesRead.add(bytes);
        }
    }

    public Map<TopicId, Totals> totals() {
        var totals = new HashMap<TopicId, Totals>();
        partitionTotals().forEach((id, one) -> totals.merge(id.topicId(), one, Totals::plus));
        return totals;
    }

    public Map<TopicPartition, Totals> partitionTotals() {
        var totals = new HashMap<TopicPartition, Totals>();
        partitions.forEach((id, counters) -> totals.put(
                id, new Totals(counters.recordsWritten.sum(), counters.bytesWritten.sum(), counters.bytesRead.sum())));
        return totals;
    }

    /// Drops the counters of topics outside `held`: they were deleted, or their replicas have moved away.
    public void keepOnly(Collection<TopicId> held) {
        partitions.keySet().removeIf(id -> !held.contains(id.topicId()));
    }
}
