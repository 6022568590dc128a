package io.weirlog.replication;

import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.FreshMemory;
import io.weirlog.log.LogOpenException;
import io.weirlog.log.LogOpenFailure;
import io.weirlog.log.LogRoom;
import io.weirlog.log.LogTrash;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DirectoryReports;
import io.weirlog.replication.directory.DiskThreads;
import io.weirlog.replication.directory.DoubtedEnds;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.KnownWatermarks;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.ShortLog;
import io.weirlog.replication.trash.Trash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens or creates one partition's log, on the caller's thread, and decides whether it may serve. [PartitionLogs]
/// chooses the thread and handles the failures.
final class LogOpener {
    private static final Logger LOG = LoggerFactory.getLogger(LogOpener.class);

    private final BrokerId self;
    private final Storage storage;
    private final DataDirectories directories;
    private final Trash trash;
    private final DirectoryReports reports;
    private final KnownWatermarks watermarks;
    private final ShortLogDetector shortLogs;
    private final DoubtedEnds doubted;
    private final IsrController controller;
    private final LogDisposal disposal;
    private final DiskThreads threads;
    private final DelayedTasks later;
    private final FreshMemory freshMemory;
    private final LogRoom room;

    sealed interface Result {}

    /// @param watermark the known high watermark
    record Opened(PartitionLog log, Offset watermark) implements Result {}

    /// The log stays closed while another replica may have more.
    record KeptOut(ShortLog found) implements Result {}

    /// The log may have lost records that were read. It stays closed until the metadata have its fork (M7).
    ///
    /// @param refusal why the fork will never come
    record AwaitsFork(Optional<String> refusal) implements Result {}

    /// The log is neither created nor opened until another replica leads (L10).
    record Uncertain(String reason) implements Result {}

    LogOpener(
            BrokerId self,
            ReplicaDisks disks,
            LogDisposal disposal,
            DiskThreads threads,
            DelayedTasks later,
            IsrController controller) {
        this.self = self;
        this.storage = disks.logStorage;
        this.directories = disks.directories;
        this.trash = disks.trash();
        this.reports = disks.reports();
        this.watermarks = disks.watermarks;
        this.shortLogs = new ShortLogDetector(self, storage, directories, watermarks);
        this.doubted = disks.generations().doubted();
        this.controller = controller;
        this.disposal = disposal;
        this.threads = threads;
        this.later = later;
        this.room = disks.logRoom;
        this.freshMemory = disks.freshMemory;
    }

    /// Asks the host for its assignment at each step, because the metadata may change while a log is recovered.
    Result open(Path directory, PartitionHost host) throws IOException {
        var doubt = directories.uncertain().doubtAbout(directory);
        if (doubt.isPresent() && !host.assignment().onlyFollows(self)) {
            LOG.error("{} is offline until another replica leads: {} (L10)", host.name(), doubt.get());
            return new Uncertain(doubt.get());
        }
        directories.quarantineCopiesOf(directory);
        var missing = shortLogs.ofMissing(directory, host.assignment());
        if (missing.isPresent() && shortLogs.keepsOut(missing.get(), host.assignment())) {
            return new KeptOut(missing.get());
        }
        if (missing.isPresent() && !secureFork(host, Offset.ZERO, Optional.empty())) {
            return new AwaitsFork(controller.forkRefusal());
        }
        try {
            return judge(openLog(directory, host, host.assignment().isComplete(self)), host, missing.isPresent());
        } catch (LogOpenException e) {
            if (!(e.failure() instanceof LogOpenFailure.DamagedEnd end)
                    || !ShortLogDetector.ofDamagedEnd(directory, end.validEnd()).mayServe(host.assignment(), self)) {
                throw e;
            }
            return secureFork(host, end.validEnd(), Optional.empty())
                    ? judge(openLog(directory, host, false), host, false)
                    : new AwaitsFork(controller.forkRefusal());
        }
    }

    /// A leader whose log ends before the archive continues at the archive's end (A5).
    private boolean secureFork(PartitionHost host, Offset end, Optional<LeaderEpoch> lastEpoch) {
        var assignment = host.assignment();
        var archivedEnd = assignment.archivedEnd();
        return controller.secureFork(assignment.id(), end.isBefore(archivedEnd) ? archivedEnd : end, lastEpoch);
    }

