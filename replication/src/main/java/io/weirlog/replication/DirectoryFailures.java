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

/// What a failed disk means for everyone on it: its partitions go out of service together, those of other disks stay. A
/// broker without any disk that works is of no use and ends.
final class DirectoryFailures implements StorageFailures {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryFailures.class);

    private final DataDirectories directories;
    private final Collection<PartitionHost> hosts;
    private final LongSupplier wallMillis;
    private final Consumer<Throwable> allGone;
    private final Map<Path, Long> failedAtMillis = new ConcurrentHashMap<>();

    /// @param hosts all there are, at any time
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

    /// When each of the folders has failed, since 1970. One that could not be used from the start on is not there.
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

    /// A data directory has failed, by itself or with a log.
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
