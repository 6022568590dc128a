package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.fixture.Await.awaitQuietly;
import static io.weirlog.replication.LonePartition.ID;
import static io.weirlog.replication.LonePartition.SELF;
import static io.weirlog.replication.LonePartition.assignment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Durability;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.LogConfig;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.append.AppendRefusal;
import io.weirlog.replication.append.AppendResult;
import io.weirlog.replication.partition.PartitionView;
import io.weirlog.wire.Payload;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The life of a partition here, from assignment to deletion.
class ReplicaManagerTest {
    private final Path folder;

    @AutoClose
    private final LonePartition broker;

    ReplicaManagerTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        broker = new LonePartition(folder);
    }

    @Test
    void aPartitionThatIsNotHereHasNoLeaderHere() throws Exception {
        assertInstanceOf(
                AppendRefusal.NotLeader.class,
                assertInstanceOf(AppendResult.NotAppended.class, broker.append())
                        .refusal());
        assertTrue(broker.partitions().view(ID).isEmpty());
    }

    @Test
    void aWatchIsWokenByTheWatermark() throws Exception {
        broker.host(LogConfig.defaults());
        var woken = new CountDownLatch(1);
        try (var watch = broker.partitions().watch(ID, Offset.ZERO, woken::countDown)) {
            assertFalse(woken.await(100, TimeUnit.MILLISECONDS));
            broker.append();
            assertTrue(woken.await(20, TimeUnit.SECONDS), watch.toString());
        }
        var atOnce = new CountDownLatch(1);
        broker.partitions().watch(ID, Offset.ZERO, atOnce::countDown).close();
        assertTrue(atOnce.await(20, TimeUnit.SECONDS));
    }

    @Test
    void whatWasAppendedIsThereAfterReopening() throws Exception {
        broker.host(LogConfig.defaults());
        broker.append();
        broker.close();
        assertInstanceOf(
                AppendRefusal.ShuttingDown.class,
                assertInstanceOf(AppendResult.NotAppended.class, broker.append())
                        .refusal());
        broker.restart();
        broker.host(LogConfig.defaults());
        assertEquals(2, broker.leading().highWatermark().value());
    }

    @Test
    void aDeletedTopicLeavesNothing() throws Exception {
        broker.host(LogConfig.defaults());
        broker.append();
        var woken = new CountDownLatch(1);
        broker.partitions().watch(ID, new Offset(2), woken::countDown);
        broker.partitions().assignments().deleteTopic(ID.topicId());
        assertTrue(woken.await(20, TimeUnit.SECONDS));
        await(() -> !Files.exists(folder.resolve("orders-0")));
        assertTrue(broker.partitions().view(ID).isEmpty());
    }

    @Test
    void aDeletionThatWasInterruptedIsFinishedAtTheNextStart() throws Exception {
        var left = folder.resolve("gone-0.0f8fad5b-d9cb-469f-a165-70867728950e-delete");
        Files.createDirectories(left);
        Files.writeString(left.resolve("00000000000000000000.log"), "x");
        broker.restart();
        await(() -> !Files.exists(left));
    }

    @Test
    void aTopicThatVanishedIsPutAside() throws Exception {
        broker.host(LogConfig.builder().build());
        broker.append();
        broker.partitions().assignments().setAside(ID.topicId());
        await(() -> Files.exists(folder.resolve("orders-0.stray")));
        broker.close();
        assertTrue(broker.partitions().closedCleanly());
        assertFalse(Files.exists(folder.resolve("orders-0")));
    }

    /// Its logs were not closed, whatever became of those of others.
    @Test
    void anOwnerThatHasDiedLeavesNoCleanEnd() throws Exception {
        broker.host(LogConfig.defaults());
        // The next partition has the other owner.
        var other = new TopicPartition(ID.topicId(), 1);
        broker.partitions()
                .assignments()
                .assign(assignment(other, List.of(SELF), Optional.of(SELF), 4, LogConfig.defaults()));
        assertTrue(broker.partitions().assignments().awaitOpen(List.of(other), 20_000));
        append(ID, _ -> {
            throw new OutOfMemoryError("as the test wants it");
        });
        assertInstanceOf(OutOfMemoryError.class, broker.partitions().failure().get(20, TimeUnit.SECONDS));
        broker.close();
        assertFalse(broker.partitions().closedCleanly());
        assertFalse(Files.exists(folder.resolve("orders-0/clean-shutdown")));
        assertTrue(Files.exists(folder.resolve("orders-1/clean-shutdown")));
    }

    /// The node takes some time to stop, and the others are needed until then.
    @Test
    void anOwnerThatHasDiedKeepsNothingFromOthers() throws Exception {
        var config = LogConfig.builder()
                .durability(Durability.PAGE_CACHE)
                .flushMillis(100)
                .build();
        var other = new TopicPartition(ID.topicId(), 1);
        broker.host(config);
        assign(other, 4, config);
        assertTrue(broker.partitions().assignments().awaitOpen(List.of(other), 20_000));
        var owner = new CompletableFuture<String>();
        append(ID, _ -> owner.complete(Thread.currentThread().getName()));
        // The ticks go to the first owner first.
        var isFirst = owner.get(20, TimeUnit.SECONDS).endsWith("0");
        var dead = isFirst ? ID : other;
        var left = isFirst ? other : ID;
        append(dead, _ -> {
            throw new OutOfMemoryError("as the test wants it");
        });
        assertInstanceOf(OutOfMemoryError.class, broker.partitions().failure().get(20, TimeUnit.SECONDS));
        assign(dead, 5, config);
        assign(left, 5, config);
        assertTrue(broker.partitions().assignments().awaitOpen(List.of(dead, left), 20_000));
        append(left, _ -> {});
        var log = ((PartitionView.Leading) broker.partitions().view(left).orElseThrow()).log();
        await(() -> log.logEndOffset().value() > 0 && log.syncedOffset().equals(log.logEndOffset()));
        broker.partitions().assignments().deleteTopic(ID.topicId());
        await(() -> !Files.exists(folder.resolve("orders-" + left.partition())));
    }

    @Test
    void whatAnOwnerHadNotTakenWhenItDiedIsRefused() throws Exception {
        broker.host(LogConfig.defaults());
        var taken = new CountDownLatch(1);
        var dies = new CountDownLatch(1);
        append(ID, _ -> {
            taken.countDown();
            awaitQuietly(dies);
            throw new OutOfMemoryError("as the test wants it");
        });
        awaitQuietly(taken);
        var next = new CompletableFuture<AppendResult>();
        append(ID, next::complete);
        dies.countDown();
        assertInstanceOf(
                AppendRefusal.ShuttingDown.class,
                assertInstanceOf(AppendResult.NotAppended.class, next.get(20, TimeUnit.SECONDS))
                        .refusal());
    }

    private void assign(TopicPartition id, int epoch, LogConfig config) {
        broker.partitions().assignments().assign(assignment(id, List.of(SELF), Optional.of(SELF), epoch, config));
    }

    private void append(TopicPartition id, Consumer<AppendResult> answered) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(System.currentTimeMillis(), null, new byte[100], List.of());
        var deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        broker.partitions()
                .append(
                        id,
                        new AppendCommand(
                                Payload.of(builder.build()), 1, Acks.NONE, Optional.empty(), deadlineNanos, answered));
    }

    /// A node waits for all partitions when it starts.
    @Test
    void aLogThatCannotBeOpenedKeepsNobodyWaiting() throws Exception {
        broker.host(LogConfig.defaults());
        broker.append();
        broker.close();
        var directory = folder.resolve("orders-0");
        Files.copy(directory.resolve("00000000000000000000.log"), directory.resolve("00000000000000000002.log"));
        try (var first = new RandomAccessFile(
                directory.resolve("00000000000000000000.log").toFile(), "rw")) {
            first.setLength(1L << 32);
        }
        broker.restart();
        broker.host(LogConfig.defaults());
        assertInstanceOf(
                PartitionView.Failed.class, broker.partitions().view(ID).orElseThrow());
    }

    @Test
    void aDirectoryOfAnotherTopicIdIsKeptAside() throws Exception {
        broker.partitions()
                .assignments()
                .assign(assignment(
                        new TopicPartition(new TopicId(new UUID(9, 9)), 0),
                        List.of(SELF),
                        Optional.of(SELF),
                        0,
                        LogConfig.defaults()));
        await(() -> Files.exists(folder.resolve("orders-0/partition.metadata")));
        broker.restart();
        broker.host(LogConfig.defaults());
        assertEquals(Offset.ZERO, broker.leading().highWatermark());
        assertTrue(Files.exists(folder.resolve("orders-0.stray/partition.metadata")));
    }

    /// As after the metadata were restored from a copy: they are older than the log.
    @Test
    void anEpochThatCannotBeginIsTold() throws Exception {
        broker.host(LogConfig.defaults());
        broker.append();
        broker.restart();
        broker.assign(List.of(SELF), Optional.of(SELF), 3, LogConfig.defaults());
        var view = broker.partitions().view(ID).orElseThrow();
        assertTrue(assertInstanceOf(PartitionView.Failed.class, view).message().contains("epoch"), view.toString());
    }
}
