package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.CheckedBatches;
import io.weirlog.record.Compression;
import io.weirlog.record.MalformedBatchException;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A log with a wrong bit in a segment gives the right answer or reports the damage.
class DamagedReadsTest {
    private static final LogConfig CONFIG =
            LogConfig.builder().indexIntervalBytes(300).build();
    private static final Path SEGMENT = LogFileNames.segmentFile(CrashRun.DIRECTORY, 0, LogFileNames.LOG);
    private static final int BATCHES = 7;
    private static final int RECORDS = 2;
    /// A power of two, so that one bit of a length makes a batch end exactly where the next one does.
    private static final int BATCH_BYTES = 128;

    private final FaultyStorage disk = FaultyStorage.ofOneThread(1);

    private PartitionLog write(LogConfig config, boolean rolled) throws IOException {
        var log = CrashRun.open(disk, config);
        log.beginEpoch(TestLogs.EPOCH);
        for (var i = 0; i < BATCHES; i++) {
            var batch = new RecordBatchBuilder(Compression.NONE, BATCH_BYTES);
            for (var j = 0; j < RECORDS; j++) {
                batch.append(TestLogs.NOW + (long) RECORDS * i + j, new byte[1], new byte[25 + j], List.of());
            }
            log.append(List.of(batch.build()), TestLogs.EPOCH, 0);
        }
        if (rolled) {
            log.roll();
        }
        assertEquals(BATCHES * BATCH_BYTES, disk.sizeBytes(SEGMENT));
        return log;
    }

    /// No marker would ever end the other producer's transaction, and readers of committed records would stop there.
    @Test
    void aWrongProducerIdOpensNoTransactionInAReplay() throws IOException {
        try (var log = CrashRun.open(disk, CONFIG)) {
            log.beginEpoch(TestLogs.EPOCH);
            var batch = new RecordBatchBuilder(Compression.NONE, BATCH_BYTES);
            batch.producer(7, (short) 0, 0);
            batch.transactional();
            batch.append(TestLogs.NOW, null, new byte[1], List.of());
            log.append(List.of(batch.build()), TestLogs.EPOCH, TestLogs.NOW);
            var marker = new TransactionMarker(7, (short) 1, TransactionMarker.Outcome.COMMIT, 1);
            assertEquals(Optional.empty(), Markers.append(log, marker, TestLogs.EPOCH, TestLogs.NOW));
            var last = new RecordBatchBuilder(Compression.NONE, BATCH_BYTES);
            last.producer(9, (short) 0, 0);
            last.append(TestLogs.NOW, null, new byte[1], List.of());
            log.append(List.of(last.build()), TestLogs.EPOCH, TestLogs.NOW);
            disk.flipBit(SEGMENT, 8L * (BatchFormat.PRODUCER_ID_AT + Long.BYTES - 1));
            var failure = assertThrows(
                    IOException.class, () -> log.cuts().truncateTo(new Offset(2)), () -> "" + log.producers());
            assertTrue(DamagedLogException.isCauseOf(failure), failure::toString);
        }
    }

    /// The table would refuse the producer's next batch, or take a repeated one for new.
    @ParameterizedTest
    @ValueSource(
            ints = {BatchFormat.PRODUCER_ID_AT + 7, BatchFormat.PRODUCER_EPOCH_AT + 1, BatchFormat.BASE_SEQUENCE_AT + 3
            })
    void aReplayBelievesNoWrongProducerOrSequence(int at) throws IOException {
        try (var log = CrashRun.open(disk, CONFIG)) {
            log.beginEpoch(TestLogs.EPOCH);
            for (var sequence = 0; sequence < 3; sequence++) {
                var batch = new RecordBatchBuilder(Compression.NONE, BATCH_BYTES);
                batch.producer(7, (short) 0, sequence);
                batch.append(TestLogs.NOW, null, new byte[1], List.of());
                log.append(List.of(batch.build()), TestLogs.EPOCH, TestLogs.NOW);
            }
            disk.flipBit(SEGMENT, 8 * (log.sizeBytes() / 3 + at));
            var failure = assertThrows(
                    IOException.class, () -> log.cuts().truncateTo(new Offset(2)), () -> "" + log.producers());
            assertTrue(DamagedLogException.isCauseOf(failure), failure::toString);
        }
    }

    private interface Lookup {
        /// Empty if the reader's own check of the CRC reveals the damage.
        Optional<String> answer(int offset) throws IOException;
    }

    /// Flips each bit of the first bytes of each batch, and returns the answers that differ.
    private List<String> wrongAnswers(int bytesOfBatch, Lookup lookup) throws IOException {
        var sound = new ArrayList<Optional<String>>();
        for (var offset = 0; offset < BATCHES * RECORDS; offset++) {
            sound.add(lookup.answer(offset));
            assertTrue(sound.getLast().isPresent());
        }
        var wrong = new ArrayList<String>();
        for (var bit = 0L; bit < 8L * BATCHES * BATCH_BYTES; bit++) {
            if (bit / 8 % BATCH_BYTES >= bytesOfBatch) {
                continue;
            }
            disk.flipBit(SEGMENT, bit);
            var first = (int) (bit / 8 / BATCH_BYTES * RECORDS);
            for (var offset = Math.max(0, first - 1); offset < Math.min(first + 3, sound.size()); offset++) {
                var answer = answerOrNothing(lookup, offset);
                if (answer.isPresent() && !answer.equals(sound.get(offset))) {
                    wrong.add("bit " + bit + ", offset " + offset + ": " + answer.get());
                }
            }
            disk.flipBit(SEGMENT, bit);
        }
        return wrong;
    }

