package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A wrong bit in a file beside the segments and their indexes changes nothing of the log.
class SmallFileFlipTest {
    private static final LogConfig CONFIG =
            LogConfig.builder().compacted(true).segmentIndexBytes(120).build();

    /// Writes a log that has every kind of file, and leaves it open.
    private static PartitionLog written(FaultyStorage disk) throws Exception {
        var run = new CrashRun(disk, CONFIG, 1);
        run.start();
        for (var i = 0; i < 4; i++) {
            CrashRun.followTransaction(TransactionMarker.Outcome.ABORT).run(run);
            CrashRun.roll().run(run);
        }
        var log = run.log();
        var epoch = new LeaderEpoch(12);
        log.beginEpoch(epoch);
        log.append(List.of(TestLogs.batch(3, 10)), epoch, TestLogs.NOW);
        log.deleteRecordsBefore(new Offset(4));
        log.compaction().deletes().noteUpTo(new Offset(5));
        OffsetFile.FIRST_DIRTY.write(disk, CrashRun.DIRECTORY, 6);
        log.sync();
        return log;
    }

    private static List<Object> stateOf(FaultyStorage disk) throws Exception {
        try (var log = CrashRun.open(disk, CONFIG)) {
            return List.of(
                    log.logStartOffset(),
                    log.logEndOffset(),
                    TestLogs.readAll(log),
                    log.latestEpoch(),
                    log.endOffsetForEpoch(new LeaderEpoch(11)),
                    log.producers(),
                    log.compaction().deletes().end(),
                    OffsetFile.FIRST_DIRTY.read(disk, CrashRun.DIRECTORY),
                    log.recovery().foreignFiles());
        }
    }

    @Test
    void someBits() throws Exception {
        flip(61);
    }

    @Test
    @Tag("long")
    void everyBit() throws Exception {
        flip(1);
    }

    private static void flip(int bitsApart) throws Exception {
        var disk = CrashRun.newDisk(1);
        var states = new ArrayList<FaultyStorage>();
        try (var _ = written(disk)) {
            states.add(disk.recoverAs(LossMode.ALL_KEPT, 0));
        }
        states.add(disk);
        assertTrue(disk.list(CrashRun.DIRECTORY).containsAll(LogFileNames.TEXT_FILES));
        var harmful = new TreeSet<String>();
        for (var state : states) {
            var expected = stateOf(state.recoverAs(LossMode.ALL_KEPT, 0));
            for (var name : state.list(CrashRun.DIRECTORY)) {
                var file = CrashRun.DIRECTORY.resolve(name);
                var isSmall = !name.endsWith(LogFileNames.LOG) && !name.endsWith("index");
                for (var bit = 0; isSmall && bit < Byte.SIZE * state.sizeBytes(file); bit += bitsApart) {
                    var damaged = state.recoverAs(LossMode.ALL_KEPT, 0);
                    damaged.flipBit(file, bit);
                    try {
                        if (!expected.equals(stateOf(damaged))) {
                            harmful.add(name);
                        }
                    } catch (LogOpenException e) {
                        harmful.add(name + " is refused");
                    }
                }
            }
        }
        assertEquals(List.of(), List.copyOf(harmful));
    }

    @Test
    void anOpeningRestoresTheFileOrItsCopy() throws Exception {
        var disk = CrashRun.newDisk(1);
        written(disk).close();
        var start = CrashRun.DIRECTORY.resolve(LogFileNames.LOG_START);
        for (var file : List.of(start, SmallFiles.temporary(start))) {
            var sound = disk.content(file);
            disk.flipBit(file, 2 * Byte.SIZE);
            CrashRun.open(disk, CONFIG).close();
            var left = disk.recoverAs(file.equals(start) ? LossMode.ALL_LOST : LossMode.ALL_KEPT, 0);
            assertArrayEquals(sound, left.content(file));
        }
    }

    @Test
    void aCrashLetsNoOutdatedCopyWin() throws IOException {
        var disk = CrashRun.newDisk(1);
        var file = CrashRun.DIRECTORY.resolveSibling("checkpoint");
        disk.createDirectories(SmallFiles.directoryOf(file));
        disk.syncDirectory(Path.of("/"));
        SmallFiles.replace(disk, file, "0\n");
        for (var value = 1; value < 5; value++) {
            var allowed = List.of(value - 1 + "", value + "");
            if (value % 2 == 0) {
                try (var copy = disk.openForWrite(SmallFiles.temporary(file))) {
                    copy.syncData(); // As the kernel does after a while.
                }
            }
            var syncs = disk.faults().calls(Operation.SYNC);
            disk.faults().onBoundary(_ -> assertAfterCrash(disk, file, allowed));
            SmallFiles.replace(disk, file, value + "\n");
            disk.faults().onBoundary(_ -> {});
            assertAfterCrash(disk, file, List.of(allowed.getLast()));
            assertEquals(syncs + 1, disk.faults().calls(Operation.SYNC), "the copy costs no sync");
        }
    }

    private static void assertAfterCrash(FaultyStorage disk, Path file, List<String> allowed) {
        for (var mode : LossMode.values()) {
            for (var seed = 0; seed < 8; seed++) {
                var left = disk.recoverAs(mode, seed);
                var lines = assertDoesNotThrow(() -> SmallFiles.readLines(left, file));
                assertTrue(allowed.contains(String.join("", lines.orElseThrow())), mode + " left " + lines);
            }
        }
    }

    /// An older program replaces a file as this one replaces a binary file.
    @Test
    void aReplacementByAnOlderProgramAndAnEditCount() throws IOException {
        var disk = CrashRun.newDisk(1);
        disk.createDirectories(CrashRun.DIRECTORY);
        var file = CrashRun.DIRECTORY.resolve(LogFileNames.LOG_START);
        SmallFiles.replace(disk, file, "4\n");
        SmallFiles.replace(disk, file, ByteBuffer.wrap(new byte[] {'5', '\n'}));
        assertEquals(Optional.of(List.of("5")), SmallFiles.readLines(disk, file));
        SmallFiles.mend(disk, file);
        SmallFiles.writeUnsynced(disk, file, "55\n");
        assertEquals(Optional.of(List.of("55")), SmallFiles.readLines(disk, file));
    }
}
