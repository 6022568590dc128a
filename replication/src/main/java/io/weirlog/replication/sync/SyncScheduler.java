package io.weirlog.replication.sync;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.SharedSync;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.Execution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Syncs logs on threads other than the shards', so that a shard keeps appending while the disk works. The next sync
/// covers everything that was appended meanwhile (group commit).
///
/// Each data directory has its own threads ([DiskSyncs]). If few logs wait, they are synced individually and in
/// parallel. If many wait, one call serves all ([SharedSync]), and later arrivals wait for the next call. Small appends
/// go to the directory's journal instead, once it has one ([DiskJournal]).
///
/// Syncs that nobody waits for have a thread of their own. One of them may write out a whole segment of a topic with
/// `durability=page-cache`, and acknowledgements of other topics must not wait behind it.
public final class SyncScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SyncScheduler.class);
    private static final long CLOSE_MILLIS_MAX = 30_000;

    private final Map<Path, Disk> disks = new LinkedHashMap<>();
    private final Map<Path, DiskJournal> journals = new ConcurrentHashMap<>();
    private final Storage storage;
    private final SyncConfig config;
    private final Execution execution;
    private final LongSupplier nanoTime;
    private volatile Predicate<Path> journalAllowed = _ -> false;

    /// One data directory.
    ///
    /// @param awaited the syncs that somebody waits for
    /// @param flushes all others
    private record Disk(DiskSyncs awaited, DiskSyncs flushes) {}

    /// A log's place in one of the two queues of its data directory.
    record Place(DiskSyncs syncs, WaitingLog log) {
        private void request() {
            syncs.request(log);
        }
    }

    /// A handle for requesting the syncs of one log.
    public record Ticket(Place awaited, Place flushed) {
        /// Requests a sync of everything appended before this call. Further requests before it begins cost nothing.
        public void request() {
            awaited.request();
        }

        /// As [#request], for a background flush that no acknowledgement waits for.
        public void flush() {
            flushed.request();
        }
    }

    /// Creates the scheduler, with shared syncs where the data directories support them. Call it before any log opens.
    public static SyncScheduler of(
            Storage storage, List<Path> folders, SyncConfig config, Execution execution, LongSupplier nanoTime) {
        var syncer = new SyncScheduler(storage, config, execution, nanoTime);
        for (var folder : config.shared() ? folders : List.<Path>of()) {
            // Each queue has its own handle, so that each sees a failure once and neither waits for the other's call.
            syncer.add(folder, open(storage, folder), open(storage, folder));
        }
        return syncer;
    }

    private static @Nullable SharedSync open(Storage storage, Path folder) {
        try {
            return SharedSync.open(storage, folder).orElse(null);
        } catch (IOException e) {
            LOG.warn("{}: each log is synced separately", folder, e);
            return null;
        }
    }

    private SyncScheduler(Storage storage, SyncConfig config, Execution execution, LongSupplier nanoTime) {
        this.storage = storage;
        this.config = config;
        this.execution = execution;
        this.nanoTime = nanoTime;
    }

    private synchronized void add(Path folder, @Nullable SharedSync awaited, @Nullable SharedSync flushes) {
        disks.put(folder, disk(folder, awaited, flushes));
    }

    private Disk disk(Path folder, @Nullable SharedSync awaited, @Nullable SharedSync flushes) {
        var journal = new DiskJournal(storage, folder, config, execution, () -> journalAllowed.test(folder));
        journals.put(folder, journal);
        return new Disk(
                new DiskSyncs(awaited, journal, config.threads(), execution.onDisk(folder), nanoTime),
                new DiskSyncs(flushes, null, 1, execution, nanoTime));
    }

    /// Sets the condition under which a data directory may create its journal. It must not block.
    public void allowJournals(Predicate<Path> allowed) {
        journalAllowed = allowed;
    }

    /// Returns the lowest offset of each partition that a data directory's journal may have records of.
    public Map<TopicPartition, Long> journaledOffsets(Path folder) {
        var journal = journals.get(folder);
        return journal == null ? Map.of() : journal.firstOffsets();
    }

    /// Overwrites the entries of a data directory's journal, in the background. A wipe may need several calls, so the
    /// caller repeats this regularly, needed or not.
    public void wipeJournal(Path folder, boolean isNeeded) {
        var journal = journals.get(folder);
        if (journal != null) {
            journal.wipe(isNeeded);
        }
    }

    /// Closes the journals, after [#close] and after the logs. Only a journal that a log still needs stays on disk.
    public void closeJournals() {
        all().forEach(DiskSyncs::closeJournal);
    }

    /// @param synced called after each sync with the durable end offset
    public synchronized Ticket ticket(PartitionLog log, Consumer<Offset> synced, Consumer<IOException> failed) {
        var disk = disks.computeIfAbsent(StorageFailures.folderOf(log.directory()), folder -> disk(folder, null, null));
        return new Ticket(
                new Place(disk.awaited(), new WaitingLog(log, synced, failed)),
                new Place(disk.flushes(), new WaitingLog(log, synced, failed)));
    }

    private synchronized List<DiskSyncs> all() {
        return disks.values().stream()
                .flatMap(disk -> Stream.of(disk.awaited(), disk.flushes()))
                .toList();
    }

    @Override
    public void close() {
        var all = all();
        var finished =
                CompletableFuture.allOf(all.stream().map(DiskSyncs::finish).toArray(CompletableFuture<?>[]::new));
        try {
            if (!execution.await(finished, CLOSE_MILLIS_MAX)) {
                LOG.error("some logs were not synced within {} ms", CLOSE_MILLIS_MAX);
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("it only completes normally", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            all.forEach(DiskSyncs::close);
        }
    }
}
