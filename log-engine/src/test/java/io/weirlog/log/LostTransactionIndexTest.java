package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.log.fault.Operation;
import io.weirlog.log.storage.SystemLimitException;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// P3: aborted records stay aborted if a transaction index is lost or damaged.
class LostTransactionIndexTest {
    private static final long SECOND_BASE = 5;
    /// Neighbouring seeds would begin with the same random choices.
    private static final long SPREAD = 0x9E37_79B9_7F4A_7C15L;

    @TempDir
    private Path directory;

    private static void write(PartitionLog log, long producer) throws IOException {
        log.append(List.of(TestLogs.transactional(producer, 0, new byte[1])), TestLogs.EPOCH, TestLogs.NOW);
    }

    private static void abort(PartitionLog log, long producer) throws IOException {
        var marker = new TransactionMarker(producer, (short) 1, TransactionMarker.Outcome.ABORT, 1);
        assertEquals(Optional.empty(), Markers.append(log, marker, TestLogs.EPOCH, TestLogs.NOW));
    }

    /// Each segment has two markers. The third transaction begins in the first segment and ends in the second.
    private void closeWithTwoSegments() throws IOException {
        try (var log = TestLogs.openLeader(directory, LogConfig.defaults())) {
            writeTwoSegments(log);
        }
    }

    private static void writeTwoSegments(PartitionLog log) throws IOException {
        write(log, 1);
        abort(log, 1);
        write(log, 2);
        abort(log, 2);
        write(log, 3);
        log.roll();
        abort(log, 3);
        write(log, 4);
        abort(log, 4);
    }

    private PartitionLog open(FaultyStorage disk) throws IOException {
        return PartitionLog.open(disk, directory, TestLogs.IDENTITY, LogConfig.defaults());
    }

    private Path index(long baseOffset) {
        return LogFileNames.segmentFile(directory, baseOffset, LogFileNames.TRANSACTION_INDEX);
    }

    private static List<Long> abortedProducers(PartitionLog log) throws IOException {
        return log.abortedTransactions(Offset.ZERO, log.logEndOffset()).stream()
                .map(AbortedTransaction::producerId)
                .toList();
    }

