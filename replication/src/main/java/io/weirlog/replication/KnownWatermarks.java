package io.weirlog.replication;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogOpenException;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notes the partitions' high watermarks now and then, one file for each data directory, and knows those of the former
/// life until their logs are open.
///
/// What was below a watermark is committed for good, so an old note is as true as a new one, as long as the log still
/// holds what it held then. A log that lost its end and grew again with other records does not: so no file may tell of
/// more than the log that it was cut to.
///
/// - The files of the former life are taken away as soon as they are read, until they are written anew.
/// - What is known of a log is lowered to its end when it is opened.
/// - After a truncation below what a file says, the file is written before anything is appended.
final class KnownWatermarks {
    private static final Logger LOG = LoggerFactory.getLogger(KnownWatermarks.class);

    private final Storage storage;
    private final Map<Path, Folder> folders = new ConcurrentHashMap<>();

    /// What is known of the partitions in one data directory.
    private final class Folder {
        private final Path path;
        /// Guarded by this object, for moments only: owners of partitions ask, also for those on other disks.
        private final Map<TopicPartition, Offset> known;
        /// Held while the disk works.
        private final ReentrantLock writing = new ReentrantLock();
        /// What the file holds; null if nobody knows. Under the lock for writing.
        private @Nullable Map<TopicPartition, Offset> written;
        /// Whether there may be a file of this life.
        private volatile boolean hasFile;

        Folder(Path path, Map<TopicPartition, Offset> known) {
            this.path = path;
            this.known = new HashMap<>(known);
        }

        synchronized Offset get(TopicPartition id) {
            return known.getOrDefault(id, Offset.ZERO);
        }

        synchronized void put(TopicPartition id, Offset offset) {
            known.put(id, offset);
        }

        synchronized void forget(TopicPartition id) {
            known.remove(id);
        }

        synchronized void keepOnly(Set<TopicPartition> ids) {
            known.keySet().retainAll(ids);
        }

        /// An owner whose log was cut meanwhile comes after this, and sees what is to be written. Nothing is
        /// lowered here: the file may tell of more, and only the owner takes that back.
        synchronized void note(Map<TopicPartition, Supplier<PartitionView>> views) {
            views.forEach((id, view) ->
                    watermark(view.get(), path).ifPresent(offset -> known.merge(id, offset, Folder::later)));
        }

        private static Offset later(Offset one, Offset other) {
            return one.isAfter(other) ? one : other;
        }

        private synchronized Map<TopicPartition, Offset> copy() {
            return new HashMap<>(known); // Not `Map.copyOf`: see `TopicPartition`.
        }

        void write() throws IOException {
            writing.lock();
            try {
                var noted = copy();
                if (!noted.equals(written)) {
                    // Until it is there, nobody knows which of the two the file holds.
                    written = null;
                    hasFile = true;
                    HighWatermarkCheckpoint.write(storage, path, noted);
                    written = noted;
                }
            } finally {
                writing.unlock();
            }
        }
    }

    private KnownWatermarks(Storage storage) {
        this.storage = storage;
    }

    /// Reads the files of all data directories that work and takes them away.
    ///
    /// @throws LogOpenException if a newer program wrote one of them
    static KnownWatermarks take(Storage storage, DataDirectories directories) throws LogOpenException {
        var result = new KnownWatermarks(storage);
        for (var folder : directories.online()) {
            try {
                result.folders.put(folder, result.new Folder(folder, HighWatermarkCheckpoint.read(storage, folder)));
                storage.delete(folder.resolve(HighWatermarkCheckpoint.FILE));
                storage.syncDirectory(folder);
            } catch (LogOpenException e) {
                throw e;
            } catch (IOException e) {
                LOG.error("the data directory {} cannot be used: its partitions stay out of service", folder, e);
                directories.fail(folder, e.toString());
            }
        }
        return result;
    }

    /// The log was opened: what is known of its watermark, within the log. One that is opened anew in the same life
    /// may have lost its end.
    Offset opened(TopicPartition id, PartitionLog log) throws IOException {
        var folder = of(log);
        var end = log.logEndOffset();
        if (folder.hasFile) {
            cut(id, log);
        }
        var offset = folder.get(id);
        var atMost = offset.isAfter(end) ? end : offset;
        folder.put(id, atMost);
        return atMost.isBefore(log.logStartOffset()) ? log.logStartOffset() : atMost;
    }

    private Folder of(PartitionLog log) {
        return of(StorageFailures.folderOf(log.directory()));
    }

    private Folder of(Path path) {
        return folders.computeIfAbsent(path, unknown -> new Folder(unknown, Map.of()));
    }

    /// The log ends earlier than before. To be called before anything is appended to it. Waits for the disk only if
    /// something was noted that is gone.
    void cut(TopicPartition id, PartitionLog log) throws IOException {
        var folder = of(log);
        var end = log.logEndOffset();
        var before = folder.get(id);
        if (before.isAfter(end)) {
            folder.put(id, end);
            try {
                folder.write();
            } catch (IOException e) {
                folder.put(id, before); // So that it is written when this is called again.
                throw e;
            }
        }
    }

    /// The partition's log is gone.
    void forget(TopicPartition id, PartitionLog log) {
        of(log).forget(id);
    }

    /// Forgets all other partitions, for they have nothing here any more.
    void keepOnly(Set<TopicPartition> ids) {
        folders.values().forEach(folder -> folder.keepOnly(ids));
    }

    /// Notes where the partitions of a data directory are now. Those that serve nobody stay as they were noted.
    void write(Path path, Map<TopicPartition, Supplier<PartitionView>> views) throws IOException {
        var folder = of(path);
        folder.note(views);
        folder.write();
    }

    /// The view first, then the log: if the log is cut in between, what is noted is within it all the same.
    private static Optional<Offset> watermark(PartitionView view, Path folder) {
        return switch (view) {
            case PartitionView.Leading leading -> within(leading.log(), leading.highWatermark(), folder);
            case PartitionView.Following following -> within(following.log(), following.highWatermark(), folder);
            case PartitionView.Opening _, PartitionView.Failed _, PartitionView.Closed _ -> Optional.empty();
        };
    }

    private static Optional<Offset> within(PartitionLog log, Offset watermark, Path folder) {
        if (!StorageFailures.folderOf(log.directory()).equals(folder)) {
            return Optional.empty();
        }
        var end = log.logEndOffset();
        return Optional.of(watermark.isAfter(end) ? end : watermark);
    }
}
