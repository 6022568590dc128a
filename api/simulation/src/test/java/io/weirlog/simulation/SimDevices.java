package io.weirlog.simulation;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.weirlog.log.cache.CacheConfig;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.ReplicaManagerConfig;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.server.archive.UploadConfig;
import io.weirlog.server.config.ArchiveConfig;
import io.weirlog.server.node.BrokerDevices;
import io.weirlog.server.node.ResourceStack;
import io.weirlog.wire.BufferSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The faulty disks, clock, streams and store under one life of a broker.
record SimDevices(SimLife life, SimNode node) implements BrokerDevices {
    @Override
    public List<DataDirectory> directories() {
        return node.folders().stream().map(DataDirectory::of).toList();
    }

    @Override
    public AbsentDirectories absentDirectories() {
        return node.absent();
    }

    @Override
    public Map<Path, UUID> directoryIds() {
        return IntStream.range(0, node.folders().size())
                .boxed()
                .collect(Collectors.toMap(node.folders()::get, node.directories()::get));
    }

    @Override
    public long usableBytes(Path directory) {
        return node.isDiskFull() ? 0 : life.cluster.disks.usableBytes(life, directory);
    }

    @Override
    public boolean isLate(Path directory) {
        return life.hangs().isLate();
    }

    @Override
    public ReplicationClock clock() {
        return life.clock();
    }

    @Override
    public BufferSource buffers() {
        return BufferSource.HEAP;
    }

    @Override
    public ReplicaManager openPartitions(ReplicaManagerConfig config, ReplicationClock time, IsrController controller)
            throws IOException {
        return new ReplicaManager(
                life.id(),
                life.disk(),
                node.partitionsConfig(config),
                time,
                new SimTransport(life.cluster, life),
                controller,
                new SimExecution(life, life.random()));
    }

    @Override
    public Archive openArchive(ArchiveConfig config) {
        return node.setup()
                .map(setup -> new Archive(
                        setup.store(),
                        UploadConfig.of(config),
                        FaultyStorage.ofOneThread(0),
                        CacheConfig.of(config.cacheBytes())))
                .orElseGet(() -> life.cluster.archive.orElseThrow().devicesOf(life));
    }

    @Override
    public Channel connect(List<ServerServiceDefinition> services, Executor executor, ResourceStack owner) {
        return new SimChannel(life.cluster, () -> Optional.of(new SimChannel.Server(life, services)));
    }
}