    /// Closes the log again unless it may serve. The evidence of a loss stays on the disk until then.
    private Result judge(PartitionLog log, PartitionHost host, boolean wasMissing) throws IOException {
        var shortened = shortLogs.ofOpened(log, host.assignment());
        if (!wasMissing && shortened.isPresent() && shortLogs.keepsOut(shortened.get(), host.assignment())) {
            disposal.close(log);
            return new KeptOut(shortened.get());
        }
        if ((shortened.isPresent() || doubted.has(log.directory()))
                && !secureFork(host, log.logEndOffset(), log.latestEpoch())) {
            disposal.close(log);
            return new AwaitsFork(controller.forkRefusal());
        }
        var saved = makeReady(log, host.assignment());
        // A restored older copy may end with records that were truncated since, so trust only its leader's watermark.
        var isDistrusted =
                shortened.isPresent() && host.assignment().metadata().replicas().size() > 1;
        return new Opened(
                log, isDistrusted ? watermarks.distrust(host.assignment().id(), log) : saved);
    }

    /// Prepares the log before its owner gets it.
    ///
    /// @return the known high watermark
    private Offset makeReady(PartitionLog log, PartitionAssignment assignment) throws IOException {
        try {
            directories.opened(log.directory());
            doubted.opened(log.directory());
            reports.recheck();
            var watermark = watermarks.opened(assignment.id(), log);
            // The note would make the cut of a held log empty it, so it waits for a later opening.
            if (log.config().wasCompacted()
                    && !log.config().held()
                    && !log.compaction().deletes().isNoted()) {
                // An older version may have dropped any committed delete. Sync first, so that the note never refers to
                // records that a crash could lose.
                log.sync();
                var missedCut = assignment.missedCut(log.latestEpoch(), log::endOffsetForEpoch);
                log.compaction()
                        .deletes()
                        .noteUpTo(missedCut.filter(watermark::isAfter).orElse(watermark));
            }
            return watermark;
        } catch (IOException | RuntimeException e) {
            try {
                log.close(); // Close the log, because the opening may be retried.
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    /// @param keepsDamagedEnd see [LogHints]
    private PartitionLog openLog(Path directory, PartitionHost host, boolean keepsDamagedEnd) throws IOException {
        try {
            return openAsItIs(directory, host, keepsDamagedEnd);
        } catch (LogOpenException e) {
            if (!(e.failure() instanceof LogOpenFailure.OtherTopic)) {
                throw e;
            }
            LOG.warn("{}; it is kept as {}", e.getMessage(), directories.quarantine(directory));
            return openAsItIs(directory, host, keepsDamagedEnd);
        }
    }

    private PartitionLog openAsItIs(Path directory, PartitionHost host, boolean keepsDamagedEnd) throws IOException {
        var assignment = host.assignment();
        var identity = new PartitionIdentity(assignment.topic(), assignment.id());
        // The leader of a new log begins its epoch at offset 0 (R4). Recording it here lets many logs share a sync. At
        // the first batch each log would sync alone, and block its owner's other partitions.
        var firstEpoch = assignment.isNew() ? Optional.of(assignment.leaderEpoch()) : Optional.<LeaderEpoch>empty();
        var log = PartitionLog.open(
                storage,
                directory,
                identity,
                assignment.logConfig(),
                (task, delayMillis) -> deleteLater(directory, task, delayMillis),
                shortLogs
                        .hints(
                                directory,
                                assignment,
                                firstEpoch,
                                host.diskFailures().formerLogEnd(),
                                keepsDamagedEnd)
                        .withRoom(room)
                        .withTrash(trashOf(directory, host)));
        log.keepFreshWrites(freshMemory);
        var found = log.recovery();
        if (!found.foreignFiles().isEmpty()) {
            LOG.warn("{}: ignoring files that do not belong to its log: {}", directory, found.foreignFiles());
        }
        if (found.cutBytes() > 0) {
            LOG.info("{}: cut {} bytes of a torn end: {}", directory, found.cutBytes(), found.cutReason());
        }
        return log;
    }

    LogTrash trashOf(Path directory, PartitionHost host) {
        return trash.of(
                host.assignment().id(), directory, () -> host.assignment().isLedBy(self));
    }

    /// Schedules the deletion of files removed from a log. It runs on a disk thread, because a large file would hold up
    /// the timer.
    private void deleteLater(Path directory, Runnable task, long delayMillis) {
        later.schedule(
                () -> {
                    try {
                        threads.of(directory).execute(task);
                    } catch (RejectedExecutionException e) {
                        LOG.debug("files removed from a log are deleted when it is next opened");
                    }
                },
                delayMillis);
    }

    /// Returns the size of all segments, by listing each partition's directory.
    long bytesOnDisk() {
        var bytes = 0L;
        for (var directory : directories.partitions()) {
            try {
                for (var name : storage.list(directory)) {
                    bytes += name.endsWith(".log") ? storage.sizeBytes(directory.resolve(name)) : 0;
                }
            } catch (IOException e) {
                // The directory may have been deleted meanwhile. The total is only an estimate.
                LOG.debug("{} is not counted", directory, e);
            }
        }
        return bytes;
    }
}
