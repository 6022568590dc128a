package io.weirlog.server.node;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.weirlog.log.cache.CacheConfig;
import io.weirlog.log.storage.Storage;
import io.weirlog.log.store.ObjectStore;
import io.weirlog.log.store.StoreException;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.ReplicaManagerConfig;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.server.archive.UploadConfig;
import io.weirlog.server.config.ArchiveConfig;
import io.weirlog.wire.BufferSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;

/// The disks, clock, replication streams and object store under a broker. [SystemDevices] has the real ones, and the
/// simulator has faulty ones.
public interface BrokerDevices {
    List<DataDirectory> directories();

    AbsentDirectories absentDirectories();

    /// Returns the ids of the data directories that can be used.
    Map<Path, UUID> directoryIds();

    long usableBytes(Path directory);

    /// Returns equal values for directories on one file system.
    default Object fileSystemOf(Path directory) {
        return directory;
    }

    /// Whether the disk under a data directory has missed `disk.timeout.ms`, and has not recovered yet.
    boolean isLate(Path directory);

    ReplicationClock clock();

    /// Returns the memory that batches are read into and written from.
    BufferSource buffers();

    ReplicaManager openPartitions(ReplicaManagerConfig config, ReplicationClock time, IsrController controller)
            throws IOException;

    Archive openArchive(ArchiveConfig config) throws StoreException;

    /// Returns a channel to services of this process.
    ///
    /// @param owner closes the channel
    Channel connect(List<ServerServiceDefinition> services, Executor executor, ResourceStack owner) throws IOException;

    /// @param cacheDisk separate from the logs' storage, so that its failures do not fail a data directory (A7)
    record Archive(ObjectStore store, UploadConfig uploads, Storage cacheDisk, CacheConfig cache) {}
}
