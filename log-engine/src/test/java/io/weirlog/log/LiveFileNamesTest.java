package io.weirlog.log;

import static io.weirlog.log.CrashRun.DIRECTORY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.record.TransactionMarker.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LiveFileNamesTest {
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentBytes(4000).segmentIndexBytes(120).build();

    /// Returns a log with every kind of live file under its legacy name.
    private static CrashRun written() throws Exception {
        var run = CrashRun.after(
                CONFIG,
                CrashRun.followTransaction(Outcome.ABORT),
                CrashRun.produce(6, 50),
                CrashRun.roll(),
                CrashRun.produce(6, 50));
        run.log().compaction().deletes().noteUpTo(new Offset(1));
        var snapshot = run.disk.content(LogFileNames.segmentFile(DIRECTORY, 9, LogFileNames.SNAPSHOT));
        SmallFiles.replace(
                run.disk,
                LogFileNames.segmentFile(DIRECTORY, 9, LogFileNames.SNAPSHOT_COPY),
                ByteBuffer.wrap(snapshot));
        run.steps(CrashRun.reopen());
        for (var name : run.disk.list(DIRECTORY)) {
            var file = name.replace(SmallFiles.TEMPORARY, "");
            if (!LiveFileNames.legacy(file).equals(file)) {
                run.disk.rename(
                        DIRECTORY.resolve(name), DIRECTORY.resolve(name.replace(file, LiveFileNames.legacy(file))));
            }
        }
        run.disk.syncDirectory(DIRECTORY);
        run.steps(CrashRun.reopen());
        return run;
    }

    private static void rename(CrashRun run) {
        try {
            run.log().applyRetention(TestLogs.NOW, Offset.ZERO);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> legacyNames(FaultyStorage disk) throws IOException {
        return disk.list(DIRECTORY).stream()
                .filter(name -> name.contains(".deleted") || name.contains(".cleaned"))
                .toList();
    }

    @Test
    void anOpenLogRenamesItsFilesAndACopyFollows() throws Exception {
        var run = written();
        var before = run.disk.list(DIRECTORY);
        assertTrue(before.containsAll(List.of(
                "00000000000000000009.snapshot.cleaned",
                "00000000000000000009.snapshot.deleted",
                "clean-shutdown.deleted",
                "cleaner-offset.deleted",
                "synced-offset.cleaned",
                "synced-offset.deleted")));
        var target = Path.of("/data/copy");
        var copy = new LogCopy(run.log(), run.disk, target);
        copy.advance(Long.MAX_VALUE);

        run.log().applyRetention(TestLogs.NOW, Offset.ZERO);

        assertEquals(List.of(), legacyNames(run.disk));
        assertEquals(
                List.of(
                        "00000000000000000009.earlier-batches",
                        "00000000000000000009.snapshot-copy",
                        "00000000000000000015.earlier-batches",
                        "dropped-deletes",
                        "dropped-deletes.tmp",
                        "recovery-points",
                        "segment-count",
                        "transaction-checksums",
                        "transaction-checksums.tmp"),
                run.disk.list(DIRECTORY).stream()
                        .filter(name -> !before.contains(name))
                        .toList());
        run.log().close();
        copy.finish();
        assertEquals(run.disk.list(DIRECTORY), run.disk.list(target));
        assertEquals(2, CleanShutdownMarker.read(run.disk, target).orElseThrow().segments());
    }

    @Test
    void aNewFileGetsItsPlainNameBesideLegacyOnes() throws Exception {
        var run = written();
        run.steps(CrashRun.produce(1, 50), CrashRun.roll());
        assertTrue(run.disk.exists(DIRECTORY.resolve("00000000000000000016.earlier-batches")));
    }

    @Test
    void theLegacyNameCountsIfBothExist() throws Exception {
        var run = written();
        var shadowed = DIRECTORY.resolve("dropped-deletes");
        SmallFiles.replace(run.disk, shadowed, OffsetFile.content(2));
        run.steps(CrashRun.reopen());
        assertEquals(new Offset(1), run.log().compaction().deletes().end());
        assertFalse(run.disk.exists(shadowed) || run.disk.exists(SmallFiles.temporary(shadowed)));
    }

    @Test
    void aCopyThatACrashPartedFromItsFileStillMendsIt() throws Exception {
        var run = written();
        var file = DIRECTORY.resolve("cleaner-offset.deleted");
        run.disk.rename(SmallFiles.temporary(file), DIRECTORY.resolve("dropped-deletes.tmp"));
        SmallFiles.writeUnsynced(run.disk, file, "4\n1\n");
        run.steps(CrashRun.reopen());
        assertEquals(new Offset(1), run.log().compaction().deletes().end());
    }

    @Test
    void aFailedRenameBringsNoOldContentBack() throws Exception {
        for (var nth = legacyNames(written().disk).size(); nth > 0; nth--) {
            var run = written();
            run.disk.faults().failNth(Operation.RENAME, nth);
            rename(run);
            assertFalse(legacyNames(run.disk).isEmpty());
            run.log().compaction().deletes().noteUpTo(new Offset(2));
            run.log().applyRetention(TestLogs.NOW, Offset.ZERO);
            run.steps(CrashRun.reopen());
            assertEquals(List.of(), legacyNames(run.disk));
            assertEquals(new Offset(2), run.log().compaction().deletes().end());
        }
    }

    @Test
    void aSyncStoresTheChecksumsThatItStagedBeforeTheRename() throws Exception {
        var run = written();
        run.steps(CrashRun.followTransaction(Outcome.ABORT), CrashRun.roll());
        run.onBoundary(next -> {
            if (next == Operation.SYNC_FILE_SYSTEM) {
                rename(run);
            }
        });
        run.steps(CrashRun.syncShared());
        var left = run.disk.recoverAs(LossMode.ALL_LOST, 0);
        var lines = SmallFiles.readLines(left, DIRECTORY.resolve("transaction-checksums"));
        assertTrue(lines.orElseThrow().getLast().startsWith("9 "), lines::toString);
    }

    @Test
    void aCrashAtAnyStepLosesNothing() throws Exception {
        var run = written();
        var seeds = new Random(1);
        run.onBoundary(_ -> {
            for (var mode : LossMode.values()) {
                var left = run.crash(mode, seeds.nextLong());
                left.start();
                assertEquals(List.of(), left.log().recovery().foreignFiles());
                assertFalse(left.log()
                        .compaction()
                        .deletes()
                        .end()
                        .isBefore(run.log().compaction().deletes().end()));
                assertEquals(run.log().producersAt(new Offset(9)), left.log().producersAt(new Offset(9)));
                left.log().sync();
                rename(left);
                assertEquals(List.of(), legacyNames(left.disk));
            }
        });
        rename(run);
        run.log().compaction().deletes().noteUpTo(new Offset(2));
        run.steps(
                CrashRun.followTransaction(Outcome.ABORT),
                CrashRun.roll(),
                CrashRun.produce(6, 50),
                CrashRun.syncShared());
        assertEquals(List.of(), legacyNames(run.disk));
        var left = run.crash(LossMode.ALL_KEPT, 0);
        left.start();
        assertTrue(left.log().recovery().skipped().isPresent());
    }
}
