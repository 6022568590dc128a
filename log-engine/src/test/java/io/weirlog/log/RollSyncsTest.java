package io.weirlog.log;

import static io.weirlog.log.CrashRun.end;
import static io.weirlog.log.CrashRun.epoch;
import static io.weirlog.log.CrashRun.kill;
import static io.weirlog.log.CrashRun.produce;
import static io.weirlog.log.CrashRun.roll;
import static io.weirlog.log.CrashRun.sync;
import static io.weirlog.record.TransactionMarker.Outcome.ABORT;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.CrashRun.Step;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A roll leaves its syncs to the sync threads, and no crash in between costs a producer.
class RollSyncsTest {
    private static final Step DELETE_ALL =
            run -> run.log().deleteRecordsBefore(run.log().logEndOffset());

    private static CrashRun written() throws Exception {
        return CrashRun.after(LogConfig.defaults(), epoch(0), produce(9, 10), end(ABORT), produce(9, 10), sync());
    }

    @Test
    void theNextSyncCoversTheFilesOfARoll() throws Exception {
        for (var sync : List.of(sync(), CrashRun.syncShared())) {
            var run = written();
            var before = run.disk.faults().syncs();
            run.steps(roll(), produce(1, 10));
            assertEquals(before, run.disk.faults().syncs());

            run.steps(sync);
            var left = run.disk.recoverAs(LossMode.ALL_LOST, 0);
            for (var suffix : List.of(LogFileNames.SNAPSHOT, LogFileNames.EARLIER_BATCHES)) {
                assertTrue(left.sizeBytes(LogFileNames.segmentFile(CrashRun.DIRECTORY, 19, suffix)) > 0);
            }
            assertTrue(left.exists(CrashRun.DIRECTORY.resolve(LogFileNames.TRANSACTION_CHECKSUMS)));
        }
    }

    @Test
    void aSharedSyncAfterARollSyncsNoSingleFile() throws Exception {
        var run = written();
        run.steps(roll());
        var faults = run.disk.faults();
        var before = faults.syncs();
        run.steps(CrashRun.syncShared());
        assertEquals(2, faults.calls(Operation.SYNC_FILE_SYSTEM));
        assertEquals(before + 2, faults.syncs());

        run.steps(produce(1, 10), CrashRun.syncShared());
        assertEquals(before + 3, faults.syncs());
    }

    @Test
    void aSharedSyncLeavesChecksumsThatOvertookIt() throws Exception {
        var run = written();
        run.steps(roll());
        var staged = run.log().syncer().beginShared().orElseThrow().checksums().orElseThrow();
        run.steps(end(ABORT), roll(), sync());
        var file = CrashRun.DIRECTORY.resolve(LogFileNames.TRANSACTION_CHECKSUMS);
        var newer = run.disk.content(file);
        run.log().syncer().installShared(staged);
        assertArrayEquals(newer, run.disk.content(file));
    }

    @Test
    void aPowerCutAfterARollKeepsAllProducers() throws Exception {
        assertKeepsProducers(roll());
        assertKeepsProducers(roll(), DELETE_ALL);
        assertKeepsProducers(roll(), kill(), DELETE_ALL);
        assertKeepsProducers(DELETE_ALL, roll());
    }

    /// The kernel keeps the pages of a failed sync readable, but never writes them.
    @Test
    void aSnapshotWhoseSyncFailedIsWrittenAgainAfterARestart() throws Exception {
        for (var nth : List.of(1, 2)) {
            Step failedSync = run -> {
                run.disk.faults().failNth(Operation.SYNC, nth);
                assertThrows(LogPoisonedException.class, () -> DELETE_ALL.run(run));
            };
            assertKeepsProducers(roll(), failedSync, kill(), DELETE_ALL);
        }
    }

    private static void assertKeepsProducers(Step... steps) throws Exception {
        var run = written();
        var producers = run.log().producers();
        run.steps(steps);
        for (var mode : LossMode.values()) {
            for (var seed = 0; seed < 12; seed++) {
                var log = CrashRun.open(run.disk.recoverAs(mode, seed), run.config);
                assertEquals(producers, log.producers(), mode + ", seed " + seed);
            }
        }
    }
}
