package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.Operation;
import io.weirlog.record.BatchFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damage and read errors are no failed writes: the log keeps taking appends.
class DamagedUpkeepTest {
    private static final long RETENTION_MILLIS = 60_000;
    private static final LogConfig CONFIG = LogConfig.builder()
            .indexIntervalBytes(1)
            .retentionMillis(OptionalLong.of(RETENTION_MILLIS))
            .build();
    private static final int BATCH_BYTES = TestLogs.batch(1, 100).remaining();
    private static final Path SEGMENT = LogFileNames.segmentFile(CrashRun.DIRECTORY, 0, LogFileNames.LOG);

    private static void append(PartitionLog log, int batches) throws IOException {
        log.beginEpoch(TestLogs.EPOCH);
        TestLogs.append(log, batches, 100);
    }

    private static FaultyStorage closedLog(boolean rolled) throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        try (var log = CrashRun.open(disk, CONFIG)) {
            append(log, 3);
            if (rolled) {
                log.roll();
            }
        }
        return disk;
    }

    /// The length, and the latest time, which the damage puts 35 years into the past.
    @ParameterizedTest
    @ValueSource(ints = {BatchFormat.LENGTH_AT, BatchFormat.MAX_TIMESTAMP_AT + 2})
    void aDamagedSegmentIsAsOldAsItsFile(int damagedByte, @TempDir Path directory) throws IOException {
        try (var log = TestLogs.open(directory, CONFIG)) {
            append(log, 1);
            log.roll();
        }
        var file = LogFileNames.segmentFile(directory, 0, LogFileNames.LOG);
        var bytes = Files.readAllBytes(file);
        bytes[damagedByte] ^= 1;
        Files.write(file, bytes);
        Files.setLastModifiedTime(file, FileTime.fromMillis(TestLogs.NOW));
        try (var log = TestLogs.open(directory, CONFIG)) {
            append(log, 1);
            assertEquals(0, log.applyRetention(TestLogs.NOW + 1, new Offset(1)).segments());
            assertEquals(
                    1,
                    log.applyRetention(TestLogs.NOW + RETENTION_MILLIS + 1, new Offset(1))
                            .segments());
            append(log, 1);
        }
    }

    @Test
    void aLostSegmentIsAsOldAsTheNextOne(@TempDir Path directory) throws IOException {
        try (var log = TestLogs.open(directory, CONFIG)) {
            append(log, 1);
            log.roll();
            append(log, 1);
        }
        try (var log = TestLogs.open(directory, CONFIG)) {
            Files.delete(LogFileNames.segmentFile(directory, 0, LogFileNames.LOG));
            assertEquals(0, log.applyRetention(TestLogs.NOW + 1, new Offset(1)).segments());
            var late = TestLogs.NOW + RETENTION_MILLIS + 1_000;
            assertEquals(1, log.applyRetention(late, new Offset(1)).segments());
        }
    }

    @Test
    void noReadErrorOfRetentionPoisonsTheLogOrDeletesASegment() throws IOException {
        for (var nth = 1; ; nth++) {
            var disk = closedLog(true);
            try (var log = CrashRun.open(disk, CONFIG)) {
                append(log, 1);
                disk.faults().failNth(Operation.READ, nth);
                assertEquals(
                        0, log.applyRetention(TestLogs.NOW, log.logEndOffset()).segments(), "read " + nth);
                assertFalse(log.isPoisoned());
                disk.faults().calm();
            }
            if (!disk.faults().hasFailed(Operation.READ)) {
                assertFalse(nth == 1, "retention read nothing");
                return;
            }
        }
    }

    /// The first append after a start reads the first batch for the segment's age.
    @Test
    void appendsGoOnBehindADamagedFirstBatch() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        try (var log = CrashRun.open(disk, CONFIG)) {
            append(log, 1);
            log.append(List.of(TestLogs.batch(2, 100)), TestLogs.EPOCH, TestLogs.NOW);
        }
        disk.flipBit(SEGMENT, 8L * BatchFormat.LENGTH_AT);
        try (var log = CrashRun.open(disk, CONFIG)) {
            append(log, 1);
            assertEquals(new Offset(4), log.logEndOffset());
        }
    }

    /// A reader suspects the index when an entry does not fit its batch. No better index can be made.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedBatchDoesNotCostItsSegmentTheIndexes(boolean rolled) throws Exception {
        var disk = closedLog(rolled);
        try (var log = CrashRun.open(disk, CONFIG)) {
            append(log, 1);
            disk.flipBit(SEGMENT, 8L * (BATCH_BYTES + BatchFormat.LENGTH_AT));
            assertThrows(CorruptLogException.class, () -> log.read(new Offset(1), 1, log.logEndOffset()));
            append(log, 1);
            log.applyRetention(TestLogs.NOW, log.logEndOffset());
        }
        try (var log = CrashRun.open(disk, CONFIG)) {
            assertEquals(
                    3,
                    TestLogs.readAll(log, new Offset(2), 1, log.logEndOffset()).size());
        }
    }
}
