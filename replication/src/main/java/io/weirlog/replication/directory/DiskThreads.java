package io.weirlog.replication.directory;

import io.weirlog.replication.execution.Execution;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Threads whose work it is to wait for a disk, for each data directory its own: one that gives no answer any more
/// keeps only them.
public final class DiskThreads {
    /// Making a log or promoting it waits for the disk several times; beside each other these waits cost one. So
    /// many are shared out to the directories.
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

    /// Those for a partition's directory; empty if its disk could not be used from the beginning.
    public Optional<Execution.Pool> find(Path directory) {
        return Optional.ofNullable(pools.get(StorageFailures.folderOf(directory)));
    }

    /// Those for the directory of a partition that was placed there.
    public Execution.Pool of(Path directory) {
        return Objects.requireNonNull(pools.get(StorageFailures.folderOf(directory)), "a data directory in use");
    }

    public List<Execution.Pool> all() {
        return List.copyOf(pools.values());
    }
}
