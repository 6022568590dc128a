package io.weirlog.log.cache;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.memory.HeapAccount;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/// A broker's cache of the archive: blocks of records on disk, and their indexes in memory. It has no threads of its
/// own, and sends no request before the first read. Thread-safe.
public final class ArchiveCache implements AutoCloseable {
    private final Downloads downloads;
    private final BlockCache blocks;
    private final IndexCache indexes;
    private volatile BiConsumer<TopicPartition, Offset> losses = (_, _) -> {};

    /// @param downloads runs tasks that block on the store
    /// @param clockMillis never goes back
    public record Scheduling(Executor downloads, ScheduledExecutorService timers, LongSupplier clockMillis) {}

    /// Deletes the blocks that an earlier run has left in the directory.
    ///
    /// @param storage must not be that of a data directory, which would fail with it (A7)
    public ArchiveCache(
            HeapAccount account,
            ObjectStore store,
            Storage storage,
            Path directory,
            CacheConfig config,
            Scheduling scheduling) {
        var files = new BlockFiles(storage, directory);
        files.clear();
        this.downloads = new Downloads(config, scheduling.downloads(), scheduling.timers());
        this.blocks = new BlockCache(config, files, downloads, scheduling.clockMillis());
        this.indexes = new IndexCache(account, store, config);
    }

    /// Returns a partition's archive. An offset keeps its record throughout a leader epoch, so the indexes that were
    /// loaded for one head stay valid for the later heads of that epoch.
    ///
    /// @param head must have records
    public ArchivedLog of(TopicPartition id, LeaderEpoch epoch, ArchiveHead head) {
        return new ArchivedLog(id + "@" + epoch, head, indexes, blocks, downloads, offset -> losses.accept(id, offset));
    }

    /// Reports the offsets whose readers meet a missing or damaged object. The listener must not block.
    public void onLoss(BiConsumer<TopicPartition, Offset> listener) {
        losses = listener;
    }

    /// Returns the size of the blocks, including those being downloaded.
    public long sizeBytes() {
        return blocks.sizeBytes();
    }

    /// Deletes the blocks. Open slices stay readable.
    @Override
    public void close() {
        downloads.close();
        blocks.close();
    }
}
