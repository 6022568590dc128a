package io.weirlog.log;

import static io.weirlog.log.LogRepairTest.EVERYTHING;
import static io.weirlog.log.LogRepairTest.FIRST;
import static io.weirlog.log.LogRepairTest.finish;
import static io.weirlog.log.LogRepairTest.repair;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Wrong base offsets in a compacted log, where they look like gaps (L3).
class MovedBatchTest {
    private static final LogConfig COMPACTED =
            LogConfig.builder().compacted(true).build();
    private static final int BATCHES = 8;
    private static final int OFFSET_AT = Long.BYTES - 1;

    private final FaultyStorage sound = FaultyStorage.ofOneThread(1);
    private final FaultyStorage disk = FaultyStorage.ofOneThread(2);

    /// Each batch has two records.
    private static PartitionLog written(FaultyStorage target) throws IOException {
        var log = CrashRun.open(target, COMPACTED);
        log.beginEpoch(TestLogs.EPOCH);
        for (var i = 0; i < BATCHES; i++) {
            var batch = TestLogs.batch(Compression.NONE, TestLogs.NOW, 2, 4, new Random(i));
            log.append(List.of(batch), TestLogs.EPOCH, TestLogs.NOW);
        }
        return log;
    }

    private void flip(int batch, int at, int bit) throws IOException {
        disk.flipBit(FIRST, (disk.sizeBytes(FIRST) / BATCHES * batch + at) * Byte.SIZE + bit);
    }

    private DamagedLog closed() throws IOException {
        return DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, COMPACTED, Offset.ZERO)
                .orElseThrow();
    }

    private void assertRepaired() throws IOException {
        try (var source = written(sound);
                var log = closed()) {
            repair(log.repair(), source);
        }
        assertArrayEquals(sound.content(FIRST), disk.content(FIRST));
    }

    @ParameterizedTest
    @ValueSource(ints = {BatchFormat.CRC_AT, OFFSET_AT})
    void aBatchThatHasMovedIntoADamagedOneOpensNoGap(int damagedAt) throws IOException {
        written(disk).close();
        // Two damaged batches have the offsets 2 to 5, and the next one moves from offset 6 to 4.
        flip(1, BatchFormat.CRC_AT, 0);
        flip(2, damagedAt, 2);
        flip(3, OFFSET_AT, 1);

        assertRepaired();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSuccessorThatHasMovedTooConfirmsNothing(boolean followsDamage) throws IOException {
        written(disk).close();
        if (followsDamage) {
            flip(1, BatchFormat.CRC_AT, 0);
        }
        // One batch moves from offset 4 to 12, and the next one far beyond the segment.
        flip(2, OFFSET_AT, 3);
        flip(3, 2, 0);

        assertRepaired();
    }

    @Test
    void recordsThatReachBeyondAHoleAreNotDropped() throws IOException {
        written(disk).close();
        flip(1, BatchFormat.CRC_AT, 0);
        var longer = TestLogs.batch(3, 0);
        longer.putLong(0, 2).putInt(BatchFormat.LEADER_EPOCH_AT, TestLogs.EPOCH.value());

        try (var log = closed()) {
            finish(log.repair().verify(EVERYTHING));
            try (var segment =
                    log.repair().begin(OffsetRange.of(2, 4), Offset.ZERO).orElseThrow()) {
                assertFalse(segment.accept(new RepairAnswer.Batches(longer, new Offset(4), Offset.ZERO)));
            }
        }
    }
}
