package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.fixture.LogBatches.batchAt;
import static io.weirlog.fixture.Proxies.proxy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.TopicPartition;
import io.weirlog.log.CleanerConfig;
import io.weirlog.log.CorruptLogException;
import io.weirlog.log.LogConfig;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.CheckedBatches;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.directory.AbsentDirectories;
import io.weirlog.replication.directory.DataDirectories;
import io.weirlog.replication.directory.DataDirectory;
import io.weirlog.replication.directory.ForwardingStorage;
import io.weirlog.replication.directory.Placement;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ThreadedExecution;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.replication.sync.SyncConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The only replica of a partition moves between two faulty disks (L9).
@Tag("slow")
@Timeout(110)
class DirectoryMoveFaultsTest {
    private static final Path A = Path.of("/a");
    private static final Path B = Path.of("/b");
    private static final TopicPartition ID = LonePartition.ID;
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentBytes(4_000).segmentIndexBytes(1_024).build();

    private record Crash(String where, FaultyStorage disk, long acknowledged) {}

    private static FaultyStorage newDisk() throws IOException {
        var disk = new FaultyStorage(1);
        disk.createDirectories(A);
        disk.createDirectories(B);
        disk.syncDirectory(Path.of("/"));
        return disk;
    }

    private static ReplicaManager start(Storage disk, int epoch) throws Exception {
        return start(disk, epoch, new ThreadedExecution(2));
    }

    private static ReplicaManager start(Storage disk, int epoch, Execution execution) throws Exception {
        var never = Duration.ofHours(1);
        var self = LonePartition.SELF;
        var setup = new BrokerSetup(List.of(A, B));
        setup.storage = disk;
        setup.shardInboxAppendsMax = 64;
        setup.sync = new SyncConfig(1, false, 128 << 10);
        setup.retentionInterval = never;
        setup.watermarkCheckpointInterval = never;
        setup.replicaLagMax = never;
        setup.closeGrace = Duration.ofSeconds(5);
        setup.cleaner = new CleanerConfig(1, 1 << 20, OptionalLong.empty(), never);
        setup.execution = Optional.of(execution);
        var broker = setup.open();
        broker.assignments().assign(LonePartition.assignment(ID, List.of(self), Optional.of(self), epoch, CONFIG));
        assertTrue(broker.assignments().awaitOpen(List.of(ID), 20_000));
        return broker;
    }

    private static boolean append(ReplicaManager broker) throws Exception {
        return LonePartition.get(Appends.append(broker, ID, 300, Acks.ALL)) instanceof AppendResult.Appended;
    }

    private static void assertRecovers(Crash crash) throws Exception {
        var disk = crash.disk();
        try (var broker = start(disk, 9)) {
            var log = assertInstanceOf(
                            PartitionView.Leading.class, broker.view(ID).orElseThrow(), crash.where())
                    .log();
            for (long offset = 0; offset < crash.acknowledged(); offset++) {
                var batches = new CheckedBatches(batchAt(log, offset), offset, offset + 1);
                assertEquals(offset, batches.next().baseOffset(), crash.where());
            }
        }
        var left = Stream.concat(disk.list(A).stream(), disk.list(B).stream())
                .filter(name -> name.startsWith("orders") || name.equals("moved"));
        assertEquals(List.of("orders-0"), left.toList(), crash.where());
    }

