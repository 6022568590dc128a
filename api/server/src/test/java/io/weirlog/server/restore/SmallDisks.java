package io.weirlog.server.restore;

import io.weirlog.server.config.StorageKeys;
import io.weirlog.server.fixture.NodeSetup;
import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// Gives each node a disk of a chosen size, on which only the files of batches take space.
final class SmallDisks {
    /// The reserve, and the headroom beyond it. A node evicts from its trash when less is free.
    private static final long KEPT_FREE_BYTES = 65L << 20;

    private static final long AMPLE_BYTES = 1L << 30;

    private final Map<Path, Long> sizes = new ConcurrentHashMap<>();
    private volatile Map.Entry<String, Long> logLimit = Map.entry("", Long.MAX_VALUE);

    NodeSetup node(Path folder) {
        sizes.putIfAbsent(folder, AMPLE_BYTES);
        return NodeSetup.in(folder)
                .with(StorageKeys.DISK_RESERVE, "1MiB")
                .withDisks(_ -> KEPT_FREE_BYTES + roomBytes(folder));
    }

    private long roomBytes(Path folder) {
        long room = sizes.getOrDefault(folder, 0L) - usedBytes(folder.toFile());
        var limit = logLimit;
        var log = folder.resolve("partitions").resolve(limit.getKey());
        return usedBytes(log.toFile()) < limit.getValue() ? room : Math.min(room, 0);
    }

    /// Takes all room of a disk while this log on it has at least this size, as another writer would.
    void fillUpWhen(String log, long bytes) {
        logLimit = Map.entry(log, bytes);
    }

    /// Resizes the disks of these nodes, so that this many more bytes fit without an eviction.
    void leaveRoom(long bytes, Integer... nodes) {
        sizes.replaceAll((folder, size) -> Stream.of(nodes).anyMatch(id -> folder.endsWith("node-" + id))
                ? usedBytes(folder.toFile()) + bytes
                : size);
    }

    void enlarge() {
        sizes.replaceAll((_, _) -> AMPLE_BYTES);
    }

    private static long usedBytes(File file) {
        var children = file.listFiles();
        if (children != null) {
            return Stream.of(children).mapToLong(SmallDisks::usedBytes).sum();
        }
        return file.getName().endsWith(".log") || file.getName().endsWith(".segment") ? file.length() : 0;
    }
}
