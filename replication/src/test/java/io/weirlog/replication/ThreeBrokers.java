package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.RepairAnswer;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.partition.IsrController;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.wire.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/// Three brokers in one process, with real logs, owner threads and streams that carry objects instead of bytes.
abstract class ThreeBrokers {
    static final TopicPartition ID = new TopicPartition(new TopicId(new UUID(1, 2)), 0);
    static final BrokerId ONE = new BrokerId(1);
    static final BrokerId TWO = new BrokerId(2);
    static final BrokerId THREE = new BrokerId(3);
    static final List<BrokerId> ALL = List.of(ONE, TWO, THREE);

    @TempDir
    Path folder;

    final Map<BrokerId, FollowerStreams> reachable = new ConcurrentHashMap<>();
    final Map<BrokerId, ReplicaManager> brokers = new ConcurrentHashMap<>();
    final Map<BrokerId, LoopTransport> transports = new HashMap<>();
    final FailingStorage disk = new FailingStorage();
    /// Brokers whose disks have no room for what their leaders send.
    final Set<BrokerId> full = ConcurrentHashMap.newKeySet();

    /// The same for single data directories.
    final Set<Path> fullDirectories = ConcurrentHashMap.newKeySet();
    /// `replica.lag.time.max.ms` of the brokers that start. A test that expects no follower to lag raises it.
    Duration lagMax = Duration.ofSeconds(3);

    Duration retentionInterval = Duration.ofMinutes(1);
    Duration watermarkCheckpointInterval = Duration.ofMillis(50);

    /// Brokers that the controller neither tells anything nor answers.
    final Set<BrokerId> withoutController = ConcurrentHashMap.newKeySet();

    private @Nullable TestController made;

    void start(LogConfig config, int inSyncMin) throws Exception {
        made = new TestController(
                ID,
                config,
                ALL,
                inSyncMin,
                assignment -> brokers.forEach((id, broker) -> {
                    if (!withoutController.contains(id)) {
                        broker.assignments().assign(assignment);
                    }
                }));
        for (var id : ALL) {
            start(id);
        }
        controller().publish();
        for (var broker : brokers.values()) {
            assertTrue(broker.assignments().awaitOpen(List.of(ID), 20_000));
        }
    }

    void start(BrokerId id) throws IOException {
        var transport = new LoopTransport(id, reachable);
        transport.repairs = (replica, request) -> reachable.containsKey(replica)
                ? broker(replica).repairs().readForRepair(ID, request)
                : new RepairAnswer.Unavailable();
        var setup = new BrokerSetup(List.of(folder.resolve(id.toString()), folder.resolve(id + "-second")));
        setup.self = id;
        setup.storage = disk.storage();
        setup.retentionInterval = retentionInterval;
        setup.watermarkCheckpointInterval = watermarkCheckpointInterval;
        setup.replicaLagMax = lagMax;
        setup.room = new Room(id);
        setup.clock = clock(id);
        setup.transport = transport;
        setup.controller = controllerOf(id);
        var broker = setup.open();
        transports.put(id, transport);
        brokers.put(id, broker);
        reachable.put(id, broker.followers());
    }

    IsrController controllerOf(BrokerId id) {
        return changes -> (withoutController.contains(id) ? IsrController.NONE : controller()).alter(changes);
    }

    ReplicationClock clock(BrokerId broker) {
        return ReplicationClock.SYSTEM;
    }

    private final class Room implements DiskSpace {
        private final BrokerId broker;

        Room(BrokerId broker) {
            this.broker = broker;
        }

        @Override
        public boolean mayFollow(Path directory) {
            return !full.contains(broker) && fullDirectories.stream().noneMatch(directory::startsWith);
        }

        @Override
        public boolean mayResume(Path directory) {
            return !full.contains(broker) && fullDirectories.stream().noneMatch(directory::startsWith);
        }
    }

    TestController controller() {
        return Objects.requireNonNull(made);
    }

    ReplicaManager broker(BrokerId id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    LoopTransport transport(BrokerId id) {
        return Objects.requireNonNull(transports.get(id));
    }

    @AfterEach
    void stop() {
        reachable.clear();
        brokers.values().forEach(ReplicaManager::close);
    }

    CompletableFuture<AppendResult> append(BrokerId leader, Acks acks) {
        return append(leader, acks, new RecordBatchBuilder(Compression.NONE, 128));
    }

    /// A batch of producer 7 with two records.
    CompletableFuture<AppendResult> append(BrokerId leader, int baseSequence) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.producer(7, (short) 0, baseSequence);
        return append(leader, Acks.ALL, builder);
    }

    CompletableFuture<AppendResult> append(BrokerId leader, Acks acks, RecordBatchBuilder builder) {
        return append(ID, leader, acks, builder);
    }

    CompletableFuture<AppendResult> append(
            TopicPartition partition, BrokerId leader, Acks acks, RecordBatchBuilder builder) {
        builder.append(System.currentTimeMillis(), null, new byte[100], List.of());
        builder.append(System.currentTimeMillis(), null, new byte[100], List.of());
        var result = new CompletableFuture<AppendResult>();
        broker(leader)
                .append(
                        partition,
                        new AppendCommand(
                                Payload.of(builder.build()),
                                builder.recordCount(),
                                acks,
                                Optional.empty(),
                                System.nanoTime() + TimeUnit.SECONDS.toNanos(20),
                                result::complete));
        return result;
    }

    AppendResult.Appended appended(BrokerId leader) throws Exception {
        return assertInstanceOf(
                AppendResult.Appended.class, append(leader, Acks.ALL).get(20, TimeUnit.SECONDS));
    }

    /// Waits until all replicas count everything, and compares their bytes.
    void awaitSameLogs(List<BrokerId> replicas, long end) throws Exception {
        await(() -> replicas.stream().allMatch(replica -> highWatermark(replica) == end));
        var expected = segment(ONE);
        for (var replica : replicas) {
            assertEquals(-1, Arrays.mismatch(expected, segment(replica)), "replica " + replica + " differs");
        }
    }

    long highWatermark(BrokerId broker) {
        return broker(broker).view(ID).orElseThrow() instanceof PartitionView.Open open
                ? open.highWatermark().value()
                : -1;
    }

    byte[] segment(BrokerId broker) throws IOException {
        return Files.readAllBytes(folder.resolve(broker.toString()).resolve("orders-0/00000000000000000000.log"));
    }

    /// Makes the next start of a stopped broker scan its whole last segment, as after a crash that left no recovery
    /// point. Segments this small get a point with each batch.
    void forceScan(BrokerId broker) throws IOException {
        var log = folder.resolve(broker.toString()).resolve("orders-0");
        Files.delete(log.resolve("clean-shutdown"));
        Files.deleteIfExists(log.resolve("recovery-points"));
    }

    void stop(BrokerId broker) {
        reachable.remove(broker);
        broker(broker).close();
        ALL.forEach(other -> transport(other).cut(broker));
    }
}
