package io.weirlog.replication;

import io.weirlog.log.PartitionLog;
import io.weirlog.log.storage.DiskFull;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.StorageFailures;
import io.weirlog.replication.partition.PartitionHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes all partitions of a failed data directory out of service together; other directories are unaffected. The
/// broker stops when its last directory fails.
final class DirectoryFailures implements StorageFailures {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryFailures.class);

    private final DataDirectories directories;
    private final Collection<PartitionHost> hosts;
    private final LongSupplier wallMillis;
    private final Consumer<Throwable> allGone;
    private final Map<Path, Long> failedAtMillis = new ConcurrentHashMap<>();

    /// @param hosts a live view of all hosted partitions
    DirectoryFailures(
            DataDirectories directories,
            Collection<PartitionHost> hosts,
            LongSupplier wallMillis,
            Consumer<Throwable> allGone) {
        this.directories = directories;
        this.hosts = hosts;
        this.wallMillis = wallMillis;
        this.allGone = allGone;
    }

    /// Returns when each data directory failed, in epoch milliseconds. Those that were unusable at startup are omitted.
    Map<Path, Long> failedAtMillis() {
        return Map.copyOf(failedAtMillis);
    }

    @Override
    public void failed(PartitionLog log, IOException failure) {
        failed(StorageFailures.folderOf(log.directory()), failure);
    }

    @Override
    public void cannotOpen(Path directory, IOException failure) {
        var folder = StorageFailures.folderOf(directory);
        if (!directories.isUsable(folder)) {
            failed(folder, failure);
        }
    }

    /// Handles the failure of a data directory, whether it was detected directly or through a log.
    void failed(Path folder, IOException failure) {
        if (SystemLimitException.isCauseOf(failure)) {
            LOG.warn("{} is unaffected: {}", folder, failure.getMessage());
            return;
        }
        if (DiskFull.isCauseOf(failure) || !directories.fail(folder, failure.toString())) {
            return;
        }
        failedAtMillis.put(folder, wallMillis.getAsLong());
        LOG.error("the data directory {} is offline until the node starts again", folder, failure);
        for (var host : hosts) {
            try {
                host.shard().executeFor(host, () -> host.diskFailures().directoryFailed(folder));
            } catch (RejectedExecutionException e) {
                LOG.debug("{}: its shard has closed", host.name());
            }
        }
        if (directories.online().isEmpty()) {
            allGone.accept(new IOException("all data directories have failed", failure));
        }
    }
}
