package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.CrashException;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Deleting all records closes a large active segment, and frees it.
class ActiveSegmentDeletionTest {
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentIndexBytes(2000).build();
    private static final long PRODUCER = 7;
    private static final Offset END = new Offset(3);

    /// A transaction is open since offset 0.
    private static PartitionLog written(FaultyStorage disk) throws IOException {
        var log = CrashRun.open(disk, CONFIG);
        log.beginEpoch(TestLogs.EPOCH);
        log.append(List.of(TestLogs.transactional(PRODUCER, 0, null)), TestLogs.EPOCH, TestLogs.NOW);
        log.append(List.of(TestLogs.batch(2, 33_000)), TestLogs.EPOCH, TestLogs.NOW);
        log.sync();
        return log;
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource
    void aCrashAtAnyStepKeepsTheProducersOfASyncedLog(LossMode loss) throws IOException {
        var crashed = true;
        for (var step = 0; crashed; step++) {
            var disk = CrashRun.newDisk(step);
            var log = written(disk);
            disk.faults().crashAt(disk.faults().boundaries() + step);
            try {
                log.deleteRecordsBefore(END);
                crashed = false;
                assertEquals(0, log.sizeBytes());
            } catch (CrashException | LogPoisonedException e) {
                assertTrue(disk.faults().hasCrashed());
            }

            try (var reopened = CrashRun.open(disk.recoverAs(loss, step), CONFIG)) {
                var where = "step " + step;
                if (!crashed || reopened.logStartOffset().isAfter(Offset.ZERO)) {
                    assertEquals(END, reopened.logStartOffset(), where);
                    assertEquals(END, reopened.logEndOffset(), where);
                }
                assertInstanceOf(
                        SequenceCheckResult.Duplicate.class,
                        reopened.admission().look(TestLogs.transactional(PRODUCER, 0, null)),
                        where);
                assertTrue(reopened.admission().hasOpenTransaction(PRODUCER), where);
                reopened.beginEpoch(TestLogs.EPOCH);
                var marker = new TransactionMarker(PRODUCER, (short) 1, TransactionMarker.Outcome.ABORT, 1);
                assertEquals(Optional.empty(), Markers.append(reopened, marker, TestLogs.EPOCH, TestLogs.NOW));
                assertEquals(reopened.logEndOffset(), reopened.lastStableOffset(reopened.logEndOffset()), where);
            }
        }
    }

    @Test
    void damageThatKeepsTheSegmentFromClosingDoesNotFailTheDeletion() throws IOException {
        var disk = FaultyStorage.ofOneThread(1);
        written(disk).close();
        // The log stays open, because it cannot end cleanly before a repair.
        var log = CrashRun.open(disk, CONFIG);
        disk.flipBit(
                LogFileNames.segmentFile(CrashRun.DIRECTORY, 0, LogFileNames.LOG),
                (TestLogs.transactional(PRODUCER, 0, null).remaining() + (long) BatchFormat.MAGIC_AT) * Byte.SIZE);

        log.deleteRecordsBefore(END);

        assertEquals(END, log.logStartOffset());
    }
}
