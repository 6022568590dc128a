package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.Operation;
import io.weirlog.record.RecordBatch;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// X2: a lost index stops no reader, even if the disk has no room for a new one.
class LostIndexOnFullDiskTest {
    private static final Path DIRECTORY = Path.of("/orders-3");

    @Test
    void aSegmentIsReadWithIndexesInMemory() throws Exception {
        var disk = new FaultyStorage(1);
        try (var log = PartitionLog.open(disk, DIRECTORY, TestLogs.IDENTITY, LogConfig.defaults())) {
            log.beginEpoch(TestLogs.EPOCH);
            log.append(List.of(TestLogs.batch(3, 10)), TestLogs.EPOCH, TestLogs.NOW);
            log.roll();
        }
        disk.delete(LogFileNames.segmentFile(DIRECTORY, 0, LogFileNames.TIME_INDEX));
        try (var log = PartitionLog.open(disk, DIRECTORY, TestLogs.IDENTITY, LogConfig.defaults())) {
            disk.faults().limitGrowth(0);
            assertEquals(3, TestLogs.readAll(log).size());
            disk.faults().calm();
        }
    }

    @Test
    void theRepairOfDamagedFilesWaitsForRoom() throws Exception {
        var disk = new FaultyStorage(1);
        try (var log = PartitionLog.open(disk, DIRECTORY, TestLogs.IDENTITY, LogConfig.defaults())) {
            log.beginEpoch(TestLogs.EPOCH);
            log.append(List.of(TestLogs.batch(3, 10)), TestLogs.EPOCH, TestLogs.NOW);
            log.roll();
        }
        var file = LogFileNames.segmentFile(DIRECTORY, 0, LogFileNames.TIME_INDEX);
        var whole = disk.content(file);
        disk.flipBit(file, 7 * Byte.SIZE); // In the time of the only entry.
        try (var log = PartitionLog.open(disk, DIRECTORY, TestLogs.IDENTITY, LogConfig.defaults())) {
            var first = log.times().findByTimestamp(TestLogs.NOW, log.logEndOffset());
            assertEquals(Offset.ZERO, first.orElseThrow().offset());

            disk.faults().limitGrowth(0);
            log.applyRetention(TestLogs.NOW, log.logEndOffset());
            assertFalse(log.isPoisoned());
            assertFalse(disk.exists(file));
            assertEquals(first, log.times().findByTimestamp(TestLogs.NOW, log.logEndOffset()));

            disk.faults().calm();
            log.applyRetention(TestLogs.NOW, log.logEndOffset());
            assertArrayEquals(whole, disk.content(file));
        }
    }

    private static void closeWithDamagedTimeIndex(FaultyStorage disk) throws Exception {
        try (var log = PartitionLog.open(disk, DIRECTORY, TestLogs.IDENTITY, LogConfig.defaults())) {
            log.beginEpoch(TestLogs.EPOCH);
            TestLogs.append(log, 100, 5000);
            log.roll();
        }
        disk.flipBit(LogFileNames.segmentFile(DIRECTORY, 0, LogFileNames.TIME_INDEX), 7 * Byte.SIZE);
    }

    /// The owner tries with each retention pass, and other partitions wait for it.
    @Test
    void aRepairWithoutRoomDoesNotReadTheSegment() throws Exception {
        var disk = new FaultyStorage(1);
        closeWithDamagedTimeIndex(disk);
        try (var log = PartitionLog.open(disk, DIRECTORY, TestLogs.IDENTITY, LogConfig.defaults())) {
            assertTrue(log.times()
                    .findByTimestamp(TestLogs.NOW, log.logEndOffset())
                    .isPresent());
            disk.faults().limitGrowth(0);
            var before = disk.faults().calls(Operation.READ);
            log.applyRetention(TestLogs.NOW, log.logEndOffset());
            var reads = disk.faults().calls(Operation.READ) - before;
            assertTrue(reads < 10, reads + " reads");
            disk.faults().calm();
        }
    }

    /// Otherwise the segment would keep an empty offset index, and each read would walk it from its front.
    @Test
    void aRepairWaitsForRoomForBothIndexes() throws Exception {
        var disk = new FaultyStorage(1);
        var offsetIndex = LogFileNames.segmentFile(DIRECTORY, 0, LogFileNames.OFFSET_INDEX);
        closeWithDamagedTimeIndex(disk);
        var wholeBytes = disk.sizeBytes(offsetIndex);
        try (var log = PartitionLog.open(disk, DIRECTORY, TestLogs.IDENTITY, LogConfig.defaults())) {
            assertTrue(log.times()
                    .findByTimestamp(TestLogs.NOW, log.logEndOffset())
                    .isPresent());
            disk.faults().limitGrowth(4096);
            log.applyRetention(TestLogs.NOW, log.logEndOffset());
            disk.faults().calm();
            log.applyRetention(TestLogs.NOW, log.logEndOffset());
            assertEquals(wholeBytes, disk.sizeBytes(offsetIndex));
        }
    }

    @Test
    void anIndexTriesToGrowOncePerInterval() throws Exception {
        var disk = new FaultyStorage(1);
        disk.createDirectories(DIRECTORY);
        var batch = TestLogs.batch(1, 10);
        var config =
                LogConfig.builder().indexIntervalBytes(10 * batch.remaining()).build();
        var context = new LogContext(disk, DIRECTORY, TestLogs.IDENTITY, config, DelayedTasks.AT_ONCE);
        try (var indexes = SegmentIndexes.create(context, 0)) {
            disk.faults().limitGrowth(0);
            for (var i = 0; i < 120; i++) {
                if (i == 100) {
                    assertEquals(9, disk.faults().calls(Operation.EXTEND));
                    disk.faults().calm();
                }
                RecordBatch.stampBaseOffset(batch, 0, i);
                indexes.add(RecordBatch.of(batch), i * batch.remaining());
            }
            assertTrue(indexes.offsets().entries() > 0);
        }
    }
}
