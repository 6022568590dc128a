package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.fault.CrashException;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One log repairs another (L3).
class LogRepairTest {
    static final LogConfig CONFIG = LogConfig.builder().indexIntervalBytes(100).build();
    static final Path FIRST = LogFileNames.segmentFile(CrashRun.DIRECTORY, 0, LogFileNames.LOG);
    static final OffsetRange EVERYTHING = OffsetRange.of(0, Long.MAX_VALUE);

    static PartitionLog written(FaultyStorage disk) throws IOException {
        var log = CrashRun.open(disk, CONFIG);
        for (var i = 0; i < 4; i++) {
            var epoch = new LeaderEpoch(i / 2);
            log.beginEpoch(epoch);
            log.append(List.of(TestLogs.batch(2, 0)), epoch, TestLogs.NOW);
        }
        log.sync();
        return log;
    }

    static void finish(LogVerification verification) throws IOException {
        try (verification) {
            while (!verification.isDone()) {
                verification.step(1 << 20);
            }
        }
    }

    static void install(SegmentRepair segment) throws IOException {
        while (!segment.isDone()) {
            segment.rewrite(1 << 20);
            if (segment.isReady()) {
                segment.install();
            }
        }
    }

    static void repair(LogRepair damaged, PartitionLog source) throws IOException {
        finish(damaged.verify(EVERYTHING));
        while (!damaged.damaged().isEmpty()) {
            var mark = damaged.damaged().getFirst();
            damaged.prepare(mark);
            try (var segment = damaged.begin(mark, source.logEndOffset()).orElseThrow()) {
                while (segment.wanted().isPresent()) {
                    var answer = source.repair().read(segment.wanted().get(), 1);
                    assertTrue(segment.accept(assertInstanceOf(RepairAnswer.Batches.class, answer)));
                }
                install(segment);
            }
        }
    }

