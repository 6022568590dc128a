package io.weirlog.replication;

import io.weirlog.common.Backoff;
import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.log.CleanerStats;
import io.weirlog.log.DamagedLog;
import io.weirlog.log.DamagedLogException;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.LogCleaner;
import io.weirlog.log.LogOpenException;
import io.weirlog.log.LogOpenFailure;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DirectoryListing;
import io.weirlog.replication.directory.DiskThreads;
import io.weirlog.replication.directory.FailedSyncs;
import io.weirlog.replication.directory.Placement;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.PartitionHost;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.partition.PartitionView.Failed.Cause;
import io.weirlog.replication.partition.RepairManager;
import io.weirlog.replication.partition.ReplicationStats;
import io.weirlog.replication.partition.ShortLog;
import io.weirlog.replication.trash.Trash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings logs into service: has them opened ([LogOpener]), tries again after errors, starts the repair of those that
/// cannot be opened, and has them compacted. All of that waits for the disk, so none of it runs on the owners' threads.
final class PartitionLogs implements PartitionHost.Disk {
    private static final Logger LOG = LoggerFactory.getLogger(PartitionLogs.class);

    private static final long OPEN_AGAIN_MILLIS = 1000;

    /// The backoff after errors. Each attempt may read a whole segment.
    private static final Backoff RETRY = new Backoff(OPEN_AGAIN_MILLIS, 10_000);

    private final Storage storage;
    private final DataDirectories directories;
    private final StorageFailures failures;
    private final FailedSyncs failedSyncs;
    private final DelayedTasks later;
    private final LogCleaner cleaner;
    private final DiskThreads threads;
    /// A separate pool, because recovery mostly computes rather than waits for the disk.
    private final Execution.Pool recovering;
    private final ReplicationClock clock;
    private final RecoveryProgress progress;
    private final LogDirectoryQueue turns = new LogDirectoryQueue();
    private final LogDisposal disposal;
    private final Trash trash;
    private final LogOpener opener;
    private final WaitingLogs waiting;
    private final ReplicationStats stats;
    private volatile Consumer<PartitionHost> openedUnread = _ -> {};
    private volatile boolean closing;

    /// @param later deletes files some time after they left their logs
    PartitionLogs(
            BrokerId self,
            ReplicaDisks disks,
            ReplicaManagerConfig config,
            ReplicationClock clock,
            Execution execution,
            DelayedTasks later,
            IsrController controller,
            ReplicationStats stats) {
        this.stats = stats;
        this.storage = disks.logStorage;
        this.directories = disks.directories;
        this.failures = disks.failures;
        this.failedSyncs = disks.failedSyncs;
        this.later = later;
        this.clock = clock;
        this.progress = new RecoveryProgress(clock::nanoTime);
        this.cleaner = execution.cleaner(config.cleaner(), clock);
        this.threads = new DiskThreads(directories.online(), execution);
        this.disposal = new LogDisposal(disks, turns, threads, cleaner);
        this.trash = disks.trash();
        this.opener = new LogOpener(self, disks, disposal, threads, later, controller);
        this.waiting = new WaitingLogs(disks.logRoom, storage);
        this.recovering = execution.pool(Execution.Job.RECOVERY, config.recoveryThreads());
    }

    /// Runs the task on a disk thread. No other host gets the log's directory until it has ended.
    @Override
    public void runFor(PartitionHost host, Path directory, Runnable task) {
        turns.hold(host);
        try {
            threads.of(directory).execute(() -> {
                try {
                    task.run();
                } finally {
                    turns.leave(host);
                }
            });
        } catch (RejectedExecutionException e) {
            turns.leave(host);
            throw e;
        }
    }

    /// Runs the task on a thread of a data directory.
    void runOnDiskOf(Path folder, Runnable task) {
        threads.of(folder.resolve(DirectoryListing.TRASH)).execute(task);
    }

    /// See [LogDirectoryQueue#whenLeft].
    CompletableFuture<Void> whenLeft(Predicate<PartitionHost> matches) {
        return turns.whenLeft(matches);
    }

    /// Logs the progress of recovery. Another thread measures the total size, which may span ten thousand directories.
    void reportRecovery() {
        if (progress.wantsTotal()) {
            threads.all().stream()
                    .findFirst()
                    .ifPresent(pool -> pool.execute(() -> progress.total(opener.bytesOnDisk())));
        }
        progress.report().ifPresent(state -> LOG.info("recovered {}", state));
    }

