package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.fixture.ImportedBatches;
import io.weirlog.log.BatchCheckResult.Invalid;
import io.weirlog.log.BatchCheckResult.Reason;
import io.weirlog.log.BatchCheckResult.Valid;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Record;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.TimestampType;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A log that is the copy of another one: it begins far from 0, and has offsets without records.
class ImportedLogTest {
    private static final long START = 5_000_000_000L;
    private static final LogConfig IMPORTING = LogConfig.builder()
            .importing(true)
            .segmentBytes(1000)
            .indexIntervalBytes(100)
            .segmentIndexBytes(2000)
            .retentionMillis(OptionalLong.of(1))
            .build();

    @TempDir
    Path directory;

    /// As an import begins: batches without records up to there, which are deleted then.
    private static void beginAt(PartitionLog log, long start) throws Exception {
        while (log.logEndOffset().value() < start) {
            var base = log.logEndOffset().value();
            append(log, ImportedBatches.of(base, Math.min(start, base + Integer.MAX_VALUE), 0));
        }
        log.deleteRecordsBefore(new Offset(start));
    }

    private static void append(PartitionLog log, ByteBuffer batch) throws Exception {
        assertInstanceOf(Valid.class, BatchValidator.validate(batch, IMPORTING.importLimits(), TimestampBounds.NONE));
        log.append(List.of(batch), TestLogs.EPOCH, TestLogs.NOW);
    }

    /// Fills a log with random batches.
    private static List<Long> fill(PartitionLog log, Random random) throws Exception {
        var kept = new ArrayList<Long>();
        for (var i = 0; i < 60; i++) {
            var base = log.logEndOffset().value();
            var offsets = random.longs(random.nextInt(5), base, base + 20)
                    .distinct()
                    .sorted()
                    .toArray();
            var gap = random.nextInt(10) == 0 ? 1_000_000_000 : random.nextInt(10);
            append(log, ImportedBatches.of(base, base + 20 + gap, TestLogs.NOW + i * 1000L, offsets));
            for (var offset : offsets) {
                kept.add(offset);
            }
        }
        return kept;
    }

    private static List<Long> offsets(PartitionLog log) throws Exception {
        return TestLogs.readAll(log).stream().map(Record::offset).toList();
    }

    @Test
    void offsetsAreFoundWhereTheyWereAfterEachWayToEnd() throws Exception {
        fillAndReopen(3);
    }

    @Test
    @Tag("slow")
    void offsetsAreFoundWhereTheyWereWithAllSeeds() throws Exception {
        fillAndReopen(20);
    }

    private void fillAndReopen(int seeds) throws Exception {
        for (var seed = 0; seed < seeds; seed++) {
            var place = directory.resolve("log-" + seed);
            var killed = directory.resolve("killed-" + seed);
            List<Long> kept;
            long end;
            try (var log = TestLogs.openUnsynced(place, IMPORTING)) {
                log.beginEpoch(TestLogs.EPOCH);
                beginAt(log, START);
                assertEquals(START, log.logStartOffset().value());
                kept = fill(log, new Random(seed));
                end = log.logEndOffset().value();
                assertEquals(kept, offsets(log), "seed " + seed);
                TestLogs.copyDirectory(place, killed);
            }
            for (var left : List.of(place, killed)) {
                try (var log = TestLogs.openUnsynced(left, IMPORTING)) {
                    assertEquals(START, log.logStartOffset().value());
                    assertEquals(end, log.logEndOffset().value());
                    assertEquals(kept, offsets(log), "seed " + seed + " in " + left);
                    assertFoundByTime(log);
                }
            }
        }
    }

    private static void assertFoundByTime(PartitionLog log) throws Exception {
        TestLogs.assertScrubFindsNothing(log);
        for (var record : TestLogs.readAll(log)) {
            var first = TestLogs.readAll(log).stream()
                    .filter(other -> other.timestampMillis() >= record.timestampMillis())
                    .findFirst()
                    .orElseThrow();
            assertEquals(
                    new TimestampAndOffset(first.timestampMillis(), new Offset(first.offset())),
                    log.times()
                            .findByTimestamp(record.timestampMillis(), log.logEndOffset())
                            .orElseThrow());
        }
    }

    @Test
    void aReplicaCopiesItFromItsBeginning() throws Exception {
        try (var leader = TestLogs.openUnsynced(directory.resolve("leader"), IMPORTING);
                var follower = TestLogs.openUnsynced(directory.resolve("follower"), IMPORTING)) {
            leader.beginEpoch(TestLogs.EPOCH);
            beginAt(leader, START);
            var kept = fill(leader, new Random(1));
            follower.cuts().truncateFullyAndStartAt(new Offset(START));
            while (follower.logEndOffset().isBefore(leader.logEndOffset())) {
                try (var slice = TestLogs.slice(leader, follower.logEndOffset(), 500, leader.logEndOffset())) {
                    follower.appendAsFollower(TestLogs.bytes(slice));
                }
            }
            assertEquals(kept, offsets(follower));
            assertEquals(leader.logEndOffset(), follower.logEndOffset());
        }
    }

