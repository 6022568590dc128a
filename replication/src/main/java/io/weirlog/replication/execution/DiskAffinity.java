package io.weirlog.replication.execution;

import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// Marks the threads that work for a data directory.
public final class DiskAffinity {
    private static final ThreadLocal<@Nullable Disk> DISK_OF_THREAD = new ThreadLocal<>();

    private record Disk(Execution execution, boolean isOneOfSeveral) {}

    private DiskAffinity() {}

    /// Returns whether the current thread may hang with its disk while the broker's other disks go on. Such a thread
    /// must not defer what clients of those disks wait for, unless another thread can take that over.
    public static boolean servesOneOfSeveralDisks() {
        var own = DISK_OF_THREAD.get();
        return own != null && own.isOneOfSeveral();
    }

    /// Returns whether the current thread works for the disk with this execution.
    static boolean serves(Execution disk) {
        var own = DISK_OF_THREAD.get();
        return own != null && own.execution().equals(disk);
    }

    /// Returns a factory whose threads work for the disk with this execution.
    static ThreadFactory of(Execution disk, boolean isOneOfSeveral, ThreadFactory threads) {
        return work -> threads.newThread(() -> {
            DISK_OF_THREAD.set(new Disk(disk, isOneOfSeveral));
            work.run();
        });
    }
}
