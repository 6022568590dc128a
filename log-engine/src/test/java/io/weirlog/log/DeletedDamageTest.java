package io.weirlog.log;

import static io.weirlog.log.LogRepairTest.CONFIG;
import static io.weirlog.log.LogRepairTest.EVERYTHING;
import static io.weirlog.log.LogRepairTest.FIRST;
import static io.weirlog.log.LogRepairTest.finish;
import static io.weirlog.log.LogRepairTest.flip;
import static io.weirlog.log.LogRepairTest.install;
import static io.weirlog.log.LogRepairTest.offsets;
import static io.weirlog.log.LogRepairTest.openRepaired;
import static io.weirlog.log.LogRepairTest.repair;
import static io.weirlog.log.LogRepairTest.written;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Damage in records that this log or another replica has deleted (L3).
class DeletedDamageTest {
    private static PartitionLog withTransaction(FaultyStorage disk) throws IOException {
        return withTransaction(disk, TransactionMarker.Outcome.COMMIT);
    }

    /// A transaction at offset 0 has its marker in the next segment, before two batches of two records.
    static PartitionLog withTransaction(FaultyStorage disk, TransactionMarker.Outcome outcome) throws IOException {
        var log = CrashRun.open(disk, CONFIG);
        log.beginEpoch(TestLogs.EPOCH);
        log.append(List.of(TestLogs.transactional(7, 0, null)), TestLogs.EPOCH, TestLogs.NOW);
        log.roll();
        var marker = new TransactionMarker(7, (short) 1, outcome, 1);
        assertEquals(Optional.empty(), Markers.append(log, marker, TestLogs.EPOCH, TestLogs.NOW));
        log.append(List.of(TestLogs.batch(2, 0), TestLogs.batch(2, 0)), TestLogs.EPOCH, TestLogs.NOW);
        log.sync();
        return log;
    }

    static void damageMarker(FaultyStorage disk) throws IOException {
        disk.flipBit(LogFileNames.segmentFile(CrashRun.DIRECTORY, 1, LogFileNames.LOG), BatchFormat.CRC_AT * Byte.SIZE);
    }

    @Test
    void aDeletedMarkerThatARepairDropsLeavesNoTransactionOpenAtTheNextStart() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        try (var log = withTransaction(disk)) {
            log.deleteRecordsBefore(new Offset(2));
        }
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        damageMarker(disk);

        try (var source = withTransaction(FaultyStorage.ofOneThread(2));
                var log = openRepaired(disk, source)) {
            assertEquals(new Offset(6), log.lastStableOffset(new Offset(6)));
        }
    }

    @Test
    void aDeletedMarkerThatARepairDropsLeavesNoTransactionOpenAfterATruncation() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        try (var source = withTransaction(FaultyStorage.ofOneThread(2));
                var log = withTransaction(disk)) {
            log.deleteRecordsBefore(new Offset(2));
            damageMarker(disk);
            repair(log.repair(), source);

            log.cuts().truncateTo(new Offset(4));

            assertEquals(new Offset(4), log.lastStableOffset(new Offset(4)));
        }
    }

    @Test
    void aClosedLogDeletesItsDamageAndTheProducersBeforeIt() throws Exception {
        var disk = FaultyStorage.ofOneThread(1);
        withTransaction(disk).close();
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        damageMarker(disk);

        try (var source = withTransaction(FaultyStorage.ofOneThread(2));
                var closed = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG, Offset.ZERO)
                        .orElseThrow()) {
            source.deleteRecordsBefore(new Offset(4));
            closed.deleteRecordsBefore(new Offset(2));
            repair(closed.repair(), source);
        }

        try (var log = CrashRun.open(disk, CONFIG)) {
            assertEquals(List.of(2L, 3L, 4L, 5L), offsets(log));
            assertEquals(List.of(), log.producers());
        }
    }

    /// A deletion saves the new start first, and the epochs second.
    @Test
    void aCrashDuringADeletionLeavesNoEpochsOfDeletedBatchesInForce() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        try (var source = written(FaultyStorage.ofOneThread(2))) {
            written(disk).close();
            CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
            OffsetFile.LOG_START.write(disk, CrashRun.DIRECTORY, 6);
            flip(disk, 2, BatchFormat.LEADER_EPOCH_AT, 0);

            try (var log = openRepaired(disk, source)) {
                assertEquals(new Offset(8), log.logEndOffset());
            }
        }
    }

    @Test
    void aSupplierWhoseLogBeginsWithinTheLostBatchSuppliesIt() throws IOException {
        var sound = FaultyStorage.ofOneThread(1);
        var disk = FaultyStorage.ofOneThread(2);
        try (var source = written(sound);
                var log = written(disk)) {
            source.deleteRecordsBefore(new Offset(3));
            flip(disk, 1, BatchFormat.CRC_AT, 0);
            finish(log.repair().verify(EVERYTHING));
            log.repair().prepare(OffsetRange.of(2, 4));

            try (var segment =
                    log.repair().begin(OffsetRange.of(2, 4), new Offset(8)).orElseThrow()) {
                assertEquals(
                        new RepairAnswer.Deleted(new Offset(3)),
                        source.repair().read(segment.wanted().orElseThrow(), 1));
                segment.skip(new Offset(3));
                var answer = source.repair().read(segment.wanted().orElseThrow(), 1);
                assertTrue(segment.accept(assertInstanceOf(RepairAnswer.Batches.class, answer)));
                install(segment);
            }
            assertArrayEquals(sound.content(FIRST), disk.content(FIRST));
        }
    }
}