    @Test
    @Tag("slow")
    void aWrongBitInAnyByteOfTheActiveSegmentIsRepaired() throws IOException {
        var sound = FaultyStorage.ofOneThread(1);
        try (var source = written(sound)) {
            for (var position = 0; position < source.sizeBytes(); position++) {
                var disk = FaultyStorage.ofOneThread(position);
                try (var log = written(disk)) {
                    disk.flipBit(FIRST, (long) position * Byte.SIZE + position % Byte.SIZE);
                    repair(log.repair(), source);
                    assertArrayEquals(sound.content(FIRST), disk.content(FIRST), "byte " + position);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aCrashAtAnyStepLeavesALogThatCanBeRepaired(LossMode loss) throws IOException {
        var sound = FaultyStorage.ofOneThread(1);
        try (var source = written(sound)) {
            var crashed = true;
            for (var step = 0; crashed; step++) {
                var disk = CrashRun.newDisk(step);
                written(disk).close();
                disk.flipBit(FIRST, source.sizeBytes() * Byte.SIZE / 2 - 1);
                var log = CrashRun.open(disk, CONFIG);
                disk.faults().crashAt(disk.faults().boundaries() + step);
                try {
                    repair(log.repair(), source);
                    crashed = false;
                    assertTrue(step > 10, "steps: " + step);
                } catch (CrashException | LogPoisonedException e) {
                    assertTrue(disk.faults().hasCrashed());
                }

                var recovered = disk.recoverAs(loss, step);
                try (var reopened = openRepaired(recovered, source)) {
                    repair(reopened.repair(), source);
                    assertEquals(source.logEndOffset(), reopened.logEndOffset());
                    assertArrayEquals(sound.content(FIRST), recovered.content(FIRST), "step " + step);
                }
            }
        }
    }

    /// Compaction has left a smaller batch where it has removed aborted records.
    @Test
    void unfilteredBatchesMustHaveTheSizeOfTheHole() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        try (var log = written(disk);
                var same = written(FaultyStorage.ofOneThread(2));
                var larger = CrashRun.open(FaultyStorage.ofOneThread(3), CONFIG)) {
            larger.beginEpoch(TestLogs.EPOCH);
            larger.append(List.of(TestLogs.batch(2, 9)), TestLogs.EPOCH, TestLogs.NOW);
            disk.flipBit(FIRST, (long) BatchFormat.CRC_AT * Byte.SIZE);
            finish(log.repair().verify(EVERYTHING));
            var mark = log.repair().damaged().getFirst();
            log.repair().prepare(mark);

            try (var segment = log.repair().begin(mark, log.logEndOffset()).orElseThrow()) {
                var wanted = segment.wanted().orElseThrow();
                assertFalse(segment.acceptUnfiltered(
                        (RepairAnswer.Batches) larger.repair().read(wanted, 1)));
                assertTrue(segment.acceptUnfiltered(
                        (RepairAnswer.Batches) same.repair().read(wanted, 1)));
            }
        }
    }

    @Test
    void damageBelowTheHintedOffsetIsRepairedAndNotCut() throws IOException {
        var sound = FaultyStorage.ofOneThread(1);
        var disk = FaultyStorage.ofOneThread(2);
        try (var source = written(sound)) {
            written(disk).close();
            CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
            try (var lagging = new SyncedOffsetFile(disk, CrashRun.DIRECTORY)) {
                lagging.lowerTo(2);
            }
            disk.flipBit(FIRST, source.sizeBytes() * Byte.SIZE / 2 - 1);

            var hints = new LogHints(Optional.empty(), source.logEndOffset(), LogHints.Prefix.SYNCED, false);
            assertThrows(
                    LogOpenException.class,
                    () -> PartitionLog.open(
                            disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG, DelayedTasks.AT_ONCE, hints));
            openRepaired(disk, source).close();
            assertArrayEquals(sound.content(FIRST), disk.content(FIRST));
        }
    }

    @Test
    void aRaisedBaseOffsetInACompactedLogIsNoGapBeforeATornEnd() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        written(disk).close();
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        // The third of four batches moves from offset 4 to 20.
        disk.flipBit(FIRST, (disk.content(FIRST).length / 2 + Long.BYTES - 1L) * Byte.SIZE + 4);
        var before = disk.content(FIRST);

        var compacted = LogConfig.builder().compacted(true).build();
        assertThrows(LogOpenException.class, () -> CrashRun.open(disk, compacted));
        assertArrayEquals(before, disk.content(FIRST));
    }

    @Test
    void aLastBatchThatEndsAtTheSyncedOffsetMayFollowAGap() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        written(disk).close();
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        // As fetched from a leader that has compacted the offsets 6 to 21, among which the saved watermark lies.
        disk.flipBit(FIRST, (disk.content(FIRST).length / 4 * 3 + Long.BYTES - 1L) * Byte.SIZE + 4);
        try (var synced = new SyncedOffsetFile(disk, CrashRun.DIRECTORY)) {
            synced.lowerTo(24);
        }

        var compacted = LogConfig.builder().compacted(true).build();
        var hints = new LogHints(Optional.empty(), new Offset(8), LogHints.Prefix.SYNCED, false);
        try (var log = PartitionLog.open(
                disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, compacted, DelayedTasks.AT_ONCE, hints)) {
            assertEquals(new Offset(24), log.logEndOffset());
        }
    }

    static void flip(FaultyStorage disk, int batch, int at, int bit) throws IOException {
        disk.flipBit(FIRST, ((long) disk.content(FIRST).length / 4 * batch + at) * Byte.SIZE + bit);
    }

    @Test
    void aLastBatchThatHasMovedBehindDamageIsNoUnsyncedTail() throws IOException {
        var sound = FaultyStorage.ofOneThread(1);
        var disk = FaultyStorage.ofOneThread(2);
        try (var source = written(sound)) {
            written(disk).close();
            CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
            flip(disk, 2, BatchFormat.CRC_AT, 0);
            flip(disk, 3, Long.BYTES - 1, 0);

            openRepaired(disk, source).close();

            assertArrayEquals(sound.content(FIRST), disk.content(FIRST));
        }
    }

    @Test
    void aWrongEpochIsFoundInTheBatchThatTheLogBeginsIn() throws IOException {
        var sound = FaultyStorage.ofOneThread(1);
        var disk = FaultyStorage.ofOneThread(2);
        try (var source = written(sound);
                var log = written(disk)) {
            log.deleteRecordsBefore(new Offset(1));
            flip(disk, 0, BatchFormat.LEADER_EPOCH_AT, 0);

            repair(log.repair(), source);

            assertArrayEquals(sound.content(FIRST), disk.content(FIRST));
        }
    }

    @Test
    void aWrongEpochOfADeletedBatchDoesNotPreventAnOpening() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        try (var log = written(disk)) {
            log.deleteRecordsBefore(new Offset(2));
            log.beginEpoch(new LeaderEpoch(2));
        }
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        flip(disk, 0, BatchFormat.LEADER_EPOCH_AT, 0);

        try (var log = CrashRun.open(disk, CONFIG)) {
            assertEquals(new Offset(8), log.logEndOffset());
            assertEquals(Optional.of(new LeaderEpoch(2)), log.latestEpoch());
        }
    }

