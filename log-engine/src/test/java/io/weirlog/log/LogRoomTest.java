package io.weirlog.log;

import static io.weirlog.log.TestLogs.EPOCH;
import static io.weirlog.log.TestLogs.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.storage.NoRoomException;
import io.weirlog.memory.HeapAccount;
import io.weirlog.memory.Holder;
import io.weirlog.memory.Ledger;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogRoomTest {
    private static final LogConfig SMALL_SEGMENTS =
            LogConfig.builder().segmentBytes(1024).build();

    private final HeapAccount account = new HeapAccount(1 << 20, 100, Runnable::run);
    private final Ledger heap = account.heap();

    @TempDir
    Path folder;

    private PartitionLog open(String name, LogConfig config) throws IOException {
        var log = PartitionLog.open(
                new UnsyncedStorage(),
                folder.resolve(name),
                TestLogs.IDENTITY,
                config,
                DelayedTasks.AT_ONCE,
                LogHints.NONE.withRoom(new LogRoom(account)));
        log.beginEpoch(EPOCH);
        return log;
    }

    private static ByteBuffer batch(long producer, int sequence) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.producer(producer, (short) 0, sequence);
        builder.append(NOW, null, new byte[1], List.of());
        return builder.build();
    }

    private static void write(PartitionLog log, long firstProducer, long end) throws IOException {
        log.append(
                LongStream.range(firstProducer, end)
                        .mapToObj(id -> batch(id, 0))
                        .toList(),
                EPOCH,
                NOW);
    }

    private static List<Long> ids(PartitionLog log) {
        return log.producers().stream().map(ProducerTable.Entry::producerId).toList();
    }

    private static Optional<String> limitFor(PartitionLog log, ByteBuffer batch) {
        return log.footprint().limitFor(batch, log.admission());
    }

    private void fillTo(int percent) {
        heap.charge(Holder.GROUPS, heap.room() * percent / 100 - heap.used());
    }

    @Test
    void aLogReturnsAllThatItHasCharged() throws Exception {
        try (var log = open("a", SMALL_SEGMENTS)) {
            assertEquals(0, account.files().used(), "an unwritten log keeps no file open");
            write(log, 0, 100);
            long ofHundred = heap.used(Holder.PRODUCERS);
            assertTrue(ofHundred > 0 && heap.used(Holder.SEGMENTS) > 0);
            log.cuts().truncateTo(new Offset(50));
            assertEquals(ofHundred / 2, heap.used(Holder.PRODUCERS));
            log.sync();
            assertEquals(1, account.files().used());
        }
        assertEquals(0, heap.used());
        assertEquals(0, account.files().used());
    }

    @Test
    void aFullNodeRefusesOnlyNewProducers() throws Exception {
        try (var log = open("a", LogConfig.defaults())) {
            write(log, 0, 1);
            fillTo(95);
            assertEquals(Optional.empty(), limitFor(log, batch(1, 0)));
            fillTo(100);
            assertTrue(limitFor(log, batch(1, 0)).orElseThrow().startsWith("producers (its groups take"));
            assertEquals(Optional.empty(), limitFor(log, batch(0, 1)));
            assertEquals(Optional.empty(), limitFor(log, batch(1, 7)), "a forgotten producer returns");
            assertEquals(Optional.empty(), limitFor(log, TestLogs.batch(1, 1)));
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void forgottenProducersStayForgotten(boolean isKilled, boolean writesOn) throws Exception {
        var kept = writesOn ? List.of(100L, 200L, 300L) : List.of(100L, 200L);
        try (var log = open("a", LogConfig.defaults())) {
            log.append(List.of(TestLogs.transactional(100, 0, null)), EPOCH, NOW);
            write(log, 0, 50);
            log.forgetIdleProducers(NOW);
            write(log, 200, 201);
            log.footprint().forgetIdle(NOW + LogRoom.IDLE_MILLIS - 1);
            assertEquals(52, ids(log).size());
            log.footprint().forgetIdle(NOW + LogRoom.IDLE_MILLIS);
            if (writesOn) {
                write(log, 300, 301);
            }
            assertEquals(kept, ids(log));
            TestLogs.copyDirectory(folder.resolve("a"), folder.resolve("killed"));
        }
        try (var log = open(isKilled ? "killed" : "a", LogConfig.defaults())) {
            assertEquals(kept, ids(log));
            TestLogs.copyDirectory(log.directory(), folder.resolve("again"));
        }
        try (var log = open("again", LogConfig.defaults())) {
            assertEquals(kept, ids(log));
        }
    }

    @Test
    void aStartLoadsOnlyTheLatestProducersThatFit() throws Exception {
        try (var log = open("a", LogConfig.defaults())) {
            log.append(List.of(TestLogs.transactional(5000, 0, null)), EPOCH, NOW);
            write(log, 0, 2000);
        }
        fillTo(90);
        List<Long> loaded;
        try (var log = open("a", LogConfig.defaults())) {
            loaded = ids(log);
            assertTrue(heap.used() < heap.room() * 1.06);
            assertTrue(loaded.size() < 1000 && loaded.containsAll(List.of(1999L, 5000L)));
        }
        fillTo(0);
        try (var log = open("a", LogConfig.defaults())) {
            assertEquals(loaded, ids(log));
        }
    }

    @Test
    void aFollowerForgetsAndRefusesNothing() throws Exception {
        try (var leader = open("a", LogConfig.defaults());
                var follower = open("b", LogConfig.defaults())) {
            write(leader, 0, 100);
            fillTo(110);
            try (var slice = TestLogs.slice(leader, Offset.ZERO, 1 << 20, leader.logEndOffset())) {
                follower.appendAsFollower(TestLogs.bytes(slice));
            }
            assertEquals(leader.logEndOffset(), follower.logEndOffset());
            assertEquals(List.of(96L, 97L, 98L, 99L), ids(follower));
        }
    }

    @Test
    void aLeaderDropsEarlierBatchesButNoProducerThatMayRetry() throws Exception {
        try (var log = open("a", LogConfig.defaults())) {
            for (int sequence = 0; sequence < 5; sequence++) {
                for (int producer = 0; producer < 20; producer++) {
                    log.append(List.of(batch(producer, sequence)), EPOCH, NOW);
                }
            }
            long before = heap.used(Holder.PRODUCERS);
            for (int i = 0; i < 5; i++) {
                log.footprint().forgetOldest(true);
            }
            assertTrue(heap.used(Holder.PRODUCERS) < before * 0.7);
            assertEquals(20, ids(log).size());
            assertInstanceOf(
                    SequenceCheckResult.OldDuplicate.class, log.admission().look(batch(0, 3)));
        }
    }

    @Test
    void aRefusedSegmentLosesNothingAndRetentionStillMakesRoom() throws Exception {
        try (var log = open("a", SMALL_SEGMENTS)) {
            TestLogs.append(log, 3, 600);
            fillTo(100);
            assertThrows(NoRoomException.class, () -> TestLogs.append(log, 1, 600));
            TestLogs.append(log, 1, 10);
            assertEquals(4, TestLogs.readAll(log).size());

            log.applyRetention(NOW + 365L * 86_400_000, log.logEndOffset());
            assertEquals(0, heap.used(Holder.SEGMENTS));
            TestLogs.append(log, 1, 600);
            assertEquals(new Offset(5), log.logEndOffset());
        }
    }

    @Test
    void aLogGetsTheFileThatASyncedLogHasClosed() throws Exception {
        try (var first = open("a", LogConfig.defaults());
                var second = open("b", LogConfig.defaults())) {
            account.files().charge(Holder.CONNECTIONS, account.files().room() - 11);
            TestLogs.append(first, 1, 1);
            assertThrows(NoRoomException.class, () -> TestLogs.append(second, 1, 1));
            assertEquals(10, account.files().free(), "connections keep a reserve");

            first.footprint().closeFile();
            assertTrue(first.footprint().holdsFile(), "it is not synced");
            first.sync();
            first.footprint().closeFile();
            assertFalse(first.footprint().holdsFile());
            TestLogs.append(second, 1, 1);
        }
    }
}
