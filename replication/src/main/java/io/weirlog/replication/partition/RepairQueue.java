package io.weirlog.replication.partition;

import io.weirlog.replication.directory.StorageFailures;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Bounds the repairs that run at a time in each data directory. Each holds some mebibytes of buffers, and shares the
/// disk's threads with elections. Other repairs wait in order of arrival, at most one for each partition. Thread-safe.
public final class RepairQueue {
    static final int RUNNING_MAX = 16;

    private final Map<Path, Directory> folders = new HashMap<>();

    private final int runningMax;

    public RepairQueue() {
        this(RUNNING_MAX);
    }

    public RepairQueue(int runningMax) {
        this.runningMax = runningMax;
    }

    private static final class Directory {
        final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
        int running;
    }

    /// Returns whether the repair may run at once. Otherwise `plan` is called when it may, on any thread. Either way
    /// the repair must call [#leave] afterwards.
    ///
    /// @param directory the partition's directory
    synchronized boolean enter(Path directory, Runnable plan) {
        var folder = folders.computeIfAbsent(StorageFailures.folderOf(directory), _ -> new Directory());
        if (folder.running == runningMax) {
            folder.waiting.add(plan);
            return false;
        }
        folder.running++;
        return true;
    }

    void leave(Path directory) {
        var next = successor(directory);
        if (next != null) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable successor(Path directory) {
        var folder = Objects.requireNonNull(folders.get(StorageFailures.folderOf(directory)), "a running repair");
        if (folder.waiting.isEmpty()) {
            folder.running--;
        }
        return folder.waiting.poll();
    }
}