    private void assertRebuilt(long baseOffset, byte[] whole) throws IOException {
        try (var log = TestLogs.open(directory, LogConfig.defaults())) {
            assertEquals(List.of(1L, 2L, 3L, 4L), abortedProducers(log));
        }
        assertArrayEquals(whole, Files.readAllBytes(index(baseOffset)));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, SECOND_BASE})
    void aLostIndexIsRebuilt(long baseOffset) throws IOException {
        closeWithTwoSegments();
        var whole = Files.readAllBytes(index(baseOffset));
        Files.delete(index(baseOffset));
        assertRebuilt(baseOffset, whole);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, SECOND_BASE})
    void anIndexThatLostWholeEntriesIsRebuilt(long baseOffset) throws IOException {
        closeWithTwoSegments();
        var whole = Files.readAllBytes(index(baseOffset));
        for (var entries = 0; entries < 2; entries++) {
            Files.write(index(baseOffset), Arrays.copyOf(whole, entries * TransactionIndex.ENTRY_BYTES));
            assertRebuilt(baseOffset, whole);
        }
    }

    @Test
    void theIndexOfTheOnlySegmentIsRebuilt() throws IOException {
        try (var log = TestLogs.openLeader(directory, LogConfig.defaults())) {
            write(log, 1);
            abort(log, 1);
        }
        Files.delete(index(0));
        try (var log = TestLogs.open(directory, LogConfig.defaults())) {
            assertTrue(log.recovery().clean());
            assertEquals(List.of(1L), abortedProducers(log));
        }
    }

    /// Bytes after the marked end cause a scan, which covers only the last segment.
    @Test
    void anIndexBeforeTheScannedSegmentsIsRebuilt() throws IOException {
        closeWithTwoSegments();
        var whole = Files.readAllBytes(index(0));
        Files.delete(index(0));
        var last = LogFileNames.segmentFile(directory, SECOND_BASE, LogFileNames.LOG);
        Files.write(last, Arrays.copyOf(Files.readAllBytes(last), (int) Files.size(last) + 3));
        assertRebuilt(0, whole);
    }

    /// The disk after a crash of a log whose first segment the next start does not scan.
    private FaultyStorage crashWithTwoSegments() throws IOException {
        var disk = new FaultyStorage(1);
        disk.createDirectories(directory);
        try (var log = open(disk)) {
            log.beginEpoch(TestLogs.EPOCH);
            writeTwoSegments(log);
            log.sync();
            return disk.recoverAs(LossMode.ALL_KEPT, 1);
        }
    }

    private void assertRebuilt(FaultyStorage disk, byte[] whole) throws IOException {
        try (var log = open(disk)) {
            assertEquals(List.of(1L, 2L, 3L, 4L), abortedProducers(log));
        }
        assertArrayEquals(whole, disk.content(index(0)));
    }

    @Test
    void afterACrashAnOlderIndexThatIsLostOrShortenedIsRebuilt() throws IOException {
        var disk = crashWithTwoSegments();
        var whole = disk.content(index(0));
        for (var bytes = 0; bytes < whole.length; bytes += TransactionIndex.ENTRY_BYTES) {
            var shortened = disk.recoverAs(LossMode.ALL_KEPT, 1);
            try (var file = shortened.openForWrite(index(0))) {
                file.truncate(bytes);
            }
            assertRebuilt(shortened, whole);
        }
        disk.delete(index(0));
        assertRebuilt(disk, whole);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyWrongBitIsNoticed(boolean closed) throws IOException {
        var disk = crashWithTwoSegments();
        if (closed) {
            open(disk).close();
        }
        var whole = disk.content(index(0));
        for (var bit = 0; bit < whole.length * Byte.SIZE; bit++) {
            var flipped = disk.recoverAs(LossMode.ALL_KEPT, 1);
            flipped.flipBit(index(0), bit);
            assertRebuilt(flipped, whole);
        }
    }

    /// The log has written the index itself, has opened it after a clean stop, or has scanned its segment.
    @ParameterizedTest
    @ValueSource(strings = {"written", "opened", "scanned"})
    void anOpenLogRefusesADamagedIndexUntilRetentionHasRebuiltIt(String origin) throws IOException {
        var disk = origin.equals("written") ? new FaultyStorage(1) : crashWithTwoSegments();
        if (origin.equals("opened")) {
            open(disk).close();
        }
        try (var log = open(disk)) {
            log.beginEpoch(TestLogs.EPOCH);
            if (origin.equals("written")) {
                writeTwoSegments(log);
            }
            for (var baseOffset : List.of(0L, SECOND_BASE)) {
                var whole = disk.content(index(baseOffset));
                disk.flipBit(index(baseOffset), 9 * Byte.SIZE + 3); // In the producer id.
                assertThrows(CorruptLogException.class, () -> abortedProducers(log));
                log.applyRetention(TestLogs.NOW, Offset.ZERO);
                assertArrayEquals(whole, disk.content(index(baseOffset)));
            }
            write(log, 5);
            abort(log, 5);
            assertEquals(List.of(1L, 2L, 3L, 4L, 5L), abortedProducers(log));
        }
        var renames = disk.faults().calls(Operation.RENAME);
        open(disk).close();
        assertEquals(renames, disk.faults().calls(Operation.RENAME), "the stored checksums fit");
    }

    @Test
    void anIndexOfSeveralBlocksFindsEachTransaction() throws IOException {
        try (var log = open(new FaultyStorage(1))) {
            log.beginEpoch(TestLogs.EPOCH);
            for (var producer = 0; producer < 360; producer++) {
                write(log, producer);
                abort(log, producer);
            }
            for (var offset = 0L; offset < log.logEndOffset().value(); offset++) {
                var found = log.abortedTransactions(new Offset(offset), new Offset(offset + 1));
                assertEquals(
                        List.of(offset / 2),
                        found.stream().map(AbortedTransaction::producerId).toList());
            }
            assertEquals(360, abortedProducers(log).size());
        }
    }

    private static void writeSegmentToCompact(PartitionLog log) throws IOException {
        log.beginEpoch(TestLogs.EPOCH);
        write(log, 1);
        abort(log, 1);
        log.append(List.of(TestLogs.batch(5, 1), TestLogs.batch(5, 1)), TestLogs.EPOCH, TestLogs.NOW);
        write(log, 2);
        abort(log, 2);
        log.roll();
    }

    /// The memory is full before the abort of producer 2, so the new segment keeps its entry and its record.
    private static void compactInPart(PartitionLog log, OwnerThread owner) throws Exception {
        var memory = new CompactionMemory(16 * OffsetMap.SLOT_BYTES, 0.5, 1, 1);
        log.compaction().clean(owner, memory, _ -> {}, log.logEndOffset(), TestLogs.NOW);
    }

    @Test
    void aCrashDuringCompactionLosesNoEntry() throws Exception {
        var disk = CrashRun.newDisk(1);
        var config = LogConfig.builder().compacted(true).build();
        var crashes = new ArrayList<FaultyStorage>();
        try (var log = CrashRun.open(disk, config)) {
            writeSegmentToCompact(log);
            log.sync();
            disk.faults().onBoundary(_ -> {
                for (var i = 0; i < 8; i++) {
                    crashes.add(disk.recoverAs(LossMode.TORN, SPREAD * crashes.size()));
                }
            });
            compactInPart(log, OwnerThread.Step::run);
            disk.faults().onBoundary(_ -> {});
            assertEquals(List.of(2L), abortedProducers(log));
        }
        for (var crashed : crashes) {
            // As after a start of an older program: the order of the syncs alone must keep the entry.
            crashed.delete(CrashRun.DIRECTORY.resolve(LogFileNames.TRANSACTION_CHECKSUMS));
            try (var log = CrashRun.open(crashed, config)) {
                assertTrue(abortedProducers(log).contains(2L));
            }
        }
        assertNothingIsRebuilt(disk, config);
        disk.delete(LogFileNames.segmentFile(CrashRun.DIRECTORY, 0, LogFileNames.TRANSACTION_INDEX));
        try (var log = CrashRun.open(disk, config)) {
            assertEquals(List.of(2L), abortedProducers(log));
        }
    }

    /// A rebuilt index, and a new file of checksums, would be renamed into place.
    private static void assertNothingIsRebuilt(FaultyStorage disk, LogConfig config) throws IOException {
        var renames = disk.faults().calls(Operation.RENAME);
        CrashRun.open(disk, config).close();
        assertEquals(renames, disk.faults().calls(Operation.RENAME));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2, SECOND_BASE, SECOND_BASE + 1})
    void checksumsFollowATruncation(long end) throws IOException {
        var disk = CrashRun.newDisk(1);
        try (var log = CrashRun.open(disk, LogConfig.defaults())) {
            log.beginEpoch(TestLogs.EPOCH);
            writeTwoSegments(log);
            log.cuts().truncateTo(new Offset(end));
            log.beginEpoch(TestLogs.EPOCH);
            while (log.logEndOffset().value() < SECOND_BASE) {
                log.append(List.of(TestLogs.batch(1, 1)), TestLogs.EPOCH, TestLogs.NOW);
            }
            log.roll();
            write(log, 5);
            abort(log, 5);
        }
        assertNothingIsRebuilt(disk, LogConfig.defaults());
    }

    @Test
    void indexesOfAnOlderProgramGetChecksumsOnceThereIsRoom() throws IOException {
        var disk = crashWithTwoSegments();
        open(disk).close();
        disk.delete(directory.resolve(LogFileNames.TRANSACTION_CHECKSUMS));
        disk.faults().limitGrowth(0);
        var whole = disk.content(index(0));
        assertRebuilt(disk, whole);
        disk.faults().calm();
        open(disk).close();
        disk.delete(index(0));
        assertRebuilt(disk, whole);
    }

    @Test
    void aRollNeedsNoRoomForChecksums() throws IOException {
        var disk = crashWithTwoSegments();
        open(disk).close();
        disk.delete(directory.resolve(LogFileNames.TRANSACTION_CHECKSUMS));
        disk.faults().limitGrowth(0);
        try (var log = open(disk)) {
            log.roll();
            disk.faults().calm();
        }
        var whole = disk.content(index(0));
        disk.delete(index(0));
        assertRebuilt(disk, whole);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aRollThatCannotOpenItsFilesIsRepeated(int filesLeft) throws IOException {
        var disk = CrashRun.newDisk(1);
        try (var log = CrashRun.open(disk, LogConfig.defaults())) {
            log.beginEpoch(TestLogs.EPOCH);
            write(log, 1);
            abort(log, 1);
            disk.faults().limitOpenFiles(filesLeft);
            try {
                log.roll();
            } catch (SystemLimitException e) {
                assertFalse(log.isPoisoned());
            }
            disk.faults().calm();
            log.roll();
            log.sync();
            assertTrue(disk.exists(CrashRun.DIRECTORY.resolve(LogFileNames.TRANSACTION_CHECKSUMS)));
        }
    }

    /// An outdated checksum would make the start write an index, for which a full disk has no room.
    @Test
    void aCompactionOnAFullDiskLeavesNoOutdatedChecksum() throws Exception {
        var disk = CrashRun.newDisk(1);
        var config = LogConfig.builder().compacted(true).build();
        var checksums = CrashRun.DIRECTORY.resolve(LogFileNames.TRANSACTION_CHECKSUMS);
        var swap = LogFileNames.swapFile(CrashRun.DIRECTORY, new LogFileNames.SwapRange(0, 14));
        FaultyStorage crashed;
        try (var log = CrashRun.open(disk, config)) {
            writeSegmentToCompact(log);
            log.sync();
            assertTrue(disk.exists(checksums));
            disk.faults().onBoundary(_ -> {
                if (disk.exists(swap)) {
                    disk.faults().limitGrowth(0);
                }
            });
            OwnerThread owner = step -> {
                step.run();
                disk.faults().calm();
            };
            compactInPart(log, owner);
            disk.faults().onBoundary(_ -> {});
            crashed = disk.recoverAs(LossMode.ALL_KEPT, 1);
        }
        crashed.faults().limitGrowth(0);
        try (var log = CrashRun.open(crashed, config)) {
            assertEquals(List.of(2L), abortedProducers(log));
            crashed.faults().calm();
        }
    }

    /// Without a checksum only the file itself reveals its damage.
    @ParameterizedTest
    @EnumSource
    void aCrashDuringTheRepairLosesNoEntry(LossMode mode) throws IOException {
        var damaged = crashWithTwoSegments();
        damaged.delete(directory.resolve(LogFileNames.TRANSACTION_CHECKSUMS));
        damaged.syncDirectory(directory);
        damaged.flipBit(index(0), 0);
        var crashes = new ArrayList<FaultyStorage>();
        damaged.faults().onBoundary(_ -> crashes.add(damaged.recoverAs(mode, crashes.size())));
        open(damaged).close();
        for (var crashed : crashes) {
            try (var log = open(crashed)) {
                assertEquals(List.of(1L, 2L, 3L, 4L), abortedProducers(log));
            }
        }
    }

    @Test
    void aStopKeepsTheChecksumsOfIndexesThatNobodyHasRead() throws IOException {
        closeWithTwoSegments();
        try (var log = TestLogs.open(directory, LogConfig.defaults())) {
            log.append(List.of(TestLogs.batch(1, 1)), TestLogs.EPOCH, TestLogs.NOW);
        }
        var whole = Files.readAllBytes(index(0));
        Files.delete(index(0));
        assertRebuilt(0, whole);
    }

    @Test
    void aLogWithoutAbortedTransactionsNeedsNoFurtherFile() throws IOException {
        try (var log = TestLogs.openLeader(directory, LogConfig.defaults())) {
            log.append(List.of(TestLogs.batch(1, 1)), TestLogs.EPOCH, TestLogs.NOW);
        }
        assertFalse(Files.exists(directory.resolve(LogFileNames.TRANSACTION_CHECKSUMS)));
    }
}
