package io.weirlog.server.node;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.weirlog.common.BrokerId;
import io.weirlog.log.cache.CacheConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.store.StoreException;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.ReplicaManagerConfig;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.directory.DiskWatch;
import io.weirlog.replication.directory.ReadPools;
import io.weirlog.replication.directory.TimedStorage;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.server.ListenerNames;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.archive.UploadConfig;
import io.weirlog.server.clock.ClusterClock;
import io.weirlog.server.config.ArchiveConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.grpc.LocalCalls;
import io.weirlog.server.network.PooledBuffers;
import io.weirlog.server.node.directory.Ballast;
import io.weirlog.server.node.directory.BrokerDirectories;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.replication.BrokerTransport;
import io.weirlog.server.replication.StreamThreads;
import io.weirlog.wire.BufferSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;

/// The real devices of a broker: its locked and watched data directories, and its connections to other replicas.
final class SystemDevices implements BrokerDevices, AutoCloseable {
    /// Limits the archive cache's open files. It may have thousands, which would use up the spare file descriptors.
    private static final int CACHE_FILES_OPEN_MAX = 256;

    private final ResourceStack resources = new ResourceStack();
    private final BufferSource buffers = new PooledBuffers();
    private final StreamThreads streamThreads = resources.opened(new StreamThreads());
    private final Map<Path, DiskWatch> watches = new LinkedHashMap<>();
    private final BrokerId self;
    private final Ballast ballast;
    private final NodeClock clock;
    private final BrokerDirectories directories;
    private final BrokerTransport transport;

    SystemDevices(NodeConfig config, NodeIdentity identity, NodeMetadata metadata, ClusterClock cluster)
            throws NodeStartException {
        this.self = config.nodeId();
        this.ballast = metadata.ballast();
        // Retention must not follow a clock that is known to be ahead: a restart would then trust it.
        clock = new NodeClock(
                cluster.earlier(),
                config.dataDir(),
                Thread.ofPlatform().daemon().name("weirlog-retention-time")::start);
        var logs = config.logs();
        try {
            directories = resources.opened(BrokerDirectories.open(logs.directories(), config.dataDir(), identity));
            directories.directories().stream()
                    .filter(directory -> directory.problem().isEmpty())
                    .map(DataDirectory::path)
                    .forEach(path -> watches.put(
                            path,
                            metadata.disks().watch(path, path.resolve("..").normalize(), () -> 0)));
            transport = resources.opened(new BrokerTransport(
                    identity,
                    metadata.tls(),
                    id -> metadata.feed()
                            .image()
                            .broker(id)
                            .map(broker -> broker.endpoints().get(ListenerNames.INTERNAL)),
                    streamThreads,
                    NodeBroker.STORED_MESSAGE_BYTES_MAX));
            resources.opened(transport.follow(metadata.feed()));
        } catch (NodeStartException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private Optional<DiskWatch> watchOf(Path file) {
        return watches.entrySet().stream()
                .filter(watch -> file.startsWith(watch.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /// Returns the disk watches of the data directories that were usable at startup.
    Map<Path, DiskWatch> watches() {
        return watches;
    }

    /// Returns the threads for both ends of replication streams.
    StreamThreads streamThreads() {
        return streamThreads;
    }

    /// See [BrokerDirectories#recall].
    AbsentDirectories recall(List<UUID> registered) {
        return directories.recall(registered);
    }

    /// Returns the sorted ids of the usable data directories.
    List<UUID> ids() {
        return directories.ids();
    }

    @Override
    public List<DataDirectory> directories() {
        return directories.directories();
    }

    @Override
    public AbsentDirectories absentDirectories() {
        return directories.absent();
    }

    @Override
    public Map<Path, UUID> directoryIds() {
        return directories.idsByPath();
    }

    @Override
    public long usableBytes(Path directory) {
        return ballast.usableBytes(directory);
    }

    @Override
    public Object fileSystemOf(Path directory) {
        return Ballast.fileSystemOf(directory);
    }

    @Override
    public boolean isLate(Path directory) {
        return watchOf(directory).filter(watch -> watch.verdict().isFailed()).isPresent();
    }

    @Override
    public ReplicationClock clock() {
        return clock;
    }

    @Override
    public BufferSource buffers() {
        return buffers;
    }

    @Override
    public ReplicaManager openPartitions(ReplicaManagerConfig config, ReplicationClock time, IsrController controller)
            throws IOException {
        // These files are closed on demand and charge no account, so they must fit into the part beyond its room.
        var reopenedMax = Math.clamp(config.account().files().room() / 8, 1, FileStorage.REOPENED_FILES_MAX);
        var storage = resources.opened(
                new ReadPools(new TimedStorage(new FileStorage(reopenedMax), this::watchOf), watches.keySet()));
        return new ReplicaManager(self, storage, config, time, transport, controller);
    }

    @Override
    public Archive openArchive(ArchiveConfig config) throws StoreException {
        return new Archive(
                config.location().open(),
                UploadConfig.of(config),
                resources.opened(new ReadPools(new FileStorage(CACHE_FILES_OPEN_MAX), List.of(config.cacheDir()))),
                CacheConfig.of(config.cacheBytes()));
    }

    @Override
    public Channel connect(List<ServerServiceDefinition> services, Executor executor, ResourceStack owner)
            throws IOException {
        return owner.opened(new LocalCalls(services, executor)).channel();
    }

    @Override
    public void close() {
        resources.close();
    }
}
