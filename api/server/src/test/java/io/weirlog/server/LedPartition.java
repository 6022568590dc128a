package io.weirlog.server;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CleanerConfig;
import io.weirlog.log.LogConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.metadata.LocalFeed;
import io.weirlog.metadata.command.MetadataEvent;
import io.weirlog.metadata.core.MetadataState;
import io.weirlog.metadata.image.PartitionImage;
import io.weirlog.metadata.image.TopicImage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.ReplicaManager;
import io.weirlog.replication.ReplicaManagerConfig;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.directory.ReadPools;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.link.ReplicaTransport;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.sync.SyncConfig;
import io.weirlog.server.config.NodeConfig;
import io.weirlog.server.metrics.RequestMonitor;
import io.weirlog.server.node.ResourceStack;
import io.weirlog.server.partition.BatchAppends;
import io.weirlog.server.partition.DiskReserve;
import io.weirlog.server.partition.OpenTransactions;
import io.weirlog.server.partition.RefusedAppends;
import io.weirlog.server.partition.StorageQuotas;
import io.weirlog.server.partition.TopicLookup;
import io.weirlog.server.partition.TopicSettings;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.security.Authorizer;
import io.weirlog.wire.Payload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A partition that this broker leads as far as it knows, by default in epoch 1. It cannot reach any other broker.
public final class LedPartition implements AutoCloseable {
    public static final BrokerId SELF = new BrokerId(1);
    public static final String TOPIC = "orders";
    public static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);

    private final LocalFeed feed = new LocalFeed();
    private final Path folder;
    private final ResourceStack resources = new ResourceStack();
    public final ReplicaManager partitions;
    public final TopicSettings settings = new TopicSettings(Duration.ofDays(1));
    public final TopicLookup topics = new TopicLookup(feed, SELF, CompletableFuture::new, Runnable::run);

    /// @param inSync its replicas
    public LedPartition(Path folder, List<BrokerId> inSync) throws Exception {
        this(folder, inSync, LogConfig.defaults());
    }

    public LedPartition(Path folder, List<BrokerId> inSync, LogConfig config) throws Exception {
        this(folder, inSync, config, new LeaderEpoch(1));
    }

    public LedPartition(Path folder, List<BrokerId> inSync, LogConfig config, LeaderEpoch epoch) throws Exception {
        this(folder, inSync, config, epoch, new FileStorage());
    }

    public LedPartition(Path folder, List<BrokerId> inSync, LogConfig config, LeaderEpoch epoch, Storage storage)
            throws Exception {
        this.folder = folder;
        var image = new PartitionImage(0, inSync, inSync, Optional.of(SELF), epoch, 1);
        feed.reset(MetadataState.EMPTY.evolve(
                new MetadataEvent.TopicCreated(new TopicImage(TOPIC, ID.topicId(), List.of(image), Map.of()))));
        partitions = new ReplicaManager(
                SELF,
                resources.opened(new ReadPools(storage, List.of(folder))),
                new ReplicaManagerConfig(
                        List.of(DataDirectory.of(folder)),
                        AbsentDirectories.NONE,
                        1,
                        1024,
                        new SyncConfig(1, true),
                        1,
                        Duration.ofMinutes(1),
                        Duration.ofMinutes(1),
                        Duration.ofSeconds(30),
                        Duration.ofSeconds(1),
                        CleanerConfig.DEFAULTS,
                        OptionalLong.empty(),
                        DiskSpace.UNKNOWN),
                ReplicationClock.SYSTEM,
                ReplicaTransport.NONE,
                IsrController.NONE);
        var standing = new PartitionMetadata.Standing(new BrokerEpoch(1), true);
        var standings = inSync.stream().collect(Collectors.toMap(Function.identity(), _ -> standing));
        partitions
                .assignments()
                .assign(new PartitionAssignment(
                        ID,
                        TOPIC,
                        Optional.of(SELF),
                        new PartitionMetadata(epoch, 1, inSync, inSync, 1, standings),
                        config));
        assertTrue(partitions.assignments().awaitOpen(List.of(ID), 20_000));
    }

    /// The way into it for clients.
    ///
    /// @param freeBytes on its disk, of which 100 are reserved
    public BatchAppends appends(RequestMemory memory, long freeBytes) {
        return appends(memory, freeBytes, OpenTransactions.NONE);
    }

    /// As above.
    public BatchAppends appends(RequestMemory memory, long freeBytes, OpenTransactions transactions) {
        return appends(memory, freeBytes, transactions, Authorizer.OPEN);
    }

    /// As above.
    public BatchAppends appends(
            RequestMemory memory, long freeBytes, OpenTransactions transactions, Authorizer authorizer) {
        var registry = new SimpleMeterRegistry();
        var limits = NodeConfig.embedded(folder).limits();
        var disk = resources.opened(new DiskReserve(List.of(folder), 100, registry, _ -> freeBytes));
        var monitor = resources.opened(new RequestMonitor(SELF, limits, registry));
        var dependencies = new BatchAppends.Dependencies(
                memory, disk, new StorageQuotas(), monitor, new RefusedAppends(), authorizer);
        return new BatchAppends(feed, settings, partitions, dependencies, transactions);
    }

    /// Appends one record.
    public void append() throws Exception {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(1, null, new byte[10], List.of());
        var result = new CompletableFuture<AppendResult>();
        partitions.append(
                ID,
                new AppendCommand(
                        Payload.of(builder.build()),
                        builder.recordCount(),
                        Acks.ALL,
                        Optional.empty(),
                        System.nanoTime() + TimeUnit.SECONDS.toNanos(20),
                        result::complete));
        assertInstanceOf(AppendResult.Appended.class, result.get(20, TimeUnit.SECONDS));
    }

    @Override
    public void close() {
        resources.close();
        partitions.close();
        feed.close();
    }
}
