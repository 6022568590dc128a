package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.log.RepairAnswer;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.Storage;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.directory.DiskSpace;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.partition.PartitionView;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Two brokers with two data directories each, and a partition in each of these.
@Execution(ExecutionMode.CONCURRENT)
class FailingDirectoriesTest {
    private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final TopicPartition SECOND = new TopicPartition(TOPIC, 1);
    private static final BrokerId ONE = new BrokerId(1);
    private static final BrokerId TWO = new BrokerId(2);

    @TempDir
    private Path folder;

    private final FailingStorage disks = new FailingStorage();
    private final TestRoom room = new TestRoom();
    private final Map<BrokerId, FollowerStreams> reachable = new ConcurrentHashMap<>();
    private final Map<BrokerId, ReplicaManager> brokers = new ConcurrentHashMap<>();
    private final Map<TopicPartition, TestController> controllers = new ConcurrentHashMap<>();

    private static final class TestRoom implements DiskSpace {
        volatile boolean full;

        @Override
        public boolean mayFollow(Path directory) {
            return !full;
        }

        @Override
        public boolean mayResume(Path directory) {
            return !full;
        }
    }

    @BeforeEach
    void start() throws Exception {
        for (var id : List.of(FIRST, SECOND)) {
            controllers.put(
                    id,
                    new TestController(
                            id,
                            LogConfig.defaults(),
                            List.of(ONE, TWO),
                            1,
                            assignment -> brokers.values()
                                    .forEach(broker -> broker.assignments().assign(assignment))));
        }
        start(ONE, disks.storage());
        start(TWO, new FileStorage());
        for (var id : List.of(FIRST, SECOND)) {
            controller(id).publish();
            for (var broker : brokers.values()) {
                assertTrue(broker.assignments().awaitOpen(List.of(id), 20_000));
            }
        }
    }

    private void start(BrokerId id, Storage storage) throws Exception {
        var transport = new LoopTransport(id, reachable);
        transport.repairs = (replica, request) -> request.range().contains(new Offset(10))
                        && request.range().from().isAfter(Offset.ZERO)
                ? new RepairAnswer.Declined()
                : broker(replica).repairs().readForRepair(FIRST, request);
        var setup = new BrokerSetup(List.of(disk(id, "a"), disk(id, "b")));
        setup.self = id;
        setup.storage = storage;
        setup.room = id.equals(ONE) ? room : DiskSpace.UNKNOWN;
        setup.transport = transport;
        setup.controller = changes -> CompletableFuture.completedFuture(changes.stream()
                .flatMap(change -> controller(change.partition()).alter(List.of(change)).join().stream())
                .toList());
        var broker = setup.open();
        brokers.put(id, broker);
        reachable.put(id, broker.followers());
    }

    @AfterEach
    void stop() {
        brokers.values().forEach(ReplicaManager::close);
    }

    private Path disk(BrokerId id, String name) {
        return folder.resolve(id.toString()).resolve(name);
    }

    private TestController controller(TopicPartition id) {
        return Objects.requireNonNull(controllers.get(id));
    }

