package io.weirlog.replication.directory;

import io.weirlog.replication.execution.Execution;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The thread pools for blocking disk work. Each data directory has its own, so a hung disk blocks only that pool.
public final class DiskThreads {
    /// The total that is divided among the directories. Creating a log or beginning an epoch waits for the disk several
    /// times, and many threads let those waits overlap.
    private static final int THREADS = 48;

    private static final int THREADS_MIN = 8;

    private final Map<Path, Execution.Pool> pools = new LinkedHashMap<>();

    /// @param folders the data directories that can be used
    public DiskThreads(List<Path> folders, Execution execution) {
        for (var folder : folders) {
            var count = Math.max(THREADS_MIN, THREADS / folders.size());
            pools.put(folder, execution.pool(Execution.Job.DISK_WAIT, count));
        }
    }

    /// Returns the pool for a partition's directory; empty if its disk was unusable at startup.
    public Optional<Execution.Pool> find(Path directory) {
        return Optional.ofNullable(pools.get(StorageFailures.folderOf(directory)));
    }

    /// Returns the pool for a partition's directory, whose disk must have been usable at startup.
    public Execution.Pool of(Path directory) {
        return Objects.requireNonNull(pools.get(StorageFailures.folderOf(directory)), "a data directory in use");
    }

    public List<Execution.Pool> all() {
        return List.copyOf(pools.values());
    }
}
