package io.weirlog.deploy.chaos.judge;

import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A log of a workload on a node's disk, after the last write.
///
/// @param checksum of all its batches, or 0 if compaction or retention may have changed them
public record Replica(String partition, int node, long lastBatchOffset, long checksum) {
    /// The number of replicas of each partition.
    private static final int COPIES = 3;

    /// Returns the replicas of each partition that has too few, too many, or unequal ones.
    public static List<List<Replica>> unequal(List<Replica> all) {
        return all.stream()
                .collect(Collectors.groupingBy(Replica::partition, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .filter(copies -> copies.size() != COPIES || !copies.stream().allMatch(copies.getFirst()::matches))
                .toList();
    }

    private boolean matches(Replica other) {
        return lastBatchOffset == other.lastBatchOffset && checksum == other.checksum;
    }
}
