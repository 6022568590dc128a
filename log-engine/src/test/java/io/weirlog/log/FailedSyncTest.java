package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.DiskFull;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The process starts again on a kernel that has given up pages after a failed sync: they read well, they count
/// as clean, and a sync of them succeeds although the device never got them.
class FailedSyncTest {
    private static final LogConfig CONFIG = LogConfig.builder()
            .segmentBytes(1500)
            .indexIntervalBytes(200)
            .segmentIndexBytes(120)
            .build();

    private static FaultyStorage diskWithGivenUpPages(int batchesBefore, int batchesAfter) throws Exception {
        var disk = CrashRun.newDisk(0);
        var log = CrashRun.open(disk, CONFIG);
        log.beginEpoch(TestLogs.EPOCH);
        for (var i = 0; i < batchesBefore; i++) {
            log.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        }
        log.sync();
        for (var i = 0; i < batchesAfter; i++) {
            log.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        }
        disk.faults().failNth(Operation.SYNC, 1);
        assertThrows(LogPoisonedException.class, log::sync);
        assertThrows(LogPoisonedException.class, log::sync);
        return disk;
    }

    @Test
    void whatIsSyncedAfterTheRestartIsOnTheDevice() throws Exception {
        for (var before : List.of(0, 1, 5)) {
            for (var after : List.of(1, 3, 9)) {
                var disk = diskWithGivenUpPages(before, after);
                var restarted = CrashRun.open(disk, CONFIG);
                var end = restarted.sync();
                assertTrue(end.value() >= 2L * before, "synced to " + end);
                var left = CrashRun.open(disk.recoverAs(LossMode.ALL_LOST, 0), CONFIG);
                assertEquals(end, left.logEndOffset(), before + " batches before, " + after + " after");
                assertEquals(end.value(), TestLogs.readAll(left).size());
            }
        }
    }

    @Test
    void aCleanEndAfterTheRestartIsOnTheDevice() throws Exception {
        var disk = diskWithGivenUpPages(2, 2);
        var restarted = CrashRun.open(disk, CONFIG);
        var end = restarted.logEndOffset();
        restarted.close();
        try (var left = CrashRun.open(disk.recoverAs(LossMode.ALL_LOST, 0), CONFIG)) {
            assertTrue(left.recovery().clean());
            assertEquals(end, left.logEndOffset());
            assertEquals(end.value(), TestLogs.readAll(left).size());
        }
    }

    @Test
    void onlyAWriteThatFailedLeavesNoDoubtOfWhatIsThere() throws Exception {
        var disk = CrashRun.newDisk(0);
        var full = CrashRun.open(disk, CONFIG);
        full.beginEpoch(TestLogs.EPOCH);
        full.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        assertTrue(full.mayBeReopened());
        disk.faults().limitGrowth(10);
        assertThrows(LogPoisonedException.class, () -> full.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0));
        assertTrue(full.isPoisoned());
        assertTrue(full.mayBeReopened());

        var other = CrashRun.newDisk(0);
        var unsynced = CrashRun.open(other, CONFIG);
        unsynced.beginEpoch(TestLogs.EPOCH);
        unsynced.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        other.faults().failNth(Operation.SYNC, 1);
        assertThrows(LogPoisonedException.class, unsynced::sync);
        assertFalse(unsynced.mayBeReopened());
    }

    /// The log's process was killed before any sync, and the file was lost meanwhile.
    private static PartitionLog withoutSyncedOffset(FaultyStorage disk) throws Exception {
        var killed = CrashRun.open(disk, CONFIG);
        killed.beginEpoch(TestLogs.EPOCH);
        killed.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        disk.delete(CrashRun.DIRECTORY.resolve(LogFileNames.SYNCED_OFFSET));
        var log = CrashRun.open(disk, CONFIG);
        log.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        return log;
    }

    private static void assertResumesWithRoom(FaultyStorage disk, PartitionLog log) throws Exception {
        var end = log.logEndOffset();
        assertTrue(DiskFull.isCauseOf(assertThrows(LogPoisonedException.class, log::sync)));
        assertTrue(log.mayBeReopened());
        disk.faults().calm();
        log.close();
        assertEquals(end, CrashRun.open(disk, CONFIG).sync());
        var left = CrashRun.open(disk.recoverAs(LossMode.ALL_LOST, 0), CONFIG);
        assertEquals(end.value(), TestLogs.readAll(left).size());
    }

    @Test
    void noRoomForALostSyncedOffsetIsNoFailedSync() throws Exception {
        var disk = CrashRun.newDisk(0);
        var log = withoutSyncedOffset(disk);
        disk.faults().limitGrowth(0);
        assertResumesWithRoom(disk, log);
    }

    @Test
    void noRoomToWriteTheSyncedOffsetIsNoFailedSync() throws Exception {
        var disk = CrashRun.newDisk(0);
        var log = withoutSyncedOffset(disk);
        // Each write to an empty file needs room, as each write does on a file system that copies on write.
        disk.openForWrite(CrashRun.DIRECTORY.resolve(LogFileNames.SYNCED_OFFSET))
                .close();
        disk.faults().limitGrowth(0);
        assertResumesWithRoom(disk, log);
    }

    @Test
    void noRoomForALostIndexIsNoFailedSync() throws Exception {
        var disk = CrashRun.newDisk(0);
        var log = CrashRun.open(disk, CONFIG);
        log.beginEpoch(TestLogs.EPOCH);
        while (segments(disk) < 2) {
            log.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        }
        disk.delete(LogFileNames.segmentFile(CrashRun.DIRECTORY, 0, LogFileNames.TIME_INDEX));
        disk.faults().refuseNewFiles();
        assertResumesWithRoom(disk, log);
    }

    private static long segments(FaultyStorage disk) throws IOException {
        return disk.list(CrashRun.DIRECTORY).stream()
                .filter(name -> name.endsWith(LogFileNames.LOG))
                .count();
    }

    @Test
    void aSyncOfTheFileSystemCountsUntilItsOutcomeIsKnown() throws Exception {
        var log = CrashRun.open(CrashRun.newDisk(0), CONFIG);
        log.beginEpoch(TestLogs.EPOCH);
        log.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        var covered = log.syncer().beginShared().orElseThrow();
        assertFalse(log.mayBeReopened());
        log.syncer().endShared(covered);
        assertTrue(log.mayBeReopened());
        log.append(List.of(TestLogs.batch(2, 150)), TestLogs.EPOCH, 0);
        assertTrue(log.syncer().beginShared().isPresent());
        log.syncer().failShared(new IOException("Input/output error"));
        assertFalse(log.mayBeReopened());
    }
}
