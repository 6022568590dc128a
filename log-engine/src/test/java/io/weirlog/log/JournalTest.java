package io.weirlog.log;

import static io.weirlog.log.JournalBlocks.BLOCK_BYTES;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// L8. [CrashPointTest] also crashes between the calls.
class JournalTest {
    private static final Path FOLDER = Path.of("/data");
    private static final Path FILE = FOLDER.resolve(Journal.FILE);
    private static final Journal.Options OPTIONS = new Journal.Options(256 << 10, true, 7);
    private static final LogConfig CONFIG =
            LogConfig.builder().segmentIndexBytes(1200).build();

    private final ArrayDeque<Runnable> checkpoints = new ArrayDeque<>();
    private final List<PartitionLog> failed = new ArrayList<>();
    private FaultyStorage disk;
    private Journal journal;
    private PartitionLog log;

    private record Waiter(PartitionLog log, List<PartitionLog> failures) implements SharedSync.Waiter {
        @Override
        public void synced(Offset end) {
            assertEquals(log.logEndOffset(), end);
        }

        @Override
        public void failed(IOException failure) {
            failures.add(log);
        }
    }

    @BeforeEach
    void create() throws IOException {
        disk = CrashRun.newDisk(1);
        journal = Journal.create(disk, FOLDER, OPTIONS, checkpoints::add);
        log = joined("orders-3");
    }

    private PartitionLog joined(String name) throws IOException {
        var opened = PartitionLog.open(disk, FOLDER.resolve(name), TestLogs.IDENTITY, CONFIG);
        opened.beginEpoch(TestLogs.EPOCH);
        assertFalse(journaled(List.of(opened), 10), "its key file is not durable yet");
        opened.sync();
        return opened;
    }

    /// Appends a record to each log, and returns whether the journal took all.
    private boolean journaled(List<PartitionLog> logs, int valueBytes) throws IOException {
        for (var one : logs) {
            one.append(List.of(TestLogs.batch(1, valueBytes)), TestLogs.EPOCH, TestLogs.NOW);
        }
        return journal.sync(logs.stream().map(one -> new Waiter(one, failed)).toList())
                .isEmpty();
    }

    private void journal(int records) throws IOException {
        for (var i = 0; i < records; i++) {
            assertTrue(journaled(List.of(log), 100));
        }
    }

    private List<PartitionLog> fill(int count) throws IOException {
        var logs = new ArrayList<>(List.of(log));
        while (logs.size() < count) {
            logs.add(joined("other-" + logs.size()));
        }
        while (journal.hasRoom()) {
            assertTrue(journaled(logs, 100));
        }
        return logs;
    }

    private FaultyStorage replayed() throws IOException {
        var left = disk.recoverAs(LossMode.ALL_LOST, 0);
        JournalReplay.run(left, FOLDER, true);
        return left.recoverAs(LossMode.ALL_LOST, 0);
    }

    private void assertSurvive(List<PartitionLog> logs) throws IOException {
        var left = replayed();
        assertFalse(left.exists(FILE));
        for (var one : logs) {
            var found = PartitionLog.open(left, one.directory(), TestLogs.IDENTITY, CONFIG);
            assertEquals(CrashRun.read(one), CrashRun.read(found));
            assertEquals(List.of(), found.recovery().foreignFiles());
        }
    }

    private long endAfterCrash() throws IOException {
        return CrashRun.open(replayed(), CONFIG).logEndOffset().value();
    }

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
