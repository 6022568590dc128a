package io.weirlog.replication;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerEpoch;
import io.weirlog.common.BrokerId;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CleanerConfig;
import io.weirlog.log.LogConfig;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.core.PartitionMetadata;
import io.weirlog.replication.partition.PartitionAssignment;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.sync.SyncConfig;
import io.weirlog.wire.Payload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/// A broker without others, on a real disk, and one partition (`orders-0`) that tests use it for.
public final class LonePartition implements AutoCloseable {
    public static final BrokerId SELF = new BrokerId(1);
    public static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);

    private final Path folder;
    private final Storage storage;
    private ReplicaManager partitions;

    public LonePartition(Path folder) throws IOException {
        this(folder, new FileStorage());
    }

    public LonePartition(Path folder, Storage storage) throws IOException {
        this.folder = folder;
        this.storage = storage;
        this.partitions = create(folder, storage);
    }

    private static ReplicaManager create(Path folder, Storage storage) throws IOException {
        var setup = new BrokerSetup(List.of(folder));
        setup.storage = storage;
        setup.shards = 2;
        setup.sync = new SyncConfig(2, true);
        setup.recoveryThreads = 2;
        setup.retentionInterval = Duration.ofMillis(50);
        setup.replicaLagMax = Duration.ofSeconds(30);
        setup.closeGrace = Duration.ofSeconds(10);
        setup.cleaner = new CleanerConfig(1, 1 << 20, OptionalLong.empty(), Duration.ofMillis(20));
        return setup.open();
    }

    public ReplicaManager partitions() {
        return partitions;
    }

    @Override
    public void close() {
        partitions.close();
    }

    /// The broker begins its next life. No partition is assigned to it yet.
    public void restart() throws IOException {
        close();
        partitions = create(folder, storage);
    }

    // Roles.

    /// This broker leads the partition, in epoch 4.
    public void host(LogConfig config) throws Exception {
        assign(List.of(SELF), Optional.of(SELF), 4, config);
    }

    public void assign(List<BrokerId> replicas, Optional<BrokerId> leader, int epoch, LogConfig config)
            throws Exception {
        partitions.assignments().assign(assignment(ID, replicas, leader, epoch, config));
        assertTrue(partitions.assignments().awaitOpen(List.of(ID), 20_000));
    }

    public static PartitionAssignment assignment(
            TopicPartition id, List<BrokerId> replicas, Optional<BrokerId> leader, int epoch, LogConfig config) {
        var standing = new PartitionMetadata.Standing(new BrokerEpoch(1), true);
        var standings = replicas.stream().collect(Collectors.toMap(Function.identity(), replica -> standing));
        var metadata = new PartitionMetadata(new LeaderEpoch(epoch), epoch, replicas, replicas, 1, standings);
        return new PartitionAssignment(id, "orders", leader, metadata, config);
    }

    public PartitionView.Leading leading() {
        return assertInstanceOf(PartitionView.Leading.class, partitions.view(ID).orElseThrow());
    }

    // Appends.

    /// Appends two records and waits for the answer.
    public AppendResult append() throws Exception {
        return get(append(Acks.ALL, Optional.empty(), 20_000));
    }

    CompletableFuture<AppendResult> append(Acks acks, Optional<Offset> expected, long timeoutMillis) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(System.currentTimeMillis(), null, new byte[100], List.of());
        builder.append(System.currentTimeMillis(), null, new byte[100], List.of());
        return append(builder, acks, expected, timeoutMillis);
    }

    public CompletableFuture<AppendResult> append(
            RecordBatchBuilder builder, Acks acks, Optional<Offset> expected, long timeoutMillis) {
        var result = new CompletableFuture<AppendResult>();
        partitions.append(
                ID,
                new AppendCommand(
                        Payload.of(builder.build()),
                        builder.recordCount(),
                        acks,
                        expected,
                        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis),
                        result::complete));
        return result;
    }

    static AppendResult get(CompletableFuture<AppendResult> result) throws Exception {
        return result.get(20, TimeUnit.SECONDS);
    }
}
