package io.weirlog.replication.sync;

import io.weirlog.log.LogShutdown;
import io.weirlog.log.PartitionLog;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.execution.Execution;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes the logs of one data directory at a clean stop. All take each step of their [LogShutdown] together, so three
/// syncs of the file system serve any number of them. Without such syncs, or with few logs, each syncs its own files.
public final class DiskShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(DiskShutdown.class);
    private static final int THREADS = 16;
    /// A stop may have to write out the whole page cache.
    private static final long CLOSE_MILLIS_MAX = 30 * 60_000;

    private final GroupedSyncs syncs;
    private final Path folder;
    private final List<Closing> logs;
    private final Execution.Pool threads;
    private final CompletableFuture<@Nullable Void> finished = new CompletableFuture<>();
    private volatile boolean unclean;

    private record Closing(PartitionLog log, LogShutdown shutdown) {}

    @FunctionalInterface
    private interface Step {
        void take(LogShutdown shutdown) throws IOException;
    }

    private DiskShutdown(GroupedSyncs syncs, Path folder, List<PartitionLog> logs, Execution execution) {
        this.syncs = syncs;
        this.folder = folder;
        this.logs = logs.stream().map(log -> new Closing(log, log.shutdown())).toList();
        this.threads = execution.pool(Execution.Job.DISK_WAIT, Math.min(THREADS, logs.size()));
    }

    /// Closes logs that have no owner any more, on all disks at once. Returns whether none of them needs recovery.
    public static boolean closeAll(List<PartitionLog> logs, GroupedSyncs syncs, Execution execution) {
        var byFolder = logs.stream()
                .collect(Collectors.groupingBy(
                        log -> StorageFailures.folderOf(log.directory()), TreeMap::new, Collectors.toList()));
        var disks = byFolder.entrySet().stream()
                .map(disk -> new DiskShutdown(syncs, disk.getKey(), disk.getValue(), execution))
                .toList();
        disks.forEach(disk -> disk.each(disk.logs, LogShutdown::begin, disk::finishWritten));
        var all = CompletableFuture.allOf(
                disks.stream().map(disk -> disk.finished).toArray(CompletableFuture<?>[]::new));
        try {
            if (execution.await(all, CLOSE_MILLIS_MAX)) {
                return disks.stream().noneMatch(disk -> disk.unclean);
            }
            LOG.error("some logs were not closed within {} ms", CLOSE_MILLIS_MAX);
        } catch (ExecutionException e) {
            throw new IllegalStateException("it only completes normally", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private void finishWritten() {
        if (underWay().size() < SyncChoice.SHARING_LOGS_MIN) {
            each(underWay(), LogShutdown::finishAlone, this::end);
        } else {
            afterSync(LogShutdown::recordEnd, () -> afterSync(LogShutdown::mark, () -> afterSync(_ -> {}, this::end)));
        }
    }

    private void afterSync(Step step, Runnable next) {
        try {
            if (syncs.syncFileSystem(folder)) {
                each(underWay(), step, next);
            } else {
                each(underWay(), LogShutdown::finishAlone, this::end);
            }
        } catch (IOException e) {
            unclean = true;
            LOG.error("{} could not be synced", folder, e);
            each(underWay(), shutdown -> shutdown.fail(e), this::end);
        }
    }

    private List<Closing> underWay() {
        return logs.stream().filter(one -> one.shutdown().isUnderWay()).toList();
    }

    /// Takes a step for some logs in parallel. The thread that finishes last runs `next`.
    private void each(List<Closing> some, Step step, Runnable next) {
        if (some.isEmpty()) {
            next.run();
        }
        var left = new AtomicInteger(some.size());
        for (var one : some) {
            threads.execute(() -> {
                try {
                    take(one, step);
                } finally {
                    if (left.decrementAndGet() == 0) {
                        next.run();
                    }
                }
            });
        }
    }

    private void take(Closing one, Step step) {
        var isClean = false;
        try {
            // A change off the owner's thread may still run: see `LogWork.begin`.
            synchronized (one.log()) {
                step.take(one.shutdown());
            }
            isClean = !one.log().isPoisoned();
        } catch (IOException e) {
            LOG.error(
                    "{} could not be closed; it will be recovered at the next start",
                    one.log().directory(),
                    e);
        } finally {
            if (!isClean) {
                unclean = true;
            }
        }
    }

    private void end() {
        threads.shutdown();
        finished.complete(null);
    }
}