    /// Opens or creates the partition's log and gives it to its owner, once any previous host has released the
    /// directory.
    void open(PartitionHost host, Placement placement) {
        var opened = progress.add();
        switch (placement) {
            case Placement.In(var directory) -> {
                var executor = host.assignment().isNew() ? threads.of(directory) : recovering;
                var free = turns.enter(host);
                turns.hold(host); // Keep the directory until the opening ends, even if the host is released first.
                // During shutdown the executor rejects the task, and the log is not opened.
                var _ = free.thenRun(() -> executor.execute(() -> openIfItFits(directory, host, opened)));
            }
            case Placement.Offline(var reason, var unreplayed) -> {
                stayOut(host, reason, unreplayed);
                opened.accept(0);
            }
        }
    }

    /// A start does not wait for a log that has no room.
    private void openIfItFits(Path directory, PartitionHost host, LongConsumer opened) {
        var sizeBytes = new AtomicLong();
        waiting.openIfItFits(host, directory, () -> sizeBytes.set(openNow(directory, host)));
        opened.accept(sizeBytes.get());
    }

    /// Opens the logs that have waited for room and fit by now, and lets go of those that were deleted meanwhile.
    void openWaiting() {
        try {
            waiting.resume(recovering, turns::leave);
        } catch (RejectedExecutionException e) {
            LOG.debug("no more logs are opened, because the broker stops");
        }
    }

    WaitingLogs waiting() {
        return waiting;
    }

    private static void stayOut(PartitionHost host, String reason, boolean unreplayed) {
        LOG.error("{} stays offline: {}", host.name(), reason);
        host.later(() -> host.stop(unreplayed ? Cause.JOURNAL : Cause.OTHER, reason));
    }

    /// @param listener gets each replica whose recovery has skipped batches, on its owner's thread
    void whenOpenedUnread(Consumer<PartitionHost> listener) {
        openedUnread = listener;
    }

    void throttleCleaner(OptionalLong bytesPerSecond) {
        cleaner.throttle(bytesPerSecond);
    }

    CleanerStats cleanerStats() {
        return cleaner.stats();
    }

    LogDisposal disposal() {
        return disposal;
    }

    RecoveryProgress progress() {
        return progress;
    }

    /// Opens the log and returns its size in bytes; 0 if it cannot be opened.
    private long openNow(Path directory, PartitionHost host) {
        return openNow(directory, host, 0);
    }

    /// @param retries the number of consecutive failed attempts
    private long openNow(Path directory, PartitionHost host, int retries) {
        var problem = directories.problem(StorageFailures.folderOf(directory));
        if (problem.isPresent()) {
            stayOut(host, problem.get(), directories.isUnreplayed(StorageFailures.folderOf(directory)));
            turns.leave(host);
            return 0;
        }
        return openIn(directory, host, retries);
    }

