package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.FileStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// L8. [CrashPointTest] also crashes between the calls.
class JournalTest extends JournalFixture {
    @ParameterizedTest
    @EnumSource
    void aWipeLeavesOnlyZerosAndNoCrashDuringItLosesARecord(LossMode mode) throws IOException {
        journal(3);
        assertEquals(Map.of(TestLogs.IDENTITY.id(), 1L), journal.firstOffsets());
        var crashed = new ArrayList<FaultyStorage>();
        disk.faults().onBoundary(_ -> crashed.add(disk.recoverAs(mode, crashed.size())));

        journal.wipe();

        disk.faults().onBoundary(_ -> {});
        assertArrayEquals(new byte[OPTIONS.sizeBytes()], disk.recoverAs(mode, 0).content(FILE));
        assertEquals(Map.of(), journal.firstOffsets());
        for (var left : crashed) {
            JournalReplay.run(left, FOLDER, true);
            assertEquals(CrashRun.read(log), CrashRun.read(CrashRun.open(left, CONFIG)));
        }
        journal(2);
        assertSurvive(List.of(log));
    }

    @Test
    void aWipeWaitsForAQueuedCheckpoint() throws IOException {
        var logs = fill(2);

        journal.wipe();
        assertFalse(journal.hasRoom(), "that checkpoint would free a half which was filled after it");

        checkpoints.remove().run();
        journal.wipe();
        assertTrue(journaled(logs, 100));
        assertSurvive(logs);
    }

    @Test
    void aSegmentThatGoesToTheTrashDoesNotDependOnTheJournal() throws IOException {
        journal(3);
        var first = log.directory().resolve("00000000000000000000.log");
        log.roll();

        log.syncer().syncJournaledBefore(log.logEndOffset().value());

        assertArrayEquals(
                disk.content(first), disk.recoverAs(LossMode.ALL_LOST, 0).content(first));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSyncedOffsetOfAReplaySurvivesASecondPowerFailure(boolean fileIsLost) throws IOException {
        journal(3);
        if (fileIsLost) {
            disk.delete(log.directory().resolve(LogFileNames.SYNCED_OFFSET));
            disk.syncDirectory(log.directory());
        }

        long synced = SyncedOffsetFile.read(replayed(), log.directory()).orElse(0L);

        assertTrue(synced >= log.logEndOffset().value() - 1, "synced up to " + synced);
    }

    @Test
    void aReplaySyncsTheOffsetThatAKilledReplayHasWritten() throws IOException {
        journal(3);
        var end = log.logEndOffset().value();
        var left = disk.recoverAs(LossMode.ALL_LOST, 0);
        try (var file = new SyncedOffsetFile(left, log.directory())) {
            file.write(end);
        }

        JournalReplay.run(left, FOLDER, false);

        var durable = left.recoverAs(LossMode.ALL_LOST, 0);
        assertEquals(end, SyncedOffsetFile.read(durable, log.directory()).orElse(0L));
    }

    /// The small budget holds one log's copy, so the other log's file is opened once and read three times.
    @ParameterizedTest
    @ValueSource(ints = {400, 1 << 20})
    void copiesInMemorySaveTheReadsAndSurviveAPowerFailure(int budgetBytes) throws IOException {
        var logs = List.of(log, joined("other-0"));
        var memory = new FreshMemory(budgetBytes);
        logs.forEach(one -> one.keepFreshWrites(memory));
        var reads = disk.faults().calls(Operation.READ);

        for (var i = 0; i < 3; i++) {
            assertTrue(journaled(logs, 100));
        }

        assertEquals(budgetBytes == 400 ? 4 : 0, disk.faults().calls(Operation.READ) - reads);
        assertSurvive(logs);
    }

    @Test
    void oneSyncServesAllLogs() throws IOException {
        var logs = List.of(log, joined("other-0"), joined("x".repeat(249) + "-0"));
        var syncs = disk.faults().calls(Operation.SYNC);

        assertTrue(journaled(logs, 9000));

        assertEquals(syncs + 1, disk.faults().calls(Operation.SYNC));
        assertSurvive(logs);
    }

    @Test
    void largeAppendsAndNewSegmentsAreDeclined() throws IOException {
        assertFalse(journaled(List.of(log), Journal.APPEND_BYTES_MAX));
        assertFalse(Journal.suits(log));
        log.sync();
        journal(1);
        log.roll();
        assertFalse(journaled(List.of(log), 10));
        log.sync();
        journal(1);
        assertSurvive(List.of(log));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, Journal.SHARING_LOGS_MIN})
    void aFullJournalWaitsForItsCheckpoint(int count) throws IOException {
        var logs = fill(count);
        assertSurvive(logs);
        assertFalse(journaled(List.of(log), 100));

        for (var half = 0; half < 3; half++) {
            checkpoints.remove().run();
            fill(1);
            assertSurvive(logs);
        }
        assertEquals(count == 2 ? 0 : 1, disk.faults().calls(Operation.SYNC_FILE_SYSTEM));
    }

