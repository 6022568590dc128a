package io.weirlog.server.restore;

import io.weirlog.v1.MissingCause;
import io.weirlog.v1.MissingRange;
import io.weirlog.v1.RestoredPartition;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;

/// The restored and missing offset ranges of one topic's examined partitions. Thread-safe.
final class RestoredRanges {
    private final Map<Integer, RestoredPartition> partitions = new ConcurrentSkipListMap<>();

    void put(RestoredPartition partition) {
        partitions.put(partition.getPartition(), partition);
    }

    Collection<RestoredPartition> values() {
        return partitions.values();
    }

    boolean lacks(MissingCause cause) {
        return values().stream()
                .flatMap(one -> one.getMissingList().stream())
                .anyMatch(range -> range.getCause() == cause);
    }

    LongStream gapStarts(int partition) {
        return of(partition).getMissingList().stream()
                .filter(range -> range.getCause() != MissingCause.MISSING_CAUSE_EXPIRED)
                .mapToLong(MissingRange::getStartOffset);
    }

    long clamp(int partition, long offset, boolean passesExpired) {
        var restored = of(partition);
        long start = restored.getMissingList().stream()
                .filter(range -> range.getCause() == MissingCause.MISSING_CAUSE_EXPIRED && passesExpired)
                .mapToLong(MissingRange::getEndOffset)
                .findFirst()
                .orElse(restored.getStartOffset());
        return Math.clamp(offset, start, restored.getEndOffset());
    }

    private RestoredPartition of(int partition) {
        return partitions.getOrDefault(partition, RestoredPartition.getDefaultInstance());
    }
}