    @Test
    void aBatchIsKnownByItsPlaceAndContent() throws Exception {
        try (var log = TestLogs.openLeader(directory, IMPORTING)) {
            var first = ImportedBatches.of(0, 10, TestLogs.NOW, 2, 7);
            append(log, first);
            append(log, ImportedBatches.of(10, 20, TestLogs.NOW, 12));
            assertTrue(log.holds(first, Offset.ZERO));
            assertFalse(log.holds(first, new Offset(10)));
            assertFalse(log.holds(first, new Offset(2)));
            assertFalse(log.holds(first, new Offset(20)));
            assertFalse(log.holds(first, new Offset(21)));
            assertFalse(log.holds(ImportedBatches.of(0, 10, TestLogs.NOW, 2, 8), Offset.ZERO));
            assertFalse(log.holds(ImportedBatches.of(0, 9, TestLogs.NOW, 2, 7), Offset.ZERO));
        }
    }

    /// A copy keeps what it has, and the times that came with it, until it is used.
    @Test
    void nothingGoesAndNoTimeIsStampedWhileItIsImported() throws Exception {
        var stamping =
                LogConfig.builder().timestampType(TimestampType.LOG_APPEND_TIME).retentionMillis(OptionalLong.of(1));
        try (var log = TestLogs.openLeader(directory, stamping.importing(true).build())) {
            append(log, ImportedBatches.of(0, 10, 1000, 2, 7));
            var later = TestLogs.NOW + Duration.ofDays(30).toMillis();
            assertEquals(0, log.applyRetention(later, log.logEndOffset()).segments());
            assertEquals(1002, TestLogs.readAll(log).getFirst().timestampMillis());
            log.reconfigure(stamping.importing(false).build());
            assertEquals(1, log.applyRetention(later, log.logEndOffset()).segments());
            log.append(List.of(TestLogs.batch(1, 10)), TestLogs.EPOCH, TestLogs.NOW);
            assertEquals(TestLogs.NOW, TestLogs.readAll(log).getFirst().timestampMillis());
        }
    }

    private static void assertRefused(Reason reason, ByteBuffer batch) {
        var invalid = assertInstanceOf(
                Invalid.class, BatchValidator.validate(batch, IMPORTING.importLimits(), TimestampBounds.NONE));
        assertEquals(reason, invalid.reason(), invalid.message());
    }

    @Test
    void whatAnImportedBatchMayBe() {
        var batch = ImportedBatches.of(7, 40, TestLogs.NOW, 9, 20);
        assertEquals(
                new Valid(33, TestLogs.NOW + 13),
                BatchValidator.validate(batch, IMPORTING.importLimits(), TimestampBounds.NONE));
        assertEquals(
                new Valid(Integer.MAX_VALUE, BatchFormat.NO_TIMESTAMP),
                BatchValidator.validate(
                        ImportedBatches.of(0, Integer.MAX_VALUE, 0), IMPORTING.importLimits(), TimestampBounds.NONE));
        // By the rules for producers it is none.
        assertEquals(
                Reason.NON_MONOTONIC_OFFSETS,
                assertInstanceOf(
                                Invalid.class,
                                BatchValidator.validate(batch, IMPORTING.batchLimits(), TimestampBounds.NONE))
                        .reason());

        var byAppend = ImportedBatches.of(7, 40, TestLogs.NOW, 9, 20);
        RecordBatch.stampLogAppendTime(byAppend, 0, 5);
        assertEquals(
                new Valid(33, 5), BatchValidator.validate(byAppend, IMPORTING.importLimits(), TimestampBounds.NONE));

        var tooFar = ImportedBatches.of(0, 5, TestLogs.NOW, 1, 4);
        tooFar.putInt(BatchFormat.LAST_OFFSET_DELTA_AT, 3);
        RecordBatch.stampCrc(tooFar, 0);
        assertRefused(Reason.NON_MONOTONIC_OFFSETS, tooFar);
        tooFar.putInt(BatchFormat.LAST_OFFSET_DELTA_AT, Integer.MAX_VALUE);
        RecordBatch.stampCrc(tooFar, 0);
        assertRefused(Reason.NON_MONOTONIC_OFFSETS, tooFar);
        tooFar.putInt(BatchFormat.LAST_OFFSET_DELTA_AT, -1);
        RecordBatch.stampCrc(tooFar, 0);
        assertRefused(Reason.NON_MONOTONIC_OFFSETS, tooFar);

        var ofProducer = ImportedBatches.of(0, 5, TestLogs.NOW, 1);
        RecordBatch.stampProducer(ofProducer, 0, 7, (short) 0, 0);
        assertRefused(Reason.WRONG_PRODUCER, ofProducer);
    }
}
