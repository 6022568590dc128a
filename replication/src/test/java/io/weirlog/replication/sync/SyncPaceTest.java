package io.weirlog.replication.sync;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.CleanerConfig;
import io.weirlog.log.LogCleaner;
import io.weirlog.log.LogConfig;
import io.weirlog.log.PartitionIdentity;
import io.weirlog.log.PartitionLog;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.storage.Storage;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.replication.execution.Execution;
import io.weirlog.replication.execution.ReplicationClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// One sync thread and its timer, whose tasks the test runs by hand.
class SyncPaceTest {
    private static final Path FOLDER = Path.of("/data");
    private static final LeaderEpoch EPOCH = new LeaderEpoch(1);
    /// Four of them are a little less than the target, as a producer's batches are.
    private static final int LARGE = (int) (SyncPace.SYNC_BYTES_TARGET / 4) - 1_000;

    private static final int SMALL = 20_000;

    private final FaultyStorage disk = new FaultyStorage(1);
    private final ArrayDeque<Runnable> turns = new ArrayDeque<>();
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private final List<Long> pausesMillis = new ArrayList<>();
    private long nowNanos;
    private long syncNanos = MILLISECONDS.toNanos(2);

    private final SyncScheduler syncer =
            SyncScheduler.of(disk, List.of(FOLDER), new SyncConfig(1, false, 0), new ByHand(), () -> nowNanos);

    private final class Writer {
        final PartitionLog log;
        final SyncScheduler.Ticket ticket;
        long answered;
        Runnable afterAnswer = () -> {};

        Writer(int partition, LogConfig config) throws IOException {
            disk.createDirectories(FOLDER);
            disk.syncDirectory(Path.of("/"));
            log = open(disk, partition, config);
            log.beginEpoch(EPOCH);
            ticket = syncer.ticket(
                    log,
                    end -> {
                        answered = end.value();
                        afterAnswer.run();
                    },
                    failure -> {
                        throw new AssertionError(failure);
                    });
        }

        Writer() throws IOException {
            this(0, LogConfig.defaults());
        }

        void write(int batches, int bytes) {
            for (var i = 0; i < batches; i++) {
                var builder = new RecordBatchBuilder(Compression.NONE, bytes + 128);
                builder.append(0, null, new byte[bytes], List.of());
                assertDoesNotThrow(() -> log.append(List.of(builder.build()), EPOCH, 0));
                ticket.request();
            }
        }

        /// Runs a sync of some large batches, during which one more arrives.
        Writer pausedAfter(int batches) {
            write(batches, LARGE);
            sync(() -> write(1, LARGE));
            assertTrue(turns.isEmpty(), "the log pauses");
            return this;
        }

        void assertSyncsAtOnce() {
            sync(() -> {});
            assertEquals(log.logEndOffset().value(), answered);
        }
    }

    private static PartitionLog open(Storage storage, int partition, LogConfig config) throws IOException {
        var identity = new PartitionIdentity("orders", new TopicPartition(new TopicId(new UUID(1, 2)), partition));
        return PartitionLog.open(storage, FOLDER.resolve("orders-" + partition), identity, config);
    }

    private void sync(Runnable meanwhile) {
        assertFalse(turns.isEmpty(), "a sync is due");
        disk.faults().onBoundary(_ -> {
            disk.faults().onBoundary(_ -> {});
            nowNanos += syncNanos;
            meanwhile.run();
        });
        turns.remove().run();
    }

    @Test
    void fiveBatchesInFlightAreSyncedInFours() throws IOException {
        var writer = new Writer().pausedAfter(4);
        while (writer.answered < 20) {
            var before = writer.answered;
            writer.write(2, LARGE);
            assertTrue(turns.isEmpty());
            writer.write(1, LARGE);
            sync(() -> writer.write(1, LARGE));
            assertEquals(before + 4, writer.answered);
        }
    }

    @Test
    void aPauseEndsWhenTheAnsweredBytesHaveBeenReplaced() throws IOException {
        var writer = new Writer().pausedAfter(1);
        writer.write(1, LARGE - 1_000);
        writer.assertSyncsAtOnce();
    }

    @Test
    void aLogThatHasReachedTheTargetDoesNotPause() throws IOException {
        var writer = new Writer();
        writer.write(4, LARGE);
        sync(() -> writer.write(4, LARGE));
        writer.assertSyncsAtOnce();
    }

    @Test
    void aLoneWriterNeverWaitsEvenIfItIsBackBeforeTheTurnEnds() throws IOException {
        var writer = new Writer();
        writer.afterAnswer = () -> writer.write(1, LARGE);
        writer.write(1, LARGE);
        for (var batch = 1; batch <= 3; batch++) {
            sync(() -> {});
            assertEquals(batch, writer.answered);
        }
        assertEquals(List.of(), pausesMillis);
    }

