package io.weirlog.log;

import static io.weirlog.log.LogRepairTest.CONFIG;
import static io.weirlog.log.LogRepairTest.flip;
import static io.weirlog.log.LogRepairTest.repair;
import static io.weirlog.log.LogRepairTest.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.common.Durability;
import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.record.BatchFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The batches of a [DamagedLog] beyond its recorded synced offset (L3).
class UnsyncedTailTest {
    private static final LeaderEpoch LAST_EPOCH = new LeaderEpoch(1);

    private final FaultyStorage disk = FaultyStorage.ofOneThread(1);

    /// The first batch is damaged, and the only one that counts as synced. A second segment has the offsets 8 and 9.
    private void crash() throws IOException {
        try (var log = written(disk)) {
            log.roll();
            log.append(List.of(TestLogs.batch(2, 0)), LAST_EPOCH, TestLogs.NOW);
        }
        CleanShutdownMarker.delete(disk, CrashRun.DIRECTORY);
        try (var synced = new SyncedOffsetFile(disk, CrashRun.DIRECTORY)) {
            synced.lowerTo(2);
        }
        flip(disk, 0, BatchFormat.CRC_AT, 0);
    }

    private DamagedLog open(LogConfig config) throws IOException {
        return DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, config, Offset.ZERO)
                .orElseThrow();
    }

    private PartitionLog open(LogConfig config, LogHints hints) throws IOException {
        return PartitionLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, config, DelayedTasks.AT_ONCE, hints);
    }

    private static RepairAnswer read(DamagedLog log, long from, long to, LeaderEpoch epoch) throws IOException {
        return log.repair().read(new RepairRequest(OffsetRange.of(from, to), epoch, false), 1 << 20);
    }

    private static List<Long> offsets(RepairAnswer answer) throws Exception {
        return TestLogs.records(
                        assertInstanceOf(RepairAnswer.Batches.class, answer).bytes())
                .stream()
                .map(record -> record.offset())
                .toList();
    }

    @Test
    void soundBatchesAreSuppliedInTheirEpoch() throws Exception {
        crash();
        try (var log = open(CONFIG)) {
            assertEquals(List.of(2L, 3L), offsets(read(log, 2, 8, TestLogs.EPOCH)));
            assertEquals(List.of(4L, 5L, 6L, 7L), offsets(read(log, 4, 12, LAST_EPOCH)));
            assertEquals(List.of(8L, 9L), offsets(read(log, 8, 12, LAST_EPOCH)));
            assertEquals(new RepairAnswer.Absent(), read(log, 10, 12, LAST_EPOCH));
            assertEquals(new RepairAnswer.Absent(), read(log, 4, 6, TestLogs.EPOCH));
            assertEquals(new RepairAnswer.Absent(), read(log, 2, 6, LAST_EPOCH));
        }
    }

    @Test
    void aBatchBetweenDamageAndAnEndThatWasGivenUpIsSupplied() throws Exception {
        written(disk).close();
        flip(disk, 1, BatchFormat.CRC_AT, 0);
        flip(disk, 3, Long.BYTES - 3, 6);
        open(CONFIG).closeAndGiveUp(new Offset(6));

        try (var log = open(CONFIG)) {
            assertEquals(List.of(4L, 5L), offsets(read(log, 4, 6, LAST_EPOCH)));
        }
    }

    /// A power failure may leave other bad bytes there, and those are cut.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutSyncsAWrongBitBelowTheWatermarkIsRepaired(boolean isOneBit) throws IOException {
        crash();
        flip(disk, 0, BatchFormat.CRC_AT, 0);
        flip(disk, 2, BatchFormat.CRC_AT, 0);
        if (!isOneBit) {
            flip(disk, 2, BatchFormat.CRC_AT, 1);
        }
        var config = LogConfig.builder().durability(Durability.PAGE_CACHE).build();
        var hints = new LogHints(Optional.empty(), new Offset(10), LogHints.Prefix.MAY_BE_TORN, false);

        if (isOneBit) {
            var refusal = assertThrows(LogOpenException.class, () -> open(config, hints));
            var end = assertInstanceOf(LogOpenFailure.CorruptMiddle.class, refusal.failure())
                    .syncedEnd();
            try (var source = written(FaultyStorage.ofOneThread(2));
                    var closed = DamagedLog.open(disk, CrashRun.DIRECTORY, TestLogs.IDENTITY, config, end)
                            .orElseThrow()) {
                repair(closed.repair(), source);
            }
        }

        try (var log = open(config, hints)) {
            assertEquals(new Offset(isOneBit ? 10 : 4), log.logEndOffset());
        }
    }

    @Test
    void aRaisedBaseOffsetIsNotPassedOnAsAGapOfCompaction() throws Exception {
        crash();
        // The segment's last batch moves from offset 6 to 7.
        flip(disk, 3, Long.BYTES - 1, 0);
        try (var log = open(LogConfig.builder().compacted(true).build())) {
            assertEquals(List.of(4L, 5L), offsets(read(log, 4, 8, LAST_EPOCH)));
            assertEquals(new RepairAnswer.Absent(), read(log, 6, 7, LAST_EPOCH));
            assertEquals(new RepairAnswer.Absent(), read(log, 7, 9, LAST_EPOCH));
        }
    }
}
