package io.weirlog.log;

import static io.weirlog.log.TestLogs.EPOCH;
import static io.weirlog.log.TestLogs.NOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.ArchiveHead;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.record.BatchFormat;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import io.weirlog.record.TransactionMarker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A log whose older records are in the archive (A2, A5).
class LogTierTest {
    private static final LogConfig KEEPS_NOTHING = tiered(OptionalLong.empty(), OptionalLong.of(0));
    private static final long HOUR = 3_600_000;
    private static final Offset END = new Offset(8);

    private final FaultyStorage disk;

    LogTierTest() throws IOException {
        disk = CrashRun.newDisk(1);
    }

    private static LogConfig tiered(OptionalLong millis, OptionalLong bytes) {
        return LogConfig.builder()
                .retentionMillis(OptionalLong.of(1))
                .localRetention(Optional.of(new LocalRetention(millis, bytes, false)))
                .build();
    }

    private static void archive(PartitionLog log, long end, int lastEpoch) {
        var contents = new ArchiveHead.Contents("manifest", 1, NOW, new Offset(end), 1, NOW);
        log.tier()
                .setHead(Optional.of(new ArchiveHead(
                        Offset.ZERO,
                        new Offset(end),
                        Optional.of(new LeaderEpoch(lastEpoch)),
                        1,
                        Optional.of(contents))));
    }

    /// Two segments of two batches of two records, all of producer 7.
    private PartitionLog filled(boolean transactional) throws IOException {
        var log = CrashRun.open(disk, KEEPS_NOTHING);
        log.beginEpoch(EPOCH);
        for (var sequence = 0; sequence < END.value(); sequence += 2) {
            if (sequence == 4) {
                log.roll();
            }
            var builder = new RecordBatchBuilder(Compression.NONE, 128);
            builder.producer(7, (short) 0, sequence);
            if (transactional) {
                builder.transactional();
            }
            builder.append(NOW, null, new byte[1], List.of());
            builder.append(NOW, null, new byte[1], List.of());
            log.append(List.of(builder.build()), EPOCH, NOW);
        }
        log.sync();
        return log;
    }

    private static long startAfterRetention(PartitionLog log, long nowMillis) throws IOException {
        log.applyRetention(nowMillis, log.logEndOffset());
        return log.logStartOffset().value();
    }

    /// Returns the disks that a power failure could leave during a step, or after it.
    private List<FaultyStorage> crashesOf(OwnerThread.Step step) throws IOException {
        var crashes = new ArrayList<FaultyStorage>();
        Runnable crash = () -> {
            for (var mode : LossMode.values()) {
                crashes.add(disk.recoverAs(mode, crashes.size()));
            }
        };
        disk.faults().onBoundary(_ -> crash.run());
        step.run();
        disk.faults().onBoundary(_ -> {});
        crash.run();
        return crashes;
    }

    @Test
    void retentionDeletesOnlyWhatTheArchiveHas() throws Exception {
        try (var log = filled(false)) {
            assertEquals(0, startAfterRetention(log, NOW + HOUR), "no head is committed yet");
            assertEquals(log.sizeBytes() * 3 / 4, log.bytesFrom(new Offset(2)));
            for (var end = 2L; end <= END.value(); end += 2) {
                archive(log, end, 0);
                assertEquals(end / 4 * 4, startAfterRetention(log, NOW + HOUR));
                assertEquals(Offset.ZERO, log.tier().start());
                assertTrue(log.tier().continuesArchive());
            }
        }
    }

    @Test
    void aLogOfAnotherHistoryKeepsTheEvidence() throws Exception {
        try (var log = filled(false)) {
            archive(log, 4, 1);
            assertEquals(0, startAfterRetention(log, NOW));
            assertFalse(log.tier().continuesArchive());
            archive(log, END.value() + 1, 0);
            assertFalse(log.tier().continuesArchive(), "it is too short");
        }
    }

    @Test
    void theLocalSizeHoldsWithTheDefaultSegmentSize(@TempDir Path folder) throws Exception {
        try (var log = TestLogs.openUnsynced(folder, tiered(OptionalLong.empty(), OptionalLong.of(2 << 20)))) {
            log.beginEpoch(EPOCH);
            var batch = TestLogs.batch(1, 500_000);
            for (var i = 0; i < 8; i++) {
                log.append(List.of(batch), EPOCH, NOW);
            }
            archive(log, 7, 0);
            assertEquals(4, startAfterRetention(log, NOW));
        }
    }

    @Test
    void segmentsGrowWhileTheStoreIsAway() {
        var segments = 0;
        for (var logBytes = 0L; logBytes < 100L << 30; logBytes += KEEPS_NOTHING.rollBytes(logBytes)) {
            segments++;
        }
        assertTrue(segments < 1_500, segments + " segments for 100 GiB");
    }

    /// The replica has copied a log without offset 1, whereas the uploader still had that record of epoch 1.
    @Test
    void anEpochThatCompactionRemovedIsNotAnotherHistory() throws Exception {
        var config = LogConfig.builder().wasCompacted(true).localRetention(KEEPS_NOTHING.localRetention());
        try (var log = CrashRun.open(disk, config.build())) {
            for (var offset : List.of(0, 2)) {
                log.appendAsFollower(
                        TestLogs.batch(1, 1).putLong(0, offset).putInt(BatchFormat.LEADER_EPOCH_AT, offset));
            }
            archive(log, 2, 1);
            assertFalse(log.tier().continuesArchive(), "epochs are exact after the backlog");

            var head = log.tier().head().orElseThrow();
            log.tier()
                    .setHead(Optional.of(new ArchiveHead(
                            head.start(), head.end(), head.lastEpoch(), 1, head.contents(), log.logEndOffset())));
            assertTrue(log.tier().continuesArchive());
        }
    }