    private static Optional<String> answerOrNothing(Lookup lookup, int offset) throws IOException {
        try {
            return lookup.answer(offset);
        } catch (CorruptLogException e) {
            return Optional.empty();
        }
    }

    private static void assertNone(List<String> wrong) {
        assertTrue(wrong.isEmpty(), () -> wrong.size() + " wrong answers, first " + wrong.getFirst());
    }

    private static Optional<String> oneBatch(PartitionLog log, int offset) throws IOException {
        try (var slice = TestLogs.slice(log, new Offset(offset), 1, log.logEndOffset())) {
            if (slice.isEmpty()) {
                return Optional.of("nothing before " + slice.nextOffset());
            }
            var batch = RecordBatch.of(TestLogs.bytes(slice));
            return batch.crcIsValid() ? Optional.of(batch + ", next " + slice.nextOffset()) : Optional.empty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noReadSkipsOrRenumbersRecords(boolean rolled) throws IOException {
        try (var log = write(CONFIG, rolled)) {
            assertNone(wrongAnswers(BatchFormat.BASE_TIMESTAMP_AT, offset -> oneBatch(log, offset)));
        }
    }

    @Test
    void theLatestBatchIsValidatedToo() throws IOException {
        try (var log = write(CONFIG, false)) {
            disk.flipBit(SEGMENT, 8L * ((BATCHES - 1) * BATCH_BYTES + BatchFormat.LENGTH_AT - 1) + 2);
            var last = new Offset((BATCHES - 1) * RECORDS);
            assertThrows(CorruptLogException.class, () -> log.read(last, 1 << 20, log.logEndOffset()));
        }
    }

    @Test
    void noSearchByTimeFindsAnotherRecord() throws IOException {
        try (var log = write(CONFIG, true)) {
            assertNone(wrongAnswers(
                    BatchFormat.HEADER_BYTES + 4,
                    offset -> Optional.of(
                            String.valueOf(log.times().findByTimestamp(TestLogs.NOW + offset, log.logEndOffset())))));
        }
    }

    @Test
    void aSegmentThatHasLostWholeBatchesIsNotTakenForCompacted() throws Exception {
        write(CONFIG, true).close();
        try (var file = disk.openForWrite(SEGMENT)) {
            file.truncate(5L * BATCH_BYTES);
        }
        try (var log = CrashRun.open(disk, CONFIG)) {
            assertThrows(CorruptLogException.class, () -> TestLogs.readAll(log));
            assertEquals(
                    10,
                    TestLogs.readAll(log, Offset.ZERO, 1 << 20, new Offset(10)).size());
        }
    }

    /// Merged with its neighbour, the loss would pass for a gap of compaction.
    @Test
    void compactionDoesNotHideLostBatches() throws IOException {
        var config = LogConfig.builder().compacted(true).build();
        try (var log = write(config, true)) {
            log.append(List.of(TestLogs.batch(1, 100)), TestLogs.EPOCH, 0);
            log.roll();
        }
        try (var file = disk.openForWrite(SEGMENT)) {
            file.truncate(5L * BATCH_BYTES);
        }
        try (var log = CrashRun.open(disk, config)) {
            var memory = new CompactionMemory(1 << 16, 0.75, 1, 2);
            assertThrows(
                    CorruptLogException.class,
                    () -> log.compaction()
                            .clean(OwnerThread.Step::run, memory, _ -> {}, log.logEndOffset(), TestLogs.NOW));
        }
    }

    /// A reader takes the epoch of a slice's last batch for its position, and no later batch contradicts it.
    @Test
    void aSliceEndsBeforeAWrongEpoch() throws IOException {
        try (var log = write(CONFIG, true)) {
            disk.flipBit(SEGMENT, 8L * ((BATCHES - 1) * BATCH_BYTES + BatchFormat.MAGIC_AT - 1) + 4);
            try (var slice = TestLogs.slice(log, Offset.ZERO, 1 << 20, log.logEndOffset())) {
                assertTrue(slice.length() < BATCHES * BATCH_BYTES, "it has " + slice.length() + " bytes");
            }
        }
    }

    /// A wrong epoch would make a reader's next request look truncated, and a follower would copy it.
    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 7, 100})
    void noReaderAcceptsAWrongEpoch(int batchesMax) throws IOException {
        try (var log = write(CONFIG, false)) {
            var later = new LeaderEpoch(TestLogs.EPOCH.value() + 8);
            log.beginEpoch(later);
            var stored = ByteBuffer.wrap(disk.content(SEGMENT));
            for (var i = 0; i < 3; i++) {
                log.append(List.of(stored.slice(i * BATCH_BYTES, BATCH_BYTES)), later, 0);
            }
            var wrong = new ArrayList<String>();
            for (var batch = 0; batch < BATCHES + 3; batch++) {
                for (var bit = 0; bit < 5; bit++) {
                    var flipped = 8L * (batch * BATCH_BYTES + BatchFormat.MAGIC_AT - 1) + bit;
                    disk.flipBit(SEGMENT, flipped);
                    for (var from : List.of(0, (BATCHES - 2) * RECORDS, BATCHES * RECORDS)) {
                        acceptedWithWrongEpoch(log, from, batchesMax * BATCH_BYTES)
                                .ifPresent(wrong::add);
                    }
                    disk.flipBit(SEGMENT, flipped);
                }
            }
            assertNone(wrong);
        }
    }

