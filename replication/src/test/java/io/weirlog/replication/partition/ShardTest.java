package io.weirlog.replication.partition;

import static io.weirlog.fixture.Await.await;
import static io.weirlog.fixture.Await.awaitQuietly;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.ReadSource;
import io.weirlog.replication.append.Acks;
import io.weirlog.replication.append.AppendCommand;
import io.weirlog.replication.core.FollowerMessage;
import io.weirlog.replication.core.LeaderMessage;
import io.weirlog.replication.core.ReplicationStream;
import io.weirlog.replication.core.StreamSession;
import io.weirlog.replication.execution.CallerRunsExecutor;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import io.weirlog.replication.execution.ThreadedExecution;
import io.weirlog.replication.link.FollowerStream;
import io.weirlog.replication.link.FollowerStreams;
import io.weirlog.replication.link.LeaderLogs;
import io.weirlog.replication.link.Outbound;
import io.weirlog.replication.link.ToFollower;
import io.weirlog.replication.link.WindowMemory;
import io.weirlog.wire.ReceivedPayload;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShardTest {
    /// Such as the thread that compacts a log: the node could not stop before it.
    @Test
    void whoWaitsForAnOwnerThatDiesIsTold() throws Exception {
        var deaths = new CompletableFuture<Throwable>();
        var waits = new CountDownLatch(1);
        try (var shard = new Shard(0, 16, ReplicationClock.SYSTEM, new ThreadedExecution(1), deaths::complete)) {
            shard.execute(() -> {
                awaitQuietly(waits);
                throw new OutOfMemoryError("as the test wants it");
            });
            var task = new CompletableFuture<String>();
            shard.execute(() -> task.complete("never"));
            var waiting = CompletableFuture.supplyAsync(
                    () -> assertThrows(ExecutionException.class, () -> shard.await(task)));
            waits.countDown();
            assertEquals(
                    deaths.get(20, TimeUnit.SECONDS),
                    waiting.get(5, TimeUnit.SECONDS).getCause());
        }
    }

    @Test
    void aLargeBatchIsLeftToTheShardsThread() throws Exception {
        try (var shard = new Shard(0, 16, ReplicationClock.SYSTEM, new ThreadedExecution(1), _ -> {})) {
            // Several times: a thread that has just started takes any batch.
            for (var i = 0; i < 100; i++) {
                assertEquals(
                        "weirlog-shard-0",
                        writer(shard, Shard.LARGE_BATCH_BYTES).getName());
            }
        }
    }

    @Test
    void aSmallBatchIsWrittenByTheJournalsThreadUnlessThatIsStuck() throws Exception {
        var disk = new ThreadedExecution(1).onDisk(Path.of("a"));
        var journal = disk.pool(Execution.Job.JOURNAL, 1);
        var syncEnds = new CountDownLatch(1);
        try (var shard = new Shard(0, 16, ReplicationClock.SYSTEM, disk, _ -> {})) {
            // The shard's thread takes it if it happens to be awake.
            await(() -> writer(shard, Shard.LARGE_BATCH_BYTES - 1).getName().equals("weirlog-journal"));

            var syncs = new CountDownLatch(1);
            journal.execute(() -> {
                syncs.countDown();
                awaitQuietly(syncEnds);
            });
            awaitQuietly(syncs);
            for (var i = 0; i < 100; i++) {
                assertEquals("weirlog-shard-0", writer(shard, 100).getName());
            }
        } finally {
            syncEnds.countDown();
            journal.shutdown();
        }
    }

    @Test
    void theShardsThreadOutlivesAFailureBehindItsTurn() throws Exception {
        var failed = new CountDownLatch(1);
        try (var shard = new Shard(0, 16, ReplicationClock.SYSTEM, new ThreadedExecution(1), _ -> {})) {
            shard.execute(() -> CallerRunsExecutor.afterwards(() -> {
                failed.countDown();
                throw new OutOfMemoryError("as the test wants it");
            }));
            awaitQuietly(failed);
            assertEquals(
                    "weirlog-shard-0", writer(shard, Shard.LARGE_BATCH_BYTES).getName());
        }
    }

    /// Other shards may fill a stream as fast as it sends, and a large batch waits for the shard's own thread.
    @Test
    void aBusyStreamDoesNotKeepTheShardsThread() throws Exception {
        var pool = new ThreadedExecution(1).pool(Execution.Job.STREAM, 1);
        var busy = new BusyStream(pool);
        try (var shard = new Shard(0, 16, ReplicationClock.SYSTEM, new ThreadedExecution(1), _ -> {})) {
            try {
                shard.execute(busy::feed);
                awaitQuietly(busy.sends);
                assertEquals(
                        "weirlog-shard-0",
                        writer(shard, Shard.LARGE_BATCH_BYTES).getName());
            } finally {
                busy.isFed = false;
            }
        } finally {
            pool.shutdown();
        }
    }

    /// A stream to a follower that gets a new message during each send.
    private static final class BusyStream implements Outbound<ToFollower> {
        private static final TopicPartition PARTITION = new TopicPartition(new TopicId(new UUID(1, 2)), 0);

        private final CountDownLatch sends = new CountDownLatch(1);
        private final FollowerStream stream;
        private volatile boolean isFed = true;

        BusyStream(Execution.Pool pool) {
            var threads = new FollowerStream.Threads(pool::executeSoon, pool, _ -> pool, (_, _) -> {});
            var limits = new ReplicationStream.Limits(1 << 20, 1 << 20, false);
            stream = new FollowerStreams(new NoLeaders(), limits, threads, new WindowMemory(0), () -> 0)
                    .accept(new BrokerId(2), this);
        }

        void feed() {
            stream.answer(
                    PARTITION, new LeaderMessage.Refused(new StreamSession(1), LeaderMessage.Reason.NOT_LEADER, "no"));
        }

        @Override
        public void send(List<ToFollower> messages) {
            sends.countDown();
            if (isFed) {
                feed();
            }
        }

        @Override
        public void close(String why) {}
    }

    private static final class NoLeaders implements FollowerStream.Leaders {
        @Override
        public boolean said(FollowerStream stream, TopicPartition partition, FollowerMessage message) {
            return false;
        }

        @Override
        public void gone(FollowerStream stream) {}

        @Override
        public void violated(FollowerStream stream) {}

        @Override
        public Optional<LeaderLogs.Read> read(TopicPartition partition, Offset from, int bytesMax, ReadSource source) {
            return Optional.empty();
        }
    }

    /// Offers a batch as a network thread does.
    private static Thread writer(Shard shard, int batchBytes) throws Exception {
        var partition = new Written(new CompletableFuture<>());
        var batch = ReceivedPayload.of(ByteBuffer.allocate(batchBytes), () -> {});
        var command = new AppendCommand(batch, 1, Acks.ALL, Optional.empty(), Long.MAX_VALUE, _ -> {});
        CallerRunsExecutor.within(() -> assertTrue(shard.offer(partition, command)));
        return partition.by().get(20, TimeUnit.SECONDS);
    }

    private record Written(CompletableFuture<Thread> by) implements Shard.Member {
        @Override
        public void tick() {}

        @Override
        public String name() {
            return "written-0";
        }

        @Override
        public void wake() {}

        @Override
        public void collect(AppendCommand command) {
            command.batch().close();
        }

        @Override
        public void endTurn() {
            by.complete(Thread.currentThread());
        }

        @Override
        public boolean hasWaiters() {
            return false;
        }

        @Override
        public void expire(long nowNanos) {}

        @Override
        public void stop(String message) {
            by.completeExceptionally(new IllegalStateException(message));
        }

        @Override
        public void pageUnreadable(InternalError failure) {
            by.completeExceptionally(failure);
        }
    }
}
