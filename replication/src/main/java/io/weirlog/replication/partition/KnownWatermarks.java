package io.weirlog.replication.partition;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogOpenException;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.HighWatermarkCheckpoint;
import io.weirlog.replication.directory.StorageFailures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checkpoints the partitions' high watermarks periodically, in one file for each data directory. It keeps the values
/// from before the restart until their logs are open.
///
/// Records below a watermark are committed for good, so an old value is as true as a new one, as long as the log still
/// holds what it held then. A log that lost its end and grew again with other records does not. Therefore:
///
/// - A watermark is lowered to the end of its log when the log is opened or truncated.
/// - The lowered watermark is written before a truncation ([#beforeCut]), before the log takes appends, and as soon
///   as it waits for an election ([#cut]).
///
/// Until then the file keeps the former value, through any number of starts: it is the only evidence that a log is
/// missing or has lost its end ([ShortLog]).
public final class KnownWatermarks {
    private static final Logger LOG = LoggerFactory.getLogger(KnownWatermarks.class);

    private final Storage storage;
    private final Map<Path, Directory> folders = new ConcurrentHashMap<>();

    /// The watermarks of the partitions in one data directory.
    private final class Directory {
        private final Path path;
        /// Guarded by this object, which must be held only briefly: shards of other disks take it too.
        private final Map<TopicPartition, Offset> known;
        /// The watermarks from before the restart whose logs have not been opened yet. Guarded by this object.
        private final Map<TopicPartition, Offset> former;
        /// Partitions whose watermark in the file may be higher than in [#known]. Guarded by this object.
        private final Set<TopicPartition> lowered = new HashSet<>();
        /// Partitions whose view may still show a watermark beyond a truncation in progress. Guarded by this object.
        private final Set<TopicPartition> truncating = new HashSet<>();

        /// Held while the file is written.
        private final ReentrantLock writing = new ReentrantLock();
        /// The contents of the file; null if they are unknown. Guarded by `writing`.
        private @Nullable Map<TopicPartition, Offset> written;

        Directory(Path path, Map<TopicPartition, Offset> known) {
            this.path = path;
            this.known = new HashMap<>(known);
            this.former = new HashMap<>(known);
        }

        synchronized Offset get(TopicPartition id) {
            return known.getOrDefault(id, Offset.ZERO);
        }

        synchronized Optional<Offset> former(TopicPartition id) {
            return Optional.ofNullable(former.get(id));
        }

        synchronized Offset opened(TopicPartition id, Offset end) {
            former.remove(id);
            known.putIfAbsent(id, Offset.ZERO);
            lower(id, end);
            return get(id);
        }

        /// @return whether the file may hold a higher watermark than the known one
        synchronized boolean lower(TopicPartition id, Offset end) {
            truncating.remove(id);
            if (get(id).isAfter(end)) {
                known.put(id, end);
                lowered.add(id);
            }
            return lowered.contains(id);
        }

        /// Works like [#lower], and keeps the watermark from rising until the next call of that method.
        synchronized boolean lowerAndHold(TopicPartition id, Offset end) {
            var mayBeHigher = lower(id, end);
            truncating.add(id);
            return mayBeHigher;
        }

        /// A watermark that was lowered during the write has to be written again.
        private synchronized void saved(Map<TopicPartition, Offset> noted) {
            lowered.removeIf(id -> !noted.getOrDefault(id, Offset.ZERO).isAfter(get(id)));
        }

        /// The partition's next log may have other records, so its first [KnownWatermarks#cut] writes the file.
        synchronized void forget(TopicPartition id) {
            lower(id, Offset.ZERO);
            known.remove(id);
            former.remove(id);
        }

        synchronized void keepOnly(Set<TopicPartition> ids) {
            known.keySet().stream().filter(id -> !ids.contains(id)).toList().forEach(this::forget);
        }

        /// Raises the known watermarks to those of the views. An owner that truncates its log meanwhile gets the
        /// monitor afterwards, and sees the value that will be written. Only the owner lowers a watermark,
        /// because the file may hold the higher one.
        ///
        /// @return whether a watermark has risen
        synchronized boolean note(Map<TopicPartition, Supplier<PartitionView>> views) {
            var hasRisen = false;
            for (var view : views.entrySet()) {
                var before = get(view.getKey());
                var now = watermark(view.getValue().get(), path).filter(offset -> !offset.isBefore(before));
                if (now.isPresent() && !truncating.contains(view.getKey())) {
                    known.put(view.getKey(), now.get());
                    hasRisen |= now.get().isAfter(before);
                }
            }
            return hasRisen;
        }

        private synchronized Map<TopicPartition, Offset> copy() {
            return new HashMap<>(known); // Not `Map.copyOf`: see `TopicPartition`.
        }