    @Test
    void aCrashAtAnyPointLeavesOneWholeLog() throws Exception {
        var disk = newDisk();
        var crashes = new ConcurrentLinkedQueue<Crash>();
        var acknowledged = new AtomicLong();
        try (var broker = start(disk, 1)) {
            await(() -> append(broker)
                    && acknowledged.incrementAndGet() > 20
                    && disk.list(A.resolve("orders-0")).stream().anyMatch(name -> name.startsWith("journal.")));
            synchronized (disk) {
                disk.faults().onBoundary(operation -> {
                    int at = disk.faults().boundaries();
                    for (var mode : List.of(LossMode.ALL_LOST, LossMode.ALL_KEPT, LossMode.TORN)) {
                        crashes.add(new Crash(
                                operation + " " + at + " " + mode, disk.recoverAs(mode, at), acknowledged.get()));
                    }
                });
            }
            broker.moves().request(ID, B);
            for (int i = 0; i < 3; i++) {
                await(() -> append(broker));
                acknowledged.incrementAndGet();
            }
            await(() -> broker.moves().request(ID, B) == DirectoryMoves.Outcome.DONE && append(broker));
            acknowledged.incrementAndGet();
        }
        assertTrue(crashes.stream().anyMatch(crash -> crash.disk().exists(A.resolve("moved/orders-0"))));
        System.out.println(crashes.size() + " crashes");
        for (var crash = crashes.poll(); crash != null; crash = crashes.poll()) {
            assertRecovers(crash);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITE", "SYNC", "SYNC_DIRECTORY", "RENAME", "CREATE_DIRECTORY", "DELETE"})
    void anErrorAtAnyPointLosesNothing(Operation operation) throws Exception {
        var failed = true;
        for (int nth = 1; failed; nth++) {
            var disk = newDisk();
            try (var broker = start(disk, 1)) {
                assertTrue(append(broker));
                synchronized (disk) {
                    disk.faults().failNth(operation, nth);
                }
                broker.moves().request(ID, B);
                await(() -> broker.moves().statuses().stream()
                                .allMatch(move -> move.problem().isPresent())
                        && !(broker.view(ID).orElseThrow() instanceof PartitionView.Opening));
                int acknowledged = append(broker) ? 2 : 1;
                synchronized (disk) {
                    failed = disk.faults().hasFailed(operation);
                    disk.faults().calm();
                }
                assertRecovers(new Crash(operation + " " + nth, disk.recoverAs(LossMode.ALL_LOST, nth), acknowledged));
            }
        }
    }

    @Test
    void anOriginalThatAFullDiskKeptNeverReplacesALaterLog() throws Exception {
        var disk = newDisk();
        var full = new AtomicBoolean(true);
        var crash = new CompletableFuture<Crash>();
        var storage = new ForwardingStorage(disk) {
            @Override
            public void rename(Path from, Path to) throws IOException {
                if (from.startsWith(A.resolve("moved")) && full.getAndSet(false)) {
                    throw new IOException("No space left on device");
                } else if (to.equals(A.resolve("orders-0")) && !full.get()) {
                    crash.complete(new Crash("between the renames", disk.recoverAs(LossMode.ALL_KEPT, 1), 2));
                }
                super.rename(from, to);
            }
        };
        try (var broker = start(storage, 1)) {
            assertTrue(append(broker));
            await(() -> broker.moves().request(ID, B) == DirectoryMoves.Outcome.DONE && append(broker));
            await(() -> broker.moves().request(ID, A) == DirectoryMoves.Outcome.DONE);
        }

        assertRecovers(crash.resultNow());
    }

    @Test
    void damageThatTheClosingFindsLeavesTheDiskOnline() throws Exception {
        var damaged = new AtomicBoolean(true);
        var storage = new ForwardingStorage(newDisk()) {
            @Override
            public WritableFile openForWrite(Path file) throws IOException {
                if (file.toString().contains("clean-shutdown") && damaged.getAndSet(false)) {
                    throw new CorruptLogException(file, 0, "injected");
                }
                return super.openForWrite(file);
            }
        };
        try (var broker = start(storage, 1)) {
            assertTrue(append(broker));
            await(() -> broker.moves().request(ID, B) != DirectoryMoves.Outcome.MOVING);

            assertFalse(damaged.get());
            assertEquals(Optional.empty(), broker.disks().dataDirectories().get(A));
        }
    }

    @Test
    void aReplicaWhoseSwitchRunsOutOfMemoryCountsAsFailed() throws Exception {
        var disk = newDisk();
        var storage = new ForwardingStorage(disk) {
            @Override
            public void rename(Path from, Path to) throws IOException {
                if (to.equals(B.resolve("orders-0"))) {
                    throw new OutOfMemoryError("injected");
                }
                super.rename(from, to);
            }
        };
        try (var broker = start(storage, 1)) {
            assertTrue(append(broker));
            broker.moves().request(ID, B);
            await(() -> broker.view(ID).orElseThrow() instanceof PartitionView.Failed);
        }

        assertRecovers(new Crash("after the stop", disk, 1));
    }

    @Test
    void anOriginalIsNotUsedWhileItsCopyMayBeOnAnOfflineDisk() throws Exception {
        var disk = newDisk();
        disk.createDirectories(A.resolve("moved/orders-0"));

        var directories = DataDirectories.scan(
                disk,
                List.of(DataDirectory.of(A), new DataDirectory(B, Optional.of("not mounted"))),
                AbsentDirectories.NONE);

        assertInstanceOf(Placement.Offline.class, directories.place("orders-0", false, Optional.empty()));
        assertTrue(disk.exists(A.resolve("moved/orders-0")));
    }

    @Test
    void aMovePausesWhileItsLogWaitsForTheDisk() throws Exception {
        var slow = new AtomicBoolean();
        var waiting = new ConcurrentLinkedQueue<Runnable>();
        var pauses = new ConcurrentLinkedQueue<Long>();
        var execution = proxy(Execution.class, (_, method, arguments) -> switch (method.invoke(
                new ThreadedExecution(2), arguments)) {
            case Execution.Pool pool
            when arguments[0] == Execution.Job.DISK_WAIT ->
                proxy(
                        Execution.Pool.class,
                        (_, call, task) -> slow.get() && call.getName().startsWith("execute")
                                ? waiting.add(() -> pool.execute((Runnable) task[0]))
                                : call.invoke(pool, task));
            case Execution.Timer mover
            when slow.get() ->
                proxy(Execution.Timer.class, (_, call, step) -> {
                    if (call.getName().equals("schedule")) {
                        pauses.add((Long) step[1]);
                    }
                    return call.invoke(mover, step);
                });
            case Object other -> other;
        });
        try (var broker = start(newDisk(), 1, execution)) {
            assertTrue(append(broker));
            slow.set(true);
            var self = LonePartition.SELF;
            broker.assignments().assign(LonePartition.assignment(ID, List.of(self), Optional.of(self), 2, CONFIG));
            await(() -> !waiting.isEmpty());
            broker.moves().request(ID, B);
            await(() -> pauses.size() >= 6);
            slow.set(false);
            waiting.forEach(Runnable::run);

            assertTrue(pauses.stream().limit(6).skip(3).allMatch(millis -> millis > 0));
            await(() -> broker.moves().request(ID, B) == DirectoryMoves.Outcome.DONE && append(broker));
        }
    }
}
