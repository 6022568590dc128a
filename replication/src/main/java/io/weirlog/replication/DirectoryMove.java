package io.weirlog.replication;

import io.weirlog.log.DamagedLogException;
import io.weirlog.log.DelayedTasks;
import io.weirlog.log.LogCopy;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.DeletedDirectory;
import io.weirlog.replication.directory.DirectorySwitch;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.partition.PartitionHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One attempt to move a replica to another data directory of its broker (L9).
///
/// ```
/// phase       the replica                    after a failure                at the deadline
/// copying     serves                         serves on
/// draining    refuses new appends                                           the next phase begins
/// finishing   is closed; the rest is copied  reopens the original           reopens the original
/// switching   is closed; DirectorySwitch     the same, or offline if the    leaves the in-sync set until
///                                            switch cannot be undone        the disk answers
/// ```
///
/// Only the thread of [DirectoryMover] may use it. That thread waits for both disks and for the replica's owner.
final class DirectoryMove {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryMove.class);
    private static final long DRAIN_MILLIS_MAX = 1_000;
    private static final long CLOSED_MILLIS_MAX = 5_000;

    /// @param deadlines runs on a thread that waits for no disk
    record Services(
            ReplicaDisks disks,
            HostedPartitions hosted,
            PartitionLogs logs,
            ReplicaManagerConfig config,
            Execution execution,
            DelayedTasks deadlines) {}

    private final Services services;
    private final ReplicaDisks disks;
    private final PartitionHost host;
    private final PartitionLog log;
    private final Path source;
    private final Path target;
    private final Path staging;
    private final LogCopy copy;
    private boolean synced;
    private boolean refused;
    private boolean done;

    /// @param target the data directory
    DirectoryMove(Services services, PartitionHost host, PartitionLog log, Path target) throws IOException {
        this.services = services;
        this.disks = services.disks();
        this.host = host;
        this.log = log;
        this.source = StorageFailures.folderOf(log.directory());
        this.target = target;
        this.staging = DeletedDirectory.of(target.resolve(host.name()));
        // Delete any original that an earlier move left on a full disk. A restart could restore it instead of this log.
        for (var folder : disks.directories.online()) {
            new DirectorySwitch(disks.storage, folder, host.name()).deleteOriginal();
        }
        this.copy = new LogCopy(log, disks.storage, staging);
    }

    /// @throws IOException if the replica cannot move now
    static PartitionLog movableLog(PartitionHost host) throws IOException, InterruptedException, ExecutionException {
        return askOwner(host, () -> host.handover().movable())
                .orElseThrow(() -> new IOException("the replica is out of service, or is being repaired"));
    }

    private static <T> T askOwner(PartitionHost host, Supplier<T> question)
            throws InterruptedException, ExecutionException {
        var answer =
                CompletableFuture.supplyAsync(question, task -> host.shard().executeFor(host, task));
        host.shard().current().await(answer);
        return answer.get();
    }

    long copiedBytes() {
        return copy.sizeBytes();
    }

    /// Whether the replica refused the last switch, as it does while it waits for its disk or for the controller.
    boolean wasRefused() {
        return refused;
    }

    boolean isDone() {
        return done;
    }

    /// Copies about `bytesMax`, and switches to the copy if that has caught up. Returns the bytes copied.
    long advance(long bytesMax) throws IOException, InterruptedException, ExecutionException {
        if (!movableLog(host).equals(log)) {
            throw new IOException("its log was reopened");
        }
        if (!services.config().room().mayMoveIn(target, Math.max(0, log.sizeBytes() - copy.sizeBytes()))) {
            throw new IOException(target + " has too little space");
        }
        long bytes = copy.advance(bytesMax);
        if (bytes >= bytesMax) {
            return bytes;
        }
        if (!synced) {
            syncOriginal();
            return bytes;
        }
        refused = !disks.reports().mayLeave(host.assignment().id());
        if (refused) {
            return bytes;
        }
        var _ = services.execution().await(askOwner(host, () -> host.handover().drain()), DRAIN_MILLIS_MAX);
        refused = !askOwner(host, () -> services.logs().suspend(host, log));
        if (!refused) {
            closeOriginal();
            finishCopy();
            switchOver();
        }
        return bytes;
    }

    /// Syncs the log while it still serves. Otherwise it would stay closed until all its dirty pages are written.
    private void syncOriginal() throws IOException {
        try {
            log.sync();
            synced = true;
        } catch (IOException e) {
            originalFailed(e);
            throw e;
        }
    }

    /// Damage concerns one log (L3), and must not take its data directory offline.
    private void originalFailed(IOException failure) {
        if (log.hasSyncFailed() || !DamagedLogException.isCauseOf(failure)) {
            disks.failures.failed(log, failure);
        }
    }

    private void closeOriginal() throws IOException {
        try {
            services.logs().closeSuspended(log);
            if (log.isPoisoned()) {
                throw new IOException("a sync of " + log.directory() + " has failed");
            }
        } catch (IOException e) {
            originalFailed(e);
            if (log.hasSyncFailed()) {
                services.logs().abandon(host, e); // L6.
            } else {
                services.logs().resume(host, log.directory());
            }
            throw e;
        } catch (RuntimeException | OutOfMemoryError e) {
            services.logs().abandon(host, e);
            throw e;
        }
    }

    /// Copies the rest. It only reads the original, so the replica can reopen that log if the target disk hangs.
    private void finishCopy() throws IOException {
        var decided = new AtomicBoolean();
        Runnable giveUp = () -> {
            if (decided.compareAndSet(false, true)) {
                services.logs().resume(host, log.directory());
            }
        };
        services.deadlines().schedule(giveUp, closedMillisMax());
        try {
            copy.finish();
            disks.watermarks.saveIn(
                    target, host.assignment().id(), Collections.min(List.of(host.highWatermark(), log.logEndOffset())));
            if (!decided.compareAndSet(false, true)) {
                throw new IOException("the end of the copy took more than " + closedMillisMax() + " ms");
            }
        } finally {
            giveUp.run();
        }
    }

    private long closedMillisMax() {
        return Math.min(CLOSED_MILLIS_MAX, services.config().replicaLagMax().toMillis() / 3);
    }

    private void switchOver() throws IOException {
        var directories = new DirectorySwitch(disks.storage, source, host.name());
        commit(directories);
        done = true;
        var directory = target.resolve(host.name());
        disks.reports().moveEnded(Optional.of(target));
        disks.directories.movedTo(directory);
        services.hosted().moved(host, directory);
        services.logs().resume(host, directory);
        LOG.info("{} has moved from {} to {}", host.name(), source, target);
        // Raise both generations, so that a backup from before the move is recognised as outdated (R10).
        disks.generations().changed(source);
        disks.generations().changed(target);
        try {
            directories.deleteOriginal();
        } catch (IOException e) {
            LOG.warn("the original of {} in {} is deleted at the next start: {}", host.name(), source, e.toString());
            disks.failures.failed(source, e);
        }
    }

    private void commit(DirectorySwitch directories) throws IOException {
        var ended = new AtomicBoolean();
        Runnable leaveInSyncSet = () -> {
            if (!ended.get()) {
                host.stop("its move to another data directory waits for a disk");
            }
        };
        services.deadlines().schedule(() -> host.later(leaveInSyncSet), closedMillisMax());
        try {
            try {
                directories.commit(staging);
            } finally {
                ended.set(true);
            }
        } catch (DirectorySwitch.Undecided e) {
            done = true; // The copy may already have the partition's name, so it must not be deleted.
            services.logs().abandon(host, e);
            disks.failures.cannotOpen(staging, e);
            disks.failures.cannotOpen(log.directory(), e);
            throw e;
        } catch (IOException e) {
            services.logs().resume(host, log.directory());
            throw e;
        } catch (RuntimeException | OutOfMemoryError e) {
            done = true;
            services.logs().abandon(host, e);
            throw e;
        }
    }

    /// Deletes the copy, unless the replica has switched to it.
    void discard() {
        disks.reports().moveEnded(Optional.empty());
        try {
            if (!done) {
                DeletedDirectory.delete(disks.storage, staging);
            }
        } catch (IOException e) {
            LOG.warn("{} is deleted at the next start: {}", staging, e.toString());
            disks.failures.cannotOpen(staging, e);
        }
    }
}