        void write() throws IOException {
            writing.lock();
            try {
                var noted = copy();
                if (!noted.equals(written)) {
                    // If the write fails, the file may hold the old or the new contents.
                    written = null;
                    HighWatermarkCheckpoint.write(storage, path, noted);
                    written = noted;
                }
                saved(noted);
            } finally {
                writing.unlock();
            }
        }
    }

    private KnownWatermarks(Storage storage) {
        this.storage = storage;
    }

    /// Reads the files of all data directories that work.
    ///
    /// @throws LogOpenException if a newer program wrote one of them
    public static KnownWatermarks read(Storage storage, DataDirectories directories) throws LogOpenException {
        var result = new KnownWatermarks(storage);
        for (var folder : directories.online()) {
            try {
                result.folders.put(folder, result.new Directory(folder, HighWatermarkCheckpoint.read(storage, folder)));
                // The previous run may have crashed between the rename and the sync. The older file must not come back.
                storage.syncDirectory(folder);
            } catch (LogOpenException e) {
                throw e;
            } catch (IOException e) {
                LOG.error("the data directory {} cannot be used: its partitions stay offline", folder, e);
                directories.fail(folder, e.toString());
            }
        }
        return result;
    }

    /// Returns the watermark saved before the restart, until the log has been opened. It also searches the other
    /// data directories, because a missing log may have been placed in a new one.
    ///
    /// @param directory the log's directory
    public Optional<Offset> ofFormerLife(TopicPartition id, Path directory) {
        return of(StorageFailures.folderOf(directory))
                .former(id)
                .or(() -> folders.values().stream()
                        .flatMap(folder -> folder.former(id).stream())
                        .max(Offset::compareTo));
    }

    /// Returns a newly opened log's known watermark, clamped to the log. This writes nothing, so that one write
    /// serves the many logs that a power failure may have shortened.
    public Offset opened(TopicPartition id, PartitionLog log) {
        var own = of(log);
        folders.values().stream().filter(folder -> !folder.equals(own)).forEach(folder -> folder.forget(id));
        var atMost = own.opened(id, log.logEndOffset());
        return atMost.isBefore(log.logStartOffset()) ? log.logStartOffset() : atMost;
    }

    private Directory of(PartitionLog log) {
        return of(StorageFailures.folderOf(log.directory()));
    }

    private Directory of(Path path) {
        return folders.computeIfAbsent(path, unknown -> new Directory(unknown, Map.of()));
    }

    /// Lowers the watermark of an opened log to the log's start, which it returns. [#cut] saves that.
    public Offset distrust(TopicPartition id, PartitionLog log) {
        var start = log.logStartOffset();
        of(log).lower(id, start);
        return start;
    }

    /// Must precede a truncation, which [#cut] must follow. After a crash in between, a higher watermark would make
    /// recovery take the half-removed batches for damage, and have them repaired from another history.
    void beforeCut(TopicPartition id, PartitionLog log, Offset end) throws IOException {
        var folder = of(log);
        if (folder.lowerAndHold(id, end)) {
            folder.write();
        }
    }

    /// Must be called after a log was opened or truncated, before anything is appended to it. Waits for the disk
    /// only if the file may hold a watermark beyond the log's end.
    void cut(TopicPartition id, PartitionLog log) throws IOException {
        var folder = of(log);
        if (folder.lower(id, log.logEndOffset())) {
            folder.write();
        }
    }

    /// Saves the watermark in the data directory to which a closed log is about to move.
    public void saveIn(Path path, TopicPartition id, Offset watermark) throws IOException {
        var folder = of(path);
        synchronized (folder) {
            folder.known.put(id, watermark);
        }
        folder.write();
    }

    /// The partition's log is gone.
    public void forget(TopicPartition id, PartitionLog log) {
        of(log).forget(id);
    }

    /// Forgets the watermarks of partitions outside `ids`, which no longer have a log on this broker.
    public void keepOnly(Set<TopicPartition> ids) {
        folders.values().forEach(folder -> folder.keepOnly(ids));
    }

    /// Checkpoints the current watermarks of a data directory. Partitions out of service keep their old values.
    ///
    /// @return whether a watermark has risen
    public boolean write(Path path, Map<TopicPartition, Supplier<PartitionView>> views) throws IOException {
        var folder = of(path);
        var hasRisen = folder.note(views);
        folder.write();
        return hasRisen;
    }

    /// Reads the log end after the view, so that the result is within the log even if it is truncated in between.
    private static Optional<Offset> watermark(PartitionView view, Path folder) {
        return view instanceof PartitionView.Open open
                ? within(open.log(), open.highWatermark(), folder)
                : Optional.empty();
    }

    private static Optional<Offset> within(PartitionLog log, Offset watermark, Path folder) {
        if (!StorageFailures.folderOf(log.directory()).equals(folder)) {
            return Optional.empty();
        }
        var end = log.logEndOffset();
        return Optional.of(watermark.isAfter(end) ? end : watermark);
    }
}