    private static Optional<String> acceptedWithWrongEpoch(PartitionLog log, int from, int bytesMax)
            throws IOException {
        try (var slice = TestLogs.slice(log, new Offset(from), bytesMax, log.logEndOffset())) {
            var batches = new CheckedBatches(
                    TestLogs.bytes(slice), from, slice.nextOffset().value());
            while (batches.hasNext()) {
                var batch = batches.next();
                if (log.epochAt(new Offset(batch.baseOffset())).orElseThrow().value() != batch.leaderEpoch()) {
                    return Optional.of(batch + " in a read from " + from);
                }
            }
            return Optional.empty();
        } catch (CorruptLogException | MalformedBatchException e) {
            return Optional.empty();
        }
    }

    /// A compacted log has gaps, so the batch fits its predecessor, and its successor looks like a torn end.
    @ParameterizedTest
    @ValueSource(ints = {1, BATCHES - 1})
    void recoveryCutsNoSyncedBatchesBehindAWrongBaseOffset(int batch) throws IOException {
        var config = LogConfig.builder().compacted(true).build();
        try (var log = write(config, false)) {
            log.sync();
            disk.flipBit(SEGMENT, 8L * (batch * BATCH_BYTES + BatchFormat.LENGTH_AT - 2) + 1);
            var restarted = disk.recoverAs(LossMode.ALL_KEPT, 1);
            var refusal = assertThrows(LogOpenException.class, () -> CrashRun.open(restarted, config));
            assertInstanceOf(LogOpenFailure.CorruptMiddle.class, refusal.failure());
        }
    }

    /// The bytes are in the last batch's base offset and its last offset delta.
    @ParameterizedTest
    @ValueSource(ints = {BatchFormat.LENGTH_AT - 1, BatchFormat.BASE_TIMESTAMP_AT - 1})
    void appendsContinueAnIndexThatWasRebuiltFromADamagedBatch(int damagedByte) throws IOException {
        var config = LogConfig.builder().indexIntervalBytes(100).build();
        write(config, false).close();
        disk.flipBit(SEGMENT, 8L * ((BATCHES - 1) * BATCH_BYTES + damagedByte) + 6);
        try (var log = CrashRun.open(disk, config)) {
            log.append(List.of(TestLogs.batch(RECORDS, 0)), TestLogs.EPOCH, 0);
            assertEquals((BATCHES + 1) * RECORDS, log.logEndOffset().value());
        }
    }

    /// Another replica may be damaged exactly between the two.
    @ParameterizedTest
    @CsvSource({"1, 14, 3, 2", "1, 9, 2, 2", "1, 9, 2, 16", "1, 70, 2, 9"})
    void twoDamagedBatchesCostNoOthers(int first, int firstByte, int second, int secondByte) throws IOException {
        try (var log = write(LogConfig.builder().build(), true)) {
            disk.flipBit(SEGMENT, 8L * (first * BATCH_BYTES + firstByte));
            disk.flipBit(SEGMENT, 8L * (second * BATCH_BYTES + secondByte));
            try (var verification = log.repair().verify(OffsetRange.of(0, Long.MAX_VALUE))) {
                while (!verification.isDone()) {
                    verification.step(1 << 20);
                }
            }
            var marked = log.repair().damaged().stream()
                    .mapToLong(range -> range.to().value() - range.from().value())
                    .sum();
            assertEquals(2 * RECORDS, marked);
        }
    }

    /// The last byte of the base offset, and that of the leader epoch.
    @ParameterizedTest
    @ValueSource(ints = {BatchFormat.LENGTH_AT - 1, BatchFormat.MAGIC_AT - 1})
    void compactionValidatesWhatTheCrcLeavesOut(int damagedByte) throws IOException {
        try (var log = write(LogConfig.builder().compacted(true).build(), true)) {
            disk.flipBit(SEGMENT, 8L * ((BATCHES - 1) * BATCH_BYTES + damagedByte) + 4);
            var memory = new CompactionMemory(1 << 16, 0.75, 1, 2);
            assertThrows(
                    CorruptLogException.class,
                    () -> log.compaction()
                            .clean(OwnerThread.Step::run, memory, _ -> {}, log.logEndOffset(), TestLogs.NOW));
        }
    }
}