    /// It may be the only good copy of that batch.
    @Test
    void theLastBatchOfAShortFileIsSoundBehindADamagedOne() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        written(disk).close();
        flip(disk, 1, BatchFormat.CRC_AT, 0);
        try (var file = disk.openForWrite(FIRST)) {
            file.truncate(file.sizeBytes() / 4 * 3);
        }
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);

        try (var damaged = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG, Offset.ZERO)
                .orElseThrow()) {
            finish(damaged.repair().verify(EVERYTHING));

            assertEquals(
                    List.of(OffsetRange.of(2, 4), OffsetRange.of(6, 8)),
                    damaged.repair().damaged());
        }
    }

    /// A supplier that has compacted the offsets changes the size of the segment.
    @Test
    void aDamagedLastBatchThatEndsWithItsFileHidesNoTail() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        written(disk).close();
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        flip(disk, 3, BatchFormat.CRC_AT, 0);
        var compacted = LogConfig.builder().compacted(true).build();

        try (var damaged = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, compacted, Offset.ZERO)
                .orElseThrow()) {
            finish(damaged.repair().verify(EVERYTHING));
            try (var segment =
                    damaged.repair().begin(OffsetRange.of(6, 8), new Offset(8)).orElseThrow()) {
                assertTrue(
                        segment.accept(new RepairAnswer.Batches(ByteBuffer.allocate(0), new Offset(8), Offset.ZERO)));
                segment.rewrite(1 << 20);

                assertTrue(segment.keepsTail());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oneWrongBitBeforeATornTailHidesNoBatch(int wrongBits) throws IOException {
        var sound = FaultyStorage.ofOneThread(1);
        var disk = FaultyStorage.ofOneThread(2);
        written(disk).close();
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        for (var bit = 0; bit < wrongBits; bit++) {
            flip(disk, 3, BatchFormat.CRC_AT, bit);
        }
        try (var file = disk.openForWrite(FIRST)) {
            file.write(file.sizeBytes(), ByteBuffer.allocate(100));
        }

        try (var source = written(sound);
                var damaged = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG, Offset.ZERO)
                        .orElseThrow()) {
            finish(damaged.repair().verify(EVERYTHING));
            try (var segment =
                    damaged.repair().begin(OffsetRange.of(6, 8), new Offset(8)).orElseThrow()) {
                var answer = source.repair().read(segment.wanted().orElseThrow(), 1);
                assertTrue(segment.accept(assertInstanceOf(RepairAnswer.Batches.class, answer)));
                segment.rewrite(1 << 20);

                assertEquals(wrongBits == 1, segment.keepsTail());
                assertEquals(wrongBits == 1, segment.cutsTail());
                segment.install();
            }
            assertArrayEquals(sound.content(FIRST), disk.content(FIRST));
        }
    }

    enum Evidence {
        SYNCED_OFFSET,
        WATERMARK,
        NEXT_SEGMENT
    }

    @ParameterizedTest
    @EnumSource
    void aRaisedBaseOffsetOfTheLastBatchOfACompactedLogIsRepaired(Evidence evidence) throws IOException {
        var sound = FaultyStorage.ofOneThread(1);
        var disk = FaultyStorage.ofOneThread(2);
        var compacted = LogConfig.builder().compacted(true).build();
        try (var source = written(sound)) {
            try (var log = written(disk)) {
                if (evidence == Evidence.NEXT_SEGMENT) {
                    log.roll();
                }
            }
            CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
            try (var synced = new SyncedOffsetFile(disk, CrashRun.DIRECTORY)) {
                synced.lowerTo(evidence == Evidence.SYNCED_OFFSET ? 8 : 2);
            }
            // The last of four batches moves from offset 6 to 22.
            disk.flipBit(FIRST, (disk.content(FIRST).length / 4 * 3 + Long.BYTES - 1L) * Byte.SIZE + 4);

            var hints = new LogHints(
                    Optional.empty(),
                    new Offset(evidence == Evidence.SYNCED_OFFSET ? 0 : 8),
                    LogHints.Prefix.SYNCED,
                    false);
            assertThrows(
                    LogOpenException.class,
                    () -> PartitionLog.open(
                            disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, compacted, DelayedTasks.AT_ONCE, hints));
            try (var damaged = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, compacted, Offset.ZERO)
                    .orElseThrow()) {
                repair(damaged.repair(), source);
            }
            assertArrayEquals(sound.content(FIRST), disk.content(FIRST));
        }
    }

    static PartitionLog openRepaired(FaultyStorage disk, PartitionLog source) throws IOException {
        try {
            return CrashRun.open(disk, CONFIG);
        } catch (LogOpenException e) {
            try (var closed = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG, Offset.ZERO)
                    .orElseThrow()) {
                repair(closed.repair(), source);
            }
            return CrashRun.open(disk, CONFIG);
        }
    }

    /// The record at offset 0 has its tombstone at offset 2, in the next segment.
    private static PartitionLog withTombstone(FaultyStorage disk, boolean cleaned) throws Exception {
        var log = CrashRun.open(
                disk, LogConfig.builder().compacted(true).segmentBytes(160).build());
        log.beginEpoch(TestLogs.EPOCH);
        for (var records : List.of(List.of("a=1", "b=1"), List.of("a", "c=1"), List.of("d=1"))) {
            var batch = CompactionTest.batch(Compression.NONE, records.toArray(String[]::new));
            log.append(List.of(batch), TestLogs.EPOCH, TestLogs.NOW);
            log.roll();
            if (cleaned && log.logEndOffset().value() == 4) {
                CompactionTest.clean(log, TestLogs.NOW);
            }
        }
        if (cleaned) {
            CompactionTest.clean(log, TestLogs.NOW + Duration.ofDays(30).toMillis());
            assertEquals(List.of(1L, 3L, 4L), offsets(log));
        }
        return log;
    }

    static List<Long> offsets(PartitionLog log) throws Exception {
        return TestLogs.readAll(log).stream().map(record -> record.offset()).toList();
    }

    @Test
    void aTombstoneThatTheSourceHasDroppedTakesItsRecordAlong() throws Exception {
        var disk = FaultyStorage.ofOneThread(1);
        try (var source = withTombstone(FaultyStorage.ofOneThread(2), true);
                var log = withTombstone(disk, false)) {
            disk.flipBit(LogFileNames.segmentFile(CrashRun.DIRECTORY, 2, LogFileNames.LOG), 500);
            repair(log.repair(), source);
            assertEquals(List.of(1L, 3L, 4L), offsets(log));
        }
    }

    @Test
    void aRecordThatComesBackBringsItsTombstoneAlong() throws Exception {
        var disk = FaultyStorage.ofOneThread(1);
        try (var source = withTombstone(FaultyStorage.ofOneThread(2), false);
                var log = withTombstone(disk, true)) {
            disk.flipBit(FIRST, 500);
            repair(log.repair(), source);
            assertEquals(List.of(0L, 1L, 2L, 3L, 4L), offsets(log));
        }
    }

    /// The repair also wants offsets 0 and 1, which are damaged at the source alone.
    @Test
    void skippedOffsetsKeepTheirSoundBatches() throws Exception {
        var disk = FaultyStorage.ofOneThread(1);
        var other = FaultyStorage.ofOneThread(2);
        try (var source = withTombstone(other, true);
                var log = withTombstone(disk, false)) {
            disk.flipBit(LogFileNames.segmentFile(CrashRun.DIRECTORY, 2, LogFileNames.LOG), 500);
            other.flipBit(FIRST, 500);
            finish(log.repair().verify(EVERYTHING));
            try (var segment =
                    log.repair().begin(OffsetRange.of(2, 4), log.logEndOffset()).orElseThrow()) {
                while (segment.wanted().isPresent()) {
                    var answer = source.repair().read(segment.wanted().get(), 1);
                    if (answer instanceof RepairAnswer.Damaged(var end)) {
                        segment.skip(end);
                    } else {
                        assertTrue(segment.accept(assertInstanceOf(RepairAnswer.Batches.class, answer)));
                    }
                }
                install(segment);
            }
            assertEquals(List.of(0L, 1L, 3L, 4L), offsets(log));
        }
    }

    @Test
    void aTruncationDuringAVerificationHidesNoDamage() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        try (var log = written(disk)) {
            disk.flipBit(FIRST, log.sizeBytes() * Byte.SIZE / 2 - 1);
            var verification = log.repair().verify(EVERYTHING);
            verification.step(1);
            log.cuts().truncateTo(new Offset(6));
            finish(verification);
            assertEquals(List.of(OffsetRange.of(2, 4)), log.repair().damaged());
        }
    }
}
