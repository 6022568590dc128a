package io.weirlog.replication;

import io.weirlog.common.TopicId;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.storage.DeletedDirectory;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DiskThreads;
import io.weirlog.replication.directory.HistoryMarks;
import io.weirlog.replication.directory.KeptTails;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.directory.StoredLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes or quarantines the log directories that no hosted partition uses.
final class LeftoverLogs {
    private static final Logger LOG = LoggerFactory.getLogger(LeftoverLogs.class);

    private final Storage storage;
    private final DataDirectories directories;
    private final KeptTails tails;
    private final StoredLogs stored;
    private final HistoryMarks marks;
    private final DiskThreads threads;
    private final Map<Path, TopicSweeps> straySweeps = new ConcurrentHashMap<>();

    LeftoverLogs(ReplicaDisks disks, DiskThreads threads) {
        this.storage = disks.logStorage;
        this.directories = disks.directories;
        this.tails = disks.tails;
        this.stored = disks.stored();
        this.marks = disks.marks();
        this.threads = threads;
    }

    /// Puts aside the directories of partitions that are not in `expected`, for an operator to look at. Call it before
    /// the first partition is opened.
    void quarantineUnexpected(Set<String> expected) {
        for (var stray : directories.quarantineUnexpected(expected)) {
            LOG.warn("the metadata has no partition for a directory; it is kept as {}", stray);
        }
    }

    /// Finishes the deletions that the node's previous run left incomplete.
    void finishDeletions() {
        directories.deleted().forEach(this::finishDeletionLater);
    }

    /// Deletes the logs of deleted topics. It matches by topic id, because a new topic may have the same name (M4).
    void deleteLeftOver(Set<TopicId> deleted) {
        deleteTails(deleted);
        directories.partitions().forEach(directory -> deleteIfOf(deleted, directory));
    }

    private void deleteIfOf(Set<TopicId> deleted, Path directory) {
        try {
            if (PartitionIdentity.topicIdIn(storage, directory)
                    .filter(deleted::contains)
                    .isPresent()) {
                deleteClosed(directory);
                LOG.info("{} is deleted, because its topic was", directory);
            }
        } catch (IOException e) {
            LOG.warn("{} is kept, although its topic may have been deleted", directory, e);
        }
    }

    /// Deletes the kept copies of these topics' truncated records. The next start deletes any that no scan has found.
    void deleteTails(Set<TopicId> deleted) {
        for (var root : directories.online()) {
            var copies = tails.of(root, deleted);
            if (!copies.isEmpty()) {
                deleteLater(root.resolve(KeptTails.FOLDER), () -> copies.forEach(tails::delete));
            }
        }
    }

    void deleteRemoved(Set<String> expected, Predicate<StoredLogs.Log> isRemoved) {
        for (var directory : directories.partitions()) {
            try {
                if (!expected.contains(String.valueOf(directory.getFileName()))
                        && stored.read(directory).filter(isRemoved).isPresent()) {
                    deleteClosed(directory);
                    LOG.info("{} is deleted: its replica was removed while this broker was away", directory);
                }
            } catch (IOException e) {
                LOG.warn("{} is kept, although its replica may have been removed", directory, e);
            }
        }
    }

    void deleteStrays(Set<TopicId> deleted) {
        deleteTails(deleted);
        for (var root : directories.online()) {
            straySweeps.computeIfAbsent(root, this::sweepsOf).add(deleted);
        }
    }

    private TopicSweeps sweepsOf(Path root) {
        return new TopicSweeps(
                task -> deleteLater(root.resolve(KeptTails.FOLDER), task),
                deleted -> marks.deletableStrays(root).forEach(stray -> deleteIfOf(deleted, stray)));
    }

    void deleteClosed(Path directory) throws IOException {
        var aside = DeletedDirectory.of(directory);
        storage.rename(directory, aside);
        directories.left(directory);
        storage.syncDirectory(StorageFailures.folderOf(directory));
        finishDeletionLater(aside);
    }

    private void finishDeletionLater(Path directory) {
        deleteLater(directory, () -> finishDeletion(directory));
    }

    private void deleteLater(Path directory, Runnable deletion) {
        try {
            threads.find(directory).ifPresent(pool -> pool.execute(deletion));
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is deleted at the next start", directory);
        }
    }

    private void finishDeletion(Path directory) {
        try {
            DeletedDirectory.delete(storage, directory);
            LOG.info("{}: its deletion is finished", directory);
        } catch (IOException e) {
            LOG.warn("{} cannot be deleted; it will be tried again at the next start", directory, e);
        }
    }
}
