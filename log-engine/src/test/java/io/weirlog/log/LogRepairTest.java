package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.log.fault.CrashException;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// One log repairs another (L3).
class LogRepairTest {
    private static final LogConfig CONFIG =
            LogConfig.builder().indexIntervalBytes(100).build();
    private static final Path FIRST = LogFileNames.segmentFile(CrashRun.DIRECTORY, 0, LogFileNames.LOG);
    private static final OffsetRange EVERYTHING = OffsetRange.of(0, Long.MAX_VALUE);

    private static PartitionLog written(FaultyStorage disk) throws IOException {
        var log = CrashRun.open(disk, CONFIG);
        for (var i = 0; i < 4; i++) {
            var epoch = new LeaderEpoch(i / 2);
            log.beginEpoch(epoch);
            log.append(List.of(TestLogs.batch(2, 0)), epoch, TestLogs.NOW);
        }
        log.sync();
        return log;
    }

    private static void repair(LogRepair damaged, PartitionLog source) throws IOException {
        try (var verification = damaged.verify(EVERYTHING)) {
            while (!verification.isDone()) {
                verification.step(1 << 20);
            }
        }
        while (!damaged.damaged().isEmpty()) {
            var mark = damaged.damaged().getFirst();
            damaged.prepare(mark);
            try (var segment = damaged.begin(mark, source.logEndOffset()).orElseThrow()) {
                while (segment.wanted().isPresent()) {
                    var answer = source.repair().read(segment.wanted().get(), 1);
                    assertTrue(segment.accept(assertInstanceOf(RepairAnswer.Batches.class, answer)));
                }
                while (!segment.isDone()) {
                    segment.rewrite(1 << 20);
                    if (segment.isReady()) {
                        segment.install();
                    }
                }
            }
        }
    }

    @Test
    @Tag("long")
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

    private static PartitionLog openRepaired(FaultyStorage disk, PartitionLog source) throws IOException {
        try {
            return CrashRun.open(disk, CONFIG);
        } catch (LogOpenException e) {
            try (var closed = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG)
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

    private static List<Long> offsets(PartitionLog log) throws Exception {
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
}
