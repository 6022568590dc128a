package io.weirlog.log;

import static io.weirlog.log.DeletedDamageTest.damageMarker;
import static io.weirlog.log.DeletedDamageTest.withTransaction;
import static io.weirlog.log.LogRepairTest.CONFIG;
import static io.weirlog.record.TransactionMarker.Outcome.ABORT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damage in both a segment and its transaction index, so that neither can be built from the other (X2, P3).
class DamagedAbortsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWrongBitInAnyByteOfTheIndexStopsNoRepair(boolean hasCrashed) throws IOException {
        var index = LogFileNames.segmentFile(CrashRun.DIRECTORY, 1, LogFileNames.TRANSACTION_INDEX);
        var sound = FaultyStorage.ofOneThread(1);
        try (var source = withTransaction(sound, ABORT)) {
            for (var position = 0L; position < TransactionIndex.ENTRY_BYTES; position++) {
                var disk = FaultyStorage.ofOneThread(2);
                try (var log = withTransaction(disk, ABORT)) {
                    log.roll();
                }
                if (hasCrashed) {
                    CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
                }
                damageMarker(disk);
                disk.flipBit(index, position * Byte.SIZE);

                try (var closed = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, CONFIG, Offset.ZERO)
                        .orElseThrow()) {
                    LogRepairTest.repair(closed.repair(), source);
                }
                CrashRun.open(disk, CONFIG).close();

                assertArrayEquals(sound.content(index), disk.content(index), "byte " + position);
            }
        }
    }
}