    @Test
    void smallAppendsNeverWait() throws IOException {
        var writer = new Writer();
        writer.write(4, LARGE);
        sync(() -> {
            writer.write(1, SMALL);
            writer.write(1, LARGE);
        });
        sync(() -> writer.write(3, SMALL));
        writer.assertSyncsAtOnce();
        assertEquals(List.of(), pausesMillis);
    }

    @Test
    void aSmallAppendAFlushAndAnEndOfTheRoleEachEndAPause() throws IOException {
        var writer = new Writer();
        for (var event : List.<Runnable>of(() -> writer.write(1, 10), writer.ticket::request, writer.ticket::hurry)) {
            writer.pausedAfter(3);
            event.run();
            writer.assertSyncsAtOnce();
        }
    }

    @Test
    void aRollEndsAPause() throws IOException {
        var writer = new Writer(
                        0, LogConfig.builder().segmentBytes(4 * LARGE + 4_000).build())
                .pausedAfter(3);
        writer.write(1, LARGE);
        assertEquals(new Offset(4), writer.log.activeSegmentStart());
        writer.assertSyncsAtOnce();
    }

    @Test
    void aStopEndsAPauseWithoutTheTimer() throws IOException {
        var writer = new Writer().pausedAfter(3);
        syncer.close();
        assertEquals(4, writer.answered);
    }

    @Test
    void aPauseLastsOneSyncTimeAndIsBoundedAfterAVerySlowSync() throws IOException {
        var writer = new Writer().pausedAfter(3);
        timers.remove().run();
        writer.assertSyncsAtOnce();
        syncNanos = SECONDS.toNanos(20);
        writer.pausedAfter(3);
        assertEquals(List.of(SyncPace.pauseMillis(MILLISECONDS.toNanos(2)), SyncPace.PAUSE_MILLIS_MAX), pausesMillis);
    }

    @Test
    void aFastDiskHasNoPauses() throws IOException {
        syncNanos = MICROSECONDS.toNanos(100);
        var writer = new Writer();
        writer.write(3, LARGE);
        sync(() -> writer.write(1, LARGE));
        writer.assertSyncsAtOnce();
    }

    @Test
    void theTimerOfAnEarlierPauseDoesNotEndALaterOne() throws IOException {
        var writer = new Writer().pausedAfter(3).pausedAfter(3);
        timers.remove().run();
        assertTrue(turns.isEmpty());
        timers.remove().run();
        writer.assertSyncsAtOnce();
    }

    @Test
    void aPausedLogLeavesTheOnlyThreadToOthers() throws IOException {
        var paused = new Writer().pausedAfter(3);
        var other = new Writer(1, LogConfig.defaults());
        other.write(1, LARGE);
        other.assertSyncsAtOnce();
        assertEquals(3, paused.answered);
    }

    @Test
    void aPowerCutDuringOrAfterAPauseLosesNoAnsweredBatch() throws IOException {
        var writer = new Writer().pausedAfter(3);
        writer.write(1, LARGE);
        assertEquals(3, writer.answered);
        assertEquals(4, endAfterPowerCut(), "the disk also took the batch that came during the sync");
        timers.remove().run();
        writer.assertSyncsAtOnce();
        assertEquals(5, endAfterPowerCut());
    }

    private long endAfterPowerCut() throws IOException {
        try (var log = open(disk.recoverAs(LossMode.ALL_LOST, 1), 0, LogConfig.defaults())) {
            return log.logEndOffset().value();
        }
    }

    private final class ByHand implements Execution, Execution.Pool, Execution.Timer {
        @Override
        public Pool pool(Job job, int threads) {
            return this;
        }

        @Override
        public void execute(Runnable task) {
            turns.add(task);
        }

        @Override
        public void executeSoon(Runnable task) {
            execute(task);
        }

        @Override
        public Timer timer() {
            return this;
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            timers.add(task);
            pausesMillis.add(delayMillis);
        }

        @Override
        public boolean await(CompletableFuture<?> signal, long millisMax) {
            while (!signal.isDone()) {
                sync(() -> {});
            }
            return true;
        }

        @Override
        public boolean awaitEnd(long millisMax) {
            return turns.isEmpty();
        }

        @Override
        public void shutdown() {}

        @Override
        public void stop() {}

        @Override
        public RandomGenerator random() {
            return new Random(1);
        }

        @Override
        public Owner owner(int number, Turns work) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void every(long millis, String name, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public LogCleaner cleaner(CleanerConfig config, ReplicationClock clock) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long heapBytes() {
            throw new UnsupportedOperationException();
        }
    }
}