    @Test
    void aLogGoesOnInTheJournalDuringItsCheckpoint() throws IOException {
        while (checkpoints.isEmpty()) {
            journal(1);
        }
        var isDuring = new AtomicBoolean(true);
        disk.faults().onBoundary(_ -> {
            if (isDuring.getAndSet(false)) {
                assertFalse(Thread.holdsLock(log.syncer()), "the journal's thread would wait for this sync");
                assertDoesNotThrow(() -> journal(1));
            }
        });
        checkpoints.remove().run();
        assertFalse(isDuring.get());
        assertEquals(List.of(), failed);
        fill(1);
        assertSurvive(List.of(log));
    }

    /// Only real files take the writes past the page cache, and a wipe writes through it.
    @Test
    void aRealJournalRestoresItsLargestAppendsAfterAWipe(@TempDir Path folder) throws IOException {
        var files = new FileStorage();
        var live = Files.createDirectory(folder.resolve("live"));
        var left = folder.resolve("left");
        var segment = Path.of("orders-3", "00000000000000000000.log");
        var valueBytes = Journal.APPEND_BYTES_MAX - 1000;
        try (var real = Journal.create(files, live, new Journal.Options(2 << 20, false, 7), Runnable::run);
                var written = PartitionLog.open(files, live.resolve("orders-3"), TestLogs.IDENTITY, CONFIG)) {
            journal = real;
            written.beginEpoch(TestLogs.EPOCH);
            assertFalse(journaled(List.of(written), 10));
            written.sync();
            assertTrue(journaled(List.of(written), valueBytes));
            real.wipe();
            assertArrayEquals(new byte[2 << 20], Files.readAllBytes(live.resolve(Journal.FILE)));
            var syncedBytes = written.sizeBytes();
            assertTrue(journaled(List.of(written), valueBytes));
            try (var all = Files.walk(live)) {
                for (var file : all.toList()) {
                    Files.copy(file, left.resolve(live.relativize(file)));
                }
            }
            try (var out = files.openForWrite(left.resolve(segment))) {
                out.truncate(syncedBytes);
            }

            JournalReplay.run(files, left, false);

            assertEquals(-1, Files.mismatch(live.resolve(segment), left.resolve(segment)));
        }
    }

    @Test
    void aRollDuringASyncIsCompletedByASyncOfTheFiles() throws IOException {
        assertFalse(journaled(List.of(log), Journal.APPEND_BYTES_MAX));
        var rolled = new AtomicBoolean();
        disk.faults().onBoundary(_ -> {
            if (!rolled.getAndSet(true)) {
                assertDoesNotThrow(log::roll);
            }
        });
        log.sync();
        assertEquals(List.of(), journal.sync(List.of(new Waiter(log, failed))));

        assertFalse(journaled(List.of(log), 10), "the closed segment's indexes are not durable yet");
        log.sync();
        journal(1);
    }

    @Test
    void aTruncationDuringTheWriteVoidsIt() throws IOException {
        journal(3);
        var covered = log.syncer().beginJournaled(journal, new Waiter(log, failed));
        log.cuts().truncateTo(new Offset(2));

        assertFalse(log.syncer().endJournaled(covered.orElseThrow()));
        assertEquals(2, endAfterCrash());
    }

    @Test
    void entriesOfADeletedLogDoNotReachItsSuccessor() throws IOException {
        journal(3);
        log.delete();
        assertFalse(replayed().exists(log.directory()));

        log = joined("orders-3");
        assertTrue(journaled(List.of(log), 7));
        assertSurvive(List.of(log));
    }

    @Test
    void deletedSegmentsDoNotComeBack() throws IOException {
        journal(3);
        log.roll();
        log.deleteRecordsBefore(new Offset(4));
        log.sync();
        journal(1);

        assertFalse(replayed().exists(LogFileNames.segmentFile(log.directory(), 0, LogFileNames.LOG)));
        assertEquals(5, endAfterCrash());
    }
}
