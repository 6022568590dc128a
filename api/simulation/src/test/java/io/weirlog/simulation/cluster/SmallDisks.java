package io.weirlog.simulation.cluster;

import io.weirlog.server.config.StorageKeys;
import io.weirlog.simulation.VirtualCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/// Gives each node a disk of a chosen size, on which only the files of batches take space.
final class SmallDisks {
    /// The reserve, and the headroom beyond it. A node evicts from its trash when less is free.
    private static final long KEPT_FREE_BYTES = 65L << 20;

    private static final long AMPLE_BYTES = 1L << 30;

    private final VirtualCluster cluster;
    private final Map<Integer, Long> sizes = new HashMap<>();
    private Map.Entry<String, Long> logLimit = Map.entry("", Long.MAX_VALUE);

    /// The nodes must not have started yet.
    SmallDisks(VirtualCluster cluster, int... nodes) {
        this.cluster = cluster.with(StorageKeys.DISK_RESERVE, "1MiB");
        for (int id : nodes) {
            cluster.reportFreeBytes(id, () -> KEPT_FREE_BYTES + roomBytes(id));
        }
    }

    private long roomBytes(int id) {
        long room = sizes.getOrDefault(id, AMPLE_BYTES) - usedBytes(id, "");
        return usedBytes(id, logLimit.getKey()) < logLimit.getValue() ? room : Math.min(room, 0);
    }

    /// Takes all room of a disk while this log on it has at least this size, as another writer would.
    void fillUpWhen(String log, long bytes) {
        logLimit = Map.entry(log, bytes);
    }

    /// Resizes the disks of these nodes, so that this many more bytes fit without an eviction.
    void leaveRoom(long bytes, int... nodes) {
        for (int id : nodes) {
            sizes.put(id, usedBytes(id, "") + bytes);
        }
    }

    void enlarge() {
        sizes.clear();
    }

    private long usedBytes(int id, String folder) {
        return cluster.disk(id).sizesBelow(cluster.dataDirectory(id).resolve(folder)).entrySet().stream()
                .filter(file ->
                        Stream.of(".log", ".segment").anyMatch(file.getKey().toString()::endsWith))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }
}
