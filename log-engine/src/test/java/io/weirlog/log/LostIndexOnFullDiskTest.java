package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.log.fault.FaultyStorage;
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
}
