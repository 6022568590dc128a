package io.weirlog.log;

import static io.weirlog.log.LogRepairTest.CONFIG;
import static io.weirlog.log.LogRepairTest.repair;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.record.BatchFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Damage that has prevented an opening stays known until it is repaired (L3). The log has crashed with segments at
/// the offsets 0, 2 and 4, and its synced offset lags at 0.
class KnownDamageTest {
    private static final Offset END = new Offset(6);
    private static final Path SYNCED_OFFSET = CrashRun.DIRECTORY.resolve(LogFileNames.SYNCED_OFFSET);

    private final FaultyStorage sound = CrashRun.newDisk(1);
    private final FaultyStorage disk = CrashRun.newDisk(2);

    @AutoClose
    private final PartitionLog source;

    KnownDamageTest() throws IOException {
        source = written(sound);
        written(disk).close();
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        try (var synced = new SyncedOffsetFile(disk, CrashRun.DIRECTORY)) {
            synced.lowerTo(0);
        }
    }

    private static PartitionLog written(FaultyStorage storage) throws IOException {
        var log = CrashRun.open(storage, CONFIG);
        log.beginEpoch(TestLogs.EPOCH);
        for (var i = 0; i < 3; i++) {
            if (i > 0) {
                log.roll();
            }
            log.append(List.of(TestLogs.batch(2, 0)), TestLogs.EPOCH, TestLogs.NOW);
        }
        log.sync();
        return log;
    }

    private static Path segment(long baseOffset) {
        return LogFileNames.segmentFile(CrashRun.DIRECTORY, baseOffset, LogFileNames.LOG);
    }

    private void flip(long baseOffset) throws IOException {
        disk.flipBit(segment(baseOffset), BatchFormat.CRC_AT * Byte.SIZE);
    }

    private static PartitionLog open(FaultyStorage storage) throws IOException {
        var hints = new LogHints(Optional.empty(), END, LogHints.Prefix.SYNCED, false);
        return PartitionLog.open(storage, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG, DelayedTasks.AT_ONCE, hints);
    }

    private static void assertRefusedAt(long offset, FaultyStorage storage) {
        var failure = assertThrows(LogOpenException.class, () -> open(storage)).failure();
        assertEquals(
                new Offset(offset),
                assertInstanceOf(LogOpenFailure.CorruptMiddle.class, failure).validEnd());
    }

    private DamagedLog openDamaged() throws IOException {
        return DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG, Offset.ZERO)
                .orElseThrow();
    }

    /// Listing and opening count as reads. A second failure is that of the repetition, as with a bad sector.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadErrorCostsTheCopyOfATailOnlyItsSector(boolean lasts) throws IOException {
        flip(0);
        var copy = CrashRun.DIRECTORY.resolveSibling("copy");
        try (var damaged = openDamaged()) {
            disk.faults().failNth(Operation.READ, 3, lasts ? 2 : 1);
            damaged.copyTail(Offset.ZERO, copy);
        }

        for (long base : List.of(0L, 2L, 4L)) {
            var original = disk.content(segment(base));
            assertArrayEquals(
                    lasts && base == 0 ? new byte[original.length] : original,
                    disk.content(LogFileNames.segmentFile(copy, base, LogFileNames.LOG)));
        }
    }

    /// Only one slot covers the damage, as after a journal's replay, and no watermark does.
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void noWrongBitInTheSyncedOffsetMakesDamageATornEnd(int writes) throws IOException {
        try (var synced = new SyncedOffsetFile(disk, CrashRun.DIRECTORY)) {
            for (var i = 1; i <= writes; i++) {
                synced.write(i == writes ? END.value() : 0);
            }
        }
        flip(4);

        for (var bit = 0; bit < disk.sizeBytes(SYNCED_OFFSET) * Byte.SIZE; bit++) {
            disk.flipBit(SYNCED_OFFSET, bit);
            var failure = assertThrows(LogOpenException.class, () -> CrashRun.open(disk, CONFIG), "bit " + bit)
                    .failure();
            assertEquals(
                    END,
                    assertInstanceOf(LogOpenFailure.CorruptMiddle.class, failure)
                            .syncedEnd());
            disk.flipBit(SYNCED_OFFSET, bit);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostSlotOfTheSyncedOffsetDuringARepairHidesNoLaterDamage(boolean deletesFirst) throws IOException {
        flip(0);
        flip(4);
        assertRefusedAt(0, disk);

        try (var damaged = openDamaged()) {
            disk.flipBit(SYNCED_OFFSET, Long.SIZE);
            disk.flipBit(SYNCED_OFFSET, Long.SIZE + 1);
            if (deletesFirst) {
                damaged.deleteRecordsBefore(new Offset(2));
            }
            repair(damaged.repair(), source);
        }

        assertArrayEquals(sound.content(segment(4)), disk.content(segment(4)));
    }

    @ParameterizedTest
    @EnumSource
    void aCrashBeforeTheRepairForgetsNoDamage(LossMode loss) throws IOException {
        flip(0);
        var crashes = new ArrayList<FaultyStorage>();
        disk.faults().onBoundary(_ -> crashes.add(disk.recoverAs(loss, crashes.size())));
        assertRefusedAt(0, disk);
        crashes.add(disk.recoverAs(loss, 0));

        crashes.forEach(crashed -> assertRefusedAt(0, crashed));
    }

    @Test
    void theSegmentsAfterRepairedDamageAreScannedOnce() throws IOException {
        flip(0);
        flip(2);
        assertRefusedAt(0, disk);
        flip(0);

        assertRefusedAt(2, disk);
        try (var damaged = openDamaged()) {
            repair(damaged.repair(), source);
        }

        try (var log = open(disk);
                var restarted = open(disk.recoverAs(LossMode.ALL_KEPT, 0))) {
            assertEquals(source.sizeBytes(), log.recovery().scannedBytes());
            assertEquals(List.of(), log.recovery().foreignFiles());
            assertEquals(disk.sizeBytes(segment(4)), restarted.recovery().scannedBytes());
        }
    }
}
