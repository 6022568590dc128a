package io.weirlog.log;

import static io.weirlog.log.JournalBlocks.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.FileStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// L8 on a disk that fails, is full, or loses blocks.
class JournalFaultsTest extends JournalFixture {
    /// The kernel reports a failure to only one of two concurrent syncs (L6).
    @Test
    void aCheckpointThatFailsLosesNoAppendAndLetsNoOtherSyncSucceed() throws IOException {
        while (checkpoints.isEmpty()) {
            journal(1);
        }
        var acknowledged = log.logEndOffset().value() + 1;
        var sync = new FutureTask<>(log::sync);
        var isDuring = new AtomicBoolean(true);
        disk.faults().onBoundary(_ -> {
            if (isDuring.getAndSet(false)) {
                assertDoesNotThrow(() -> journal(1));
                assertDoesNotThrow(() -> log.append(List.of(TestLogs.batch(1, 9)), TestLogs.EPOCH, TestLogs.NOW));
                var other = Thread.ofPlatform().daemon().start(sync);
                while (other.getState() == Thread.State.RUNNABLE) {
                    Thread.onSpinWait();
                }
                disk.faults().failNth(Operation.SYNC, 1);
            }
        });

        checkpoints.remove().run();

        var failure = assertThrows(ExecutionException.class, () -> sync.get(20, TimeUnit.SECONDS));
        assertInstanceOf(LogPoisonedException.class, failure.getCause());
        assertEquals(acknowledged, log.syncedOffset().value());
        assertEquals(acknowledged, endAfterCrash());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Journal.SHARING_LOGS_MIN})
    void aFailedCheckpointKeepsTheJournal(int count) throws IOException {
        var logs = fill(count);
        disk.faults().failNth(count == 1 ? Operation.SYNC : Operation.SYNC_FILE_SYSTEM, 1);

        checkpoints.remove().run();

        assertEquals(logs, failed);
        assertTrue(log.hasSyncFailed());
        assertFalse(journal.hasRoom());
        assertSurvive(logs);
    }

    @Test
    void aLogWhoseSyncFailedIsRestoredOnlyByAReplay() throws IOException {
        fill(1);
        var end = log.syncedOffset();
        assertFalse(journaled(List.of(log), 10));
        disk.faults().failNth(Operation.SYNC, 1);
        assertThrows(LogPoisonedException.class, log::sync);
        log.close();

        checkpoints.remove().run();
        assertFalse(journal.hasRoom());
        var hints = new LogHints(Optional.empty(), end, LogHints.Prefix.WRITTEN, false);
        assertThrows(
                IOException.class,
                () -> PartitionLog.open(disk, log.directory(), TestLogs.IDENTITY, CONFIG, DelayedTasks.AT_ONCE, hints));
        assertThrows(
                IOException.class,
                () -> DamagedLog.open(disk, log.directory(), TestLogs.IDENTITY, CONFIG, Offset.ZERO));
        journal.close();

        JournalReplay.run(disk, FOLDER, true); // The page cache still shows the bytes that were never written.
        assertEquals(end.value(), endAfterCrash());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aSyncThatFailsInACloseLosesNothing(int nth) throws IOException {
        journal(3);
        disk.faults().failNth(Operation.SYNC, nth);

        assertThrows(IOException.class, log::close);
        journal.close();
        disk.syncDirectory(log.directory());
        disk.syncDirectory(FOLDER);

        assertEquals(4, endAfterCrash());
    }

    @Test
    void aLogThatIsReopenedAfterAFailedWriteHasNoValidEntries() throws IOException {
        assertFalse(journaled(List.of(log), Journal.APPEND_BYTES_MAX));
        log.sync();
        journal(3);
        disk.faults().limitGrowth(0);
        assertThrows(LogPoisonedException.class, () -> journal(1));
        log.close();
        disk.faults().calm();
        log = CrashRun.open(disk, CONFIG);
        var crashes = new ArrayList<FaultyStorage>();
        disk.faults().onBoundary(_ -> crashes.add(disk.recoverAs(LossMode.ALL_LOST, 0)));

        log.cuts().truncateTo(new Offset(1));

        for (var left : crashes) {
            JournalReplay.run(left, FOLDER, true);
            var end = CrashRun.open(left, CONFIG).logEndOffset().value();
            assertTrue(end == 1 || end == 5, "the log ends at " + end);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"READ", "WRITE", "SYNC"})
    void aFailedReplayCanBeRepeated(Operation failing) throws IOException {
        journal(3);
        disk = disk.recoverAs(LossMode.ALL_LOST, 0);
        disk.faults().failNth(failing, 1);
        assertThrows(IOException.class, () -> JournalReplay.run(disk, FOLDER, true));

        JournalReplay.run(disk, FOLDER, true);

        assertEquals(4, endAfterCrash());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aLostOrShortenedJournalIsRefusedUntilTheOperatorAcceptsTheLoss(int blocksLeft) throws IOException {
        journal(3);
        disk = disk.recoverAs(LossMode.ALL_LOST, 0);
        try (var out = disk.openForWrite(FILE)) {
            out.truncate((long) blocksLeft * BLOCK_BYTES);
            out.syncData();
        }
        if (blocksLeft == 0) {
            disk.delete(FILE);
        }

        for (var start = 0; start < 2; start++) {
            var refusal = assertThrows(IOException.class, () -> JournalReplay.run(disk, FOLDER, true));
            assertTrue(refusal.toString().contains("accept-loss journal"), refusal.toString());
            assertTrue(refusal.toString().contains("not one from an earlier backup"), refusal.toString());
        }

        disk.delete(FOLDER.resolve("needs-journal.262144"));
        disk.syncDirectory(FOLDER);
        assertEquals(1 + blocksLeft, endAfterCrash());
    }

    @ParameterizedTest
    @EnumSource(LossMode.class)
    void noCrashLooksLikeALostJournal(LossMode loss) throws IOException {
        var empty = CrashRun.newDisk(2);
        var small = new Journal.Options(4 * BLOCK_BYTES, false, 7);
        var crashes = new ArrayList<FaultyStorage>();
        empty.faults().onBoundary(_ -> crashes.add(empty.recoverAs(loss, crashes.size())));

        Journal.create(empty, FOLDER, small, checkpoints::add).close();
        Journal.create(empty, FOLDER, small, checkpoints::add);
        JournalReplay.run(empty, FOLDER, false);

        for (var left : crashes) {
            JournalReplay.run(left, FOLDER, false);
            assertEquals(empty.list(FOLDER), left.list(FOLDER));
        }
    }

    @Test
    void aJournalWhoseLookupFailsIsNotTakenForAbsent(@TempDir Path folder) throws IOException {
        Files.createSymbolicLink(folder.resolve(Journal.FILE), Path.of(Journal.FILE)); // A loop makes `stat` fail.

        assertThrows(IOException.class, () -> JournalReplay.run(new FileStorage(), folder, false));
    }

    @Test
    void aLogOnAFullDiskLeavesTheJournalWithItsRecords() throws IOException {
        journal(3);
        disk.faults().limitGrowth(20);
        assertThrows(LogPoisonedException.class, () -> journal(1));

        log.close();
        journal.close();
        disk.syncDirectory(FOLDER);

        assertFalse(disk.exists(FILE));
        assertEquals(4, endAfterCrash());
    }

    @Test
    void aFullDiskGetsNoJournal() throws IOException {
        var full = CrashRun.newDisk(2);
        full.faults().limitGrowth(10_000);
        assertThrows(IOException.class, () -> Journal.create(full, FOLDER, OPTIONS, checkpoints::add));
        assertFalse(full.exists(FILE));
        assertEquals(0, full.faults().openFiles());
    }

    @Test
    void aFailedJournalAcknowledgesNothing() throws IOException {
        journal(2);
        disk.faults().failNth(Operation.SYNC, 1);

        assertFalse(journaled(List.of(log), 10));

        assertEquals(new Offset(3), log.syncedOffset());
        assertFalse(journal.hasRoom());
        assertEquals(3, endAfterCrash());
        log.sync();
        assertSurvive(List.of(log));
    }

    @Test
    void aWrongBitIsCorrectedAndALostBlockIsDamage() throws IOException {
        journal(3);
        disk.flipBit(FILE, (BLOCK_BYTES + 100L) * Byte.SIZE);
        assertSurvive(List.of(log));

        try (var out = disk.openForWrite(FILE)) {
            out.write(BLOCK_BYTES, ByteBuffer.allocate(512));
            out.syncData();
        }
        var left = disk.recoverAs(LossMode.ALL_LOST, 0);
        JournalReplay.run(left, FOLDER, true);
        var refusal = assertThrows(LogOpenException.class, () -> CrashRun.open(left, CONFIG));
        assertInstanceOf(LogOpenFailure.CorruptMiddle.class, refusal.failure());
    }
}