    private long openIn(Path directory, PartitionHost host, int retries) {
        try {
            switch (opener.open(directory, host)) {
                case LogOpener.KeptOut(var found) -> stayOutFor(found, host);
                case LogOpener.AwaitsFork(var refusal)
                when refusal.isPresent() -> {
                    // A starting broker waits for its logs before its first heartbeat, which will stop it.
                    inOwnersThread(host, () -> host.stop(refusal.get()));
                    turns.leave(host);
                }
                case LogOpener.AwaitsFork _ -> {
                    LOG.info("{} may have lost records, and is opened once its readers have a fork (M7)", host.name());
                    later.schedule(() -> again(host, () -> openNow(directory, host)), OPEN_AGAIN_MILLIS);
                }
                case LogOpener.Uncertain(var reason) -> {
                    Runnable open = () -> openLater(directory, host);
                    inOwnersThread(host, () -> host.diskFailures().stopUntilAnotherLeads(reason, open));
                    turns.leave(host);
                }
                case LogOpener.Opened(var log, var watermark) -> {
                    inOwnersThread(host, () -> hand(log, watermark, host));
                    return log.sizeBytes();
                }
            }
        } catch (LogOpenException e) {
            refused(directory, host, e);
        } catch (SystemLimitException e) {
            stats.warnOf(host.name(), e);
            later.schedule(() -> again(host, () -> openNow(directory, host)), OPEN_AGAIN_MILLIS);
        } catch (IOException e) {
            if (DiskFull.isCauseOf(e)) {
                var reason = "its log is opened once its disk has room";
                retry(host, reason, e, OPEN_AGAIN_MILLIS, () -> openNow(directory, host));
            } else if (DamagedLogException.isCauseOf(e)) {
                LOG.error("{} is offline until it is repaired (L3)", host.name(), e);
                repair(directory, host, DamagedLogException.suspectOf(e), Optional.empty(), 0);
            } else {
                failures.cannotOpen(directory, e);
                retryAfterError(host, e, retries, () -> openNow(directory, host, retries + 1));
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // Report the failure here, or a starting node would wait for this partition for ever.
            failed(host, e);
        }
        return 0;
    }

    private void stayOutFor(ShortLog found, PartitionHost host) {
        inOwnersThread(
                host, () -> host.diskFailures().stopUntilHarmless(found, () -> openLater(found.directory(), host)));
        turns.leave(host);
    }

    private void openLater(Path directory, PartitionHost host) {
        if (!closing) {
            turns.hold(host);
            recovering.execute(() -> openNow(directory, host));
        }
    }

    /// Retries after an I/O error, unless a sync has failed: a later success would then prove nothing (L6).
    private void retryAfterError(PartitionHost host, IOException failure, int retries, Runnable attempt) {
        if (failedSyncs.hasAny()) {
            failed(host, failure);
            return;
        }
        retry(host, "its log cannot be opened, and is tried again", failure, RETRY.millis(retries), attempt);
    }

    private void retry(PartitionHost host, String reason, IOException failure, long pauseMillis, Runnable attempt) {
        if (!(host.view() instanceof PartitionView.Failed failed) || failed.cause() == Cause.NODE_FULL) {
            LOG.warn("{}: {}: {}", host.name(), reason, failure.toString());
            inOwnersThread(host, () -> host.stop(reason));
        }
        later.schedule(() -> again(host, attempt), pauseMillis);
    }

    private void again(PartitionHost host, Runnable attempt) {
        if (closing) {
            return;
        }
        if (host.view() instanceof PartitionView.Closed) {
            turns.leave(host);
        } else {
            recovering.execute(attempt);
        }
    }

    /// Closes and reopens the log. Recovery truncates any partial write that the full disk left.
    @Override
    public void reopen(PartitionHost host, PartitionLog log) {
        if (closing) {
            return;
        }
        turns.hold(host);
        recovering.execute(() -> {
            cleaner.remove(log);
            disposal.close(log);
            openIn(log.directory(), host, 0);
        });
    }

    /// Takes the log from its replica for a move. If that succeeds, [#resume] or [#abandon] must follow. Only the
    /// owner thread may call it.
    boolean suspend(PartitionHost host, PartitionLog log) {
        var taken = host.handover().take(log);
        if (taken) {
            turns.hold(host);
        }
        return taken;
    }

    void closeSuspended(PartitionLog log) throws IOException {
        cleaner.remove(log);
        synchronized (log) {
            log.close();
        }
    }

    /// Opens a suspended replica's log, on a thread of its disk.
    void resume(PartitionHost host, Path directory) {
        threads.of(directory).execute(() -> openNow(directory, host));
    }

    /// Keeps a suspended replica offline until the next start.
    void abandon(PartitionHost host, Throwable failure) {
        disposal.leavesUnclean();
        failed(host, failure);
    }

    private void refused(Path directory, PartitionHost host, LogOpenException refusal) {
        switch (refusal.failure()) {
            case LogOpenFailure.CorruptMiddle corrupt -> {
                LOG.error("{} is offline until it is repaired (L3)", host.name(), refusal);
                var validEnd = corrupt.validEnd().value();
                repair(
                        directory,
                        host,
                        OffsetRange.of(Math.max(0, validEnd - 1), validEnd + 1),
                        Optional.of(corrupt.syncedEnd()),
                        0);
            }
            case LogOpenFailure.DamagedEnd end -> {
                LOG.error("{} is out of service while another replica may have more: {}", host.name(), end.message());
                stayOutFor(ShortLogDetector.ofDamagedEnd(directory, end.validEnd()), host);
            }
            case LogOpenFailure.OtherTopic other -> failed(host, refusal);
            case LogOpenFailure.UnknownVersion newer -> failed(host, refusal);
        }
    }

    @Override
    public void closeForRepair(PartitionHost host, PartitionLog log, OffsetRange suspect) {
        if (closing) {
            disposal.close(log);
            return;
        }
        turns.hold(host);
        recovering.execute(() -> {
            cleaner.remove(log);
            disposal.close(log);
            repair(log.directory(), host, suspect, Optional.empty(), 0);
        });
    }

    /// @param writtenEnd present if a recovery has proved the damage
    private void repair(
            Path directory, PartitionHost host, OffsetRange suspect, Optional<Offset> writtenEnd, int retries) {
        Runnable reopen = () -> openLater(directory, host);
        Runnable replace = () -> {
            if (!closing) {
                turns.hold(host);
                threads.of(directory).execute(() -> replace(directory, host));
            }
        };
        var assignment = host.assignment();
        var identity = new PartitionIdentity(assignment.topic(), assignment.id());
        Optional<RepairManager.Closed> damaged;
        try {
            damaged = DamagedLog.open(
                            storage, directory, identity, assignment.logConfig(), writtenEnd.orElse(Offset.ZERO))
                    .map(log -> new RepairManager.Closed(log, writtenEnd.isEmpty(), reopen, replace));
        } catch (IOException e) {
            retryAfterError(host, e, retries, () -> repair(directory, host, suspect, writtenEnd, retries + 1));
            return;
        }
        damaged.ifPresent(closed -> closed.log().useTrash(opener.trashOf(directory, host)));
        inOwnersThread(
                host,
                () -> damaged.ifPresentOrElse(
                        closed -> host.repairs().repair(closed, suspect),
                        () -> host.diskFailures()
                                .stopUntilReplaced(replace, Optional.of(reopen).filter(_ -> writtenEnd.isEmpty()))));
        turns.leave(host);
    }

    private void failed(PartitionHost host, Throwable failure) {
        LOG.error("{} cannot be opened", host.name(), failure);
        inOwnersThread(host, () -> host.stop("its log cannot be opened"));
        turns.leave(host);
    }

    /// Quarantines the damaged log for inspection, and opens an empty one in its place (L3).
    private void replace(Path directory, PartitionHost host) {
        try {
            LOG.warn("{} starts empty; the damaged log is kept as {}", host.name(), directories.quarantine(directory));
            openIn(directory, host, 0);
        } catch (IOException e) {
            failed(host, e);
        }
    }

    private static void inOwnersThread(PartitionHost host, Runnable task) {
        host.shard().executeFor(host, task);
    }

    private void hand(PartitionLog log, Offset watermark, PartitionHost host) {
        boolean released = false;
        try {
            released = !host.open(log, watermark);
        } finally {
            if (!released) {
                turns.leave(host);
            }
        }
        if (released) {
            try {
                threads.of(log.directory()).execute(() -> disposal.discard(host, log));
            } catch (RejectedExecutionException e) {
                disposal.discard(host, log); // The broker is shutting down, so this only closes the log.
            }
            return;
        }
        cleaner.add(new HostedLog(host, log, trash));
        if (log.recovery().skipped().isPresent()) {
            openedUnread.accept(host);
        }
        var folder = StorageFailures.folderOf(log.directory());
        if (directories.problem(folder).isPresent()) {
            // The directory failed during the opening. This partition had no log then, so it ignored the notification.
            host.diskFailures().directoryFailed(folder);
        }
    }

    /// Stops opening and deleting logs, and ends running compactions. The shards must still be running, because the
    /// work in progress needs them.
    void stop(long millisMax) {
        closing = true;
        disposal.startClosing();
        var pools = new ArrayList<>(threads.all());
        pools.addFirst(recovering);
        pools.forEach(Execution.Pool::shutdown);
        var deadline = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        try {
            var ended = true;
            for (var pool : pools) {
                ended &= pool.awaitEnd(Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadline - clock.nanoTime())));
            }
            if (!ended) {
                disposal.leavesUnclean();
                LOG.error("some logs are still being opened; they will be recovered at the next start");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        cleaner.close();
    }
}
