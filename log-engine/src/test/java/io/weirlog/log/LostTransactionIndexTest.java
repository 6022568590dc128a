package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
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

/// P3: aborted records stay aborted if a transaction index is lost or shortened while the log is closed.
class LostTransactionIndexTest {
    private static final long SECOND_BASE = 5;

    @TempDir
    private Path directory;

    private static void write(PartitionLog log, long producer) throws IOException {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.producer(producer, (short) 0, 0);
        builder.transactional();
        builder.append(TestLogs.NOW, new byte[1], new byte[1], List.of());
        log.append(List.of(builder.build()), TestLogs.EPOCH, TestLogs.NOW);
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

    /// Without a clean stop nothing says how many entries the index had: only the file reveals its damage.
    @ParameterizedTest
    @EnumSource
    void aCrashDuringTheRepairLosesNoEntry(LossMode mode) throws IOException {
        var disk = new FaultyStorage(1);
        disk.createDirectories(directory);
        FaultyStorage damaged;
        try (var log = open(disk)) {
            log.beginEpoch(TestLogs.EPOCH);
            writeTwoSegments(log);
            log.sync();
            damaged = disk.recoverAs(LossMode.ALL_KEPT, 1);
        }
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
    void aStopRecordsTheIndexesThatNobodyHasRead() throws IOException {
        closeWithTwoSegments();
        try (var log = TestLogs.open(directory, LogConfig.defaults())) {
            log.append(List.of(TestLogs.batch(1, 1)), TestLogs.EPOCH, TestLogs.NOW);
        }
        assertEquals("0\n2\n0 2\n5 2\n", Files.readString(directory.resolve(LogFileNames.CLOSED_SEGMENTS)));
    }

    @Test
    void aLogWithoutAbortedTransactionsNeedsNoFurtherFile() throws IOException {
        try (var log = TestLogs.openLeader(directory, LogConfig.defaults())) {
            log.append(List.of(TestLogs.batch(1, 1)), TestLogs.EPOCH, TestLogs.NOW);
        }
        assertFalse(Files.exists(directory.resolve(LogFileNames.CLOSED_SEGMENTS)));
    }
}
