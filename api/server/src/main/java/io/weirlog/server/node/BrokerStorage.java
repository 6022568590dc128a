package io.weirlog.server.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.metadata.core.Feature;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.ReplicaManagerConfig;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.partition.ArchiveGuard;
import io.weirlog.server.NodeStartException;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.partition.DiskReserve;
import io.weirlog.server.peer.NodeIdentity;
import io.weirlog.server.replication.MetadataDirectories;
import io.weirlog.server.replication.MetadataGenerations;
import io.weirlog.server.replication.MetadataIsrController;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/// Wires what a broker stores: its partitions with their scrubber and journals, the disk reserve, and the archive.
final class BrokerStorage implements AutoCloseable {
    private static final int SHARD_INBOX_APPENDS_MAX = 16_384;
    private static final Duration RETENTION_INTERVAL = Duration.ofMinutes(1);

    private final ResourceStack resources = new ResourceStack();
    private final BrokerDevices devices;
    private final MetadataIsrController isrController;
    private final DiskReserve reserve;
    private final ReplicaManager partitions;
    private final Optional<NodeArchive> archive;
    private final BrokerId self;
    private final BrokerMetadata metadata;

    BrokerStorage(
            NodeConfig config,
            NodeIdentity identity,
            BrokerMetadata metadata,
            BrokerDevices devices,
            MeterRegistry registry)
            throws NodeStartException {
        this.self = config.nodeId();
        this.metadata = metadata;
        this.devices = devices;
        var logs = config.logs();
        try {
            isrController = resources.opened(new MetadataIsrController(config.nodeId(), metadata.client()));
            reserve = resources.opened(new DiskReserve(
                    devices.directories().stream().map(DataDirectory::path).toList(),
                    logs.diskReserveBytes(),
                    registry,
                    devices::usableBytes));
            partitions = resources.opened(devices.openPartitions(
                    new ReplicaManagerConfig(
                            devices.directories(),
                            devices.absentDirectories(),
                            config.limits().shards(),
                            SHARD_INBOX_APPENDS_MAX,
                            logs.sync(),
                            logs.recoveryThreads(),
                            RETENTION_INTERVAL,
                            logs.watermarkCheckpointInterval(),
                            logs.replicaLagMax(),
                            config.shutdownGrace(),
                            logs.cleaner(),
                            logs.reassignmentBytesPerSecond(),
                            reserve),
                    isrController));
            archive = openArchive(config, identity, registry);
            archive.ifPresent(opened -> opened.startUploads(self, metadata, partitions, devices.clock()));
            partitions.guardLocalCopies(archive.map(NodeArchive::guard).orElse(ArchiveGuard.NO_STORE));
            archive.ifPresent(open -> partitions.readArchiveThrough(resources.opened(open.openCache(registry))));
            partitions.scrubber().start(logs.scrub());
            metadata.liveConfig().watch(now -> reconfigure(now.logs()));
        } catch (IOException e) {
            resources.close();
            throw new NodeStartException("cannot use the data directories: " + e.getMessage(), e);
        } catch (NodeStartException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private Optional<NodeArchive> openArchive(NodeConfig config, NodeIdentity identity, MeterRegistry registry)
            throws NodeStartException {
        return config.archive().isPresent()
                ? Optional.of(resources.opened(new NodeArchive(
                        config.archive().get(), identity.clusterId(), self, metadata, devices, registry)))
                : Optional.empty();
    }

    private void reconfigure(NodeConfig.Logs logs) {
        partitions.throttleCleaner(logs.cleaner().bytesPerSecondMax());
        partitions.scrubber().reconfigure(logs.scrub());
        partitions.moves().throttle(logs.directoryMoveBytesPerSecond());
        reserve.setReserveBytes(logs.diskReserveBytes());
    }

    Optional<NodeArchive> archive() {
        return archive;
    }

    BrokerDevices devices() {
        return devices;
    }

    ReplicaManager partitions() {
        return partitions;
    }

    /// Returns the generations that the data directories had at the start, by their ids.
    Map<UUID, Long> generations() {
        return MetadataGenerations.found(partitions.disks().generations(), devices.directoryIds());
    }

    DiskReserve reserve() {
        return reserve;
    }

    /// Sets the broker epoch under which changes of in-sync sets, directories and generations are proposed.
    void registered(BrokerEpoch epoch) {
        isrController.registered(epoch);
        partitions
                .disks()
                .reports()
                .begin(new MetadataDirectories(
                        self, epoch, devices.directoryIds(), metadata.client(), metadata.feed()::image));
        partitions.disks().allowJournals(() -> has(Feature.JOURNAL));
        partitions.disks().allowRecoveryPoints(() -> has(Feature.RECOVERY_POINTS));
        partitions.disks().allowPlainFileNames(() -> has(Feature.PLAIN_FILE_NAMES));
        partitions
                .disks()
                .generations()
                .begin(new MetadataGenerations(
                        self, epoch, devices.directoryIds(), metadata.client(), metadata.feed()::image));
    }

    private boolean has(Feature feature) {
        return feature.isIn(metadata.feed().image().featureLevel());
    }

    @Override
    public void close() {
        resources.close();
    }
}