    /// KAFKA-20609.
    @Test
    void futureTimestampsDoNotKeepTheActiveSegment(@TempDir Path folder) throws Exception {
        var now = System.currentTimeMillis();
        var batch = TestLogs.batch(Compression.NONE, now + 1000 * HOUR, 2, 1, new Random(1));
        try (var log = TestLogs.openLeader(folder, tiered(OptionalLong.of(HOUR), OptionalLong.empty()))) {
            log.append(List.of(batch, batch), EPOCH, now);
            archive(log, 2, 0);
            assertEquals(0, startAfterRetention(log, now + 2 * HOUR));
            log.append(List.of(batch), EPOCH, now);
            archive(log, 4, 0);
            assertEquals(0, startAfterRetention(log, now + HOUR / 2));
            assertEquals(4, startAfterRetention(log, now + 2 * HOUR));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"lost", "flipped", "copy flipped"})
    void archivedProducersOutliveDamageToOneFile(String damage) throws Exception {
        try (var log = filled(false)) {
            archive(log, END.value(), 0);
            assertEquals(END.value(), startAfterRetention(log, NOW + HOUR));
            var snapshot = LogFileNames.segmentFile(log.directory(), END.value(), LogFileNames.SNAPSHOT);
            var copy = LogFileNames.segmentFile(log.directory(), END.value(), LogFileNames.SNAPSHOT_COPY);
            for (var crashed : crashesOf(() -> {})) {
                if (damage.equals("lost")) {
                    crashed.delete(snapshot);
                } else {
                    crashed.flipBit(damage.equals("flipped") ? snapshot : copy, 100);
                }
                for (var start = 0; start < 2; start++) {
                    try (var replica = CrashRun.open(crashed, KEEPS_NOTHING)) {
                        assertEquals(log.producers(), replica.producers());
                    }
                }
            }
        }
    }

    @Test
    void aCopyBringsNoDiscardedProducersBack() throws Exception {
        try (var log = filled(false)) {
            log.cuts().discardAndStartAt(new Offset(4));
            for (var crashed : crashesOf(() -> {})) {
                try (var replica = CrashRun.open(crashed, KEEPS_NOTHING)) {
                    assertEquals(List.of(), replica.producers());
                }
            }
        }
    }

    @Test
    void restoredProducersOutliveACrashWithTheirOpenTransactions() throws Exception {
        var start = new Offset(6);
        try (var log = filled(true)) {
            var producers = log.producersAt(start);
            log.cuts().discardAndStartAt(start);
            log.restoreProducers(producers);
            for (var crashed : crashesOf(() -> {})) {
                try (var replica = CrashRun.open(crashed, KEEPS_NOTHING)) {
                    assertEquals(producers, replica.producers());
                    replica.beginEpoch(EPOCH);
                    replica.append(List.of(TestLogs.batch(1, 1)), EPOCH, NOW);
                    assertEquals(start, replica.lastStableOffset(replica.logEndOffset()));
                    var marker = new TransactionMarker(7, (short) 1, TransactionMarker.Outcome.ABORT, 1);
                    replica.append(List.of(marker.encode(NOW)), EPOCH, NOW);
                    assertEquals(List.of(new AbortedTransaction(7, 0, 7, 8)), replica.abortedTransactions(start, END));
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0,2", "0,4", "0,6", "0,8", "2,2", "4,4", "6,6", "8,8"})
    @Tag("slow")
    void noCrashWhileStartingOverLosesTheProducers(long localStart, long newStart) throws Exception {
        var start = new Offset(newStart);
        try (var log = filled(true)) {
            var producers = log.producersAt(start);
            log.deleteRecordsBefore(new Offset(localStart));
            for (var crashed : crashesOf(() -> log.cuts().truncateFullyAndStartAt(start))) {
                try (var recovered = CrashRun.open(crashed, KEEPS_NOTHING)) {
                    assertFalse(recovered.logEndOffset().isBefore(start));
                    assertEquals(producers, recovered.producersAt(start));
                }
            }
            assertEquals(List.of(start, start), List.of(log.logStartOffset(), log.logEndOffset()));
            assertEquals(Optional.empty(), log.latestEpoch());
            assertEquals(producers, log.producers());
        }
    }

    @Test
    @Tag("slow")
    void noCrashLetsAnotherHistoryContinueTheArchive() throws Exception {
        try (var log = filled(true)) {
            for (var crashed : crashesOf(() -> log.cuts().discardAndStartAt(new Offset(4)))) {
                try (var recovered = CrashRun.open(crashed, KEEPS_NOTHING)) {
                    archive(recovered, 4, 1);
                    var hasNewStart = recovered.logStartOffset().value() == 4;
                    assertEquals(hasNewStart, recovered.tier().continuesArchive());
                    assertTrue(!hasNewStart
                            || (recovered.sizeBytes() == 0
                                    && recovered.producers().isEmpty()));
                }
            }
        }
    }
}