    private ReplicaManager broker(BrokerId id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    private AppendResult append(BrokerId leader, TopicPartition id) throws Exception {
        var result = new CompletableFuture<AppendResult>();
        append(leader, id, result::complete);
        return result.get(20, TimeUnit.SECONDS);
    }

    /// @param answered on the owner's thread
    private void append(BrokerId leader, TopicPartition id, Consumer<AppendResult> answered) {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        broker(leader).append(id, Appends.command(100, Acks.ALL, deadlineNanos, answered));
    }

    private long appended(BrokerId leader, TopicPartition id) throws Exception {
        return assertInstanceOf(AppendResult.Appended.class, append(leader, id))
                .baseOffset()
                .value();
    }

    @Test
    void theOthersServeOnAndAnotherBrokerLeads() throws Exception {
        assertEquals(0, appended(ONE, FIRST));
        assertEquals(0, appended(ONE, SECOND));
        disks.fail(disk(ONE, "a"));
        var result = append(ONE, FIRST);
        // The watermarks' checkpoint may meet the failure first. Otherwise this append does.
        if (result instanceof AppendResult.Unknown unknown) {
            assertEquals(AppendResult.UnknownCause.STORAGE_FAILED, unknown.cause());
            assertFalse(unknown.message().contains(folder.toString()), unknown::message);
            result = append(ONE, FIRST);
        }
        var refusal = assertInstanceOf(
                AppendRefusal.StorageFailed.class,
                assertInstanceOf(AppendResult.NotAppended.class, result).refusal());
        assertFalse(refusal.message().contains(folder.toString()), refusal::message);
        await(() -> broker(TWO).view(FIRST).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(List.of(TWO), controller(FIRST).current().metadata().inSync());
        appended(TWO, FIRST);
        assertEquals(1, appended(ONE, SECOND), "the other directory is none the worse");
        assertTrue(offline(ONE, "a").isPresent());
        assertTrue(offline(ONE, "b").isEmpty());
        assertFalse(broker(ONE).failure().isDone());
        disks.fail(disk(ONE, "b"));
        append(ONE, SECOND);
        var end = broker(ONE).failure().get(20, TimeUnit.SECONDS);
        assertEquals("all data directories have failed", end.getMessage());
    }

    /// The JVM may report it after the log's own work is done, to whoever the owner is working for by then.
    @Test
    void anUnreadablePageOfOnePartitionDoesNotEndItsOwner() throws Exception {
        assertEquals(0, appended(ONE, FIRST));
        append(ONE, FIRST, _ -> {
            throw new InternalError("a fault occurred in an unsafe memory access operation");
        });
        await(() -> broker(ONE).view(FIRST).orElseThrow() instanceof PartitionView.Failed);
        assertEquals(0, appended(ONE, SECOND));
        await(() -> broker(TWO).view(FIRST).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(2, appended(TWO, FIRST));
        assertTrue(offline(ONE, "a").isPresent());
        assertFalse(broker(ONE).failure().isDone());
    }

    /// Nothing is broken: what could not be written is cut, and the replica comes back.
    @Test
    void aLeaderOnAFullDiskLeavesUntilThereIsRoom() throws Exception {
        assertEquals(0, appended(ONE, FIRST));
        room.full = true;
        disks.fill(disk(ONE, "a"));
        assertInstanceOf(AppendResult.Unknown.class, append(ONE, FIRST));
        await(() -> broker(TWO).view(FIRST).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(1, appended(TWO, FIRST));
        var failed = assertInstanceOf(
                PartitionView.Failed.class, broker(ONE).view(FIRST).orElseThrow());
        assertTrue(failed.message().contains("its disk is full"), failed.message());
        assertTrue(offline(ONE, "a").isEmpty());
        assertEquals(0, appended(ONE, SECOND));
        disks.makeRoom(disk(ONE, "a"));
        room.full = false;
        awaitBothInSync();
        assertEquals(2, appended(TWO, FIRST));
        assertTrue(offline(ONE, "a").isEmpty());
    }

    @Test
    void whoWaitsForRoomComesBackThoughAnotherDirectoryHasFailed() throws Exception {
        assertEquals(0, appended(ONE, FIRST));
        room.full = true;
        disks.fill(disk(ONE, "a"));
        assertInstanceOf(AppendResult.Unknown.class, append(ONE, FIRST));
        await(() -> broker(TWO).view(FIRST).orElseThrow() instanceof PartitionView.Leading);
        disks.fail(disk(ONE, "b"));
        append(ONE, SECOND);
        await(() -> offline(ONE, "b").isPresent());
        disks.makeRoom(disk(ONE, "a"));
        room.full = false;
        awaitBothInSync();
    }

    @Test
    void aFollowerWithoutRoomLeavesAndCatchesUp() throws Exception {
        controller(FIRST).elect(TWO);
        controller(FIRST).unfence();
        await(() -> controller(FIRST).current().metadata().inSync().size() == 2
                && broker(TWO).view(FIRST).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(0, appended(TWO, FIRST));
        room.full = true;
        assertEquals(1, appended(TWO, FIRST));
        assertEquals(List.of(TWO), controller(FIRST).current().metadata().inSync());
        assertInstanceOf(PartitionView.Failed.class, broker(ONE).view(FIRST).orElseThrow());
        room.full = false;
        awaitBothInSync();
    }

    /// And the follower's log has all that the leader's has.
    private void awaitBothInSync() throws InterruptedException {
        await(() -> controller(FIRST).current().metadata().inSync().size() == 2
                && broker(ONE).view(FIRST).orElseThrow() instanceof PartitionView.Following following
                && broker(TWO).view(FIRST).orElseThrow() instanceof PartitionView.Leading leading
                && following.log().logEndOffset().equals(leading.log().logEndOffset()));
    }

    private Optional<String> offline(BrokerId broker, String disk) {
        return Objects.requireNonNull(broker(broker).disks().dataDirectories().get(disk(broker, disk)));
    }

    /// Nobody waits for it until the lag would show.
    @Test
    void aFollowerLeavesByItself() throws Exception {
        controller(FIRST).elect(TWO);
        controller(FIRST).unfence();
        await(() -> controller(FIRST).current().metadata().inSync().size() == 2
                && broker(TWO).view(FIRST).orElseThrow() instanceof PartitionView.Leading);
        assertEquals(0, appended(TWO, FIRST));
        disks.fail(disk(ONE, "a"));
        assertEquals(1, appended(TWO, FIRST));
        assertEquals(List.of(TWO), controller(FIRST).current().metadata().inSync());
    }

    /// L3: the leader declines the repair. The replica leaves, keeps the damaged copy aside and fetches everything.
    @Test
    void aDamagedLogIsFetchedAgain() throws Exception {
        for (var i = 0; i < 20; i++) {
            appended(ONE, FIRST);
        }
        var one = broker(ONE);
        reachable.remove(ONE);
        brokers.remove(ONE);
        one.close();
        var log = disk(ONE, "a").resolve("orders-0/00000000000000000000.log");
        var bytes = Files.readAllBytes(log);
        bytes[bytes.length / 2] ^= 1;
        Files.write(log, bytes);
        Files.delete(disk(ONE, "a").resolve("orders-0/clean-shutdown"));
        start(ONE, new FileStorage());
        controller(FIRST).publish();
        await(() -> controller(FIRST).current().leader().equals(Optional.of(TWO))
                && controller(FIRST).current().metadata().inSync().size() == 2);
        var copy = assertInstanceOf(
                PartitionView.Following.class, broker(ONE).view(FIRST).orElseThrow());
        assertEquals(20, copy.log().logEndOffset().value());
        assertTrue(Files.exists(disk(ONE, "a").resolve("orders-0.stray")));
        assertEquals(20, appended(TWO, FIRST));
    }
}
