package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.fault.LossMode;
import io.weirlog.record.BatchFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StoredLogTest {
    @Test
    void aRepairReachesTheBatchesBehindAHoleButNotALostEnd() throws IOException {
        var replayed = logWith(0, 2);

        assertEquals(1, replayed.end());
        assertEquals(3, replayed.endAfterRepairFrom(logWith(0, 1, 2, 3)));
    }

    @Test
    void replayedBatchesOfAnEpochThatAnOlderCopyLacksDoNotCount() throws IOException {
        var replayed = logWith(0, 1, 2);
        var whole = logWith(0, 1, 2);
        var older = EpochHistory.EMPTY.begin(new LeaderEpoch(0), Offset.ZERO);
        EpochFile.write(replayed.disk(), replayed.directory(), older);
        EpochFile.write(whole.disk(), whole.directory(), older.begin(new LeaderEpoch(1), new Offset(2)));

        assertEquals(2, replayed.endAfterRepairFrom(whole));
    }

    @Test
    void theNextStartNoticesEachDamagedTailThatLosesRecords() throws Exception {
        var disk = FaultyStorage.ofOneThread(1);
        var folder = Path.of("/a");
        var directory = folder.resolve("t-0");
        var identity = new PartitionIdentity("t", new TopicPartition(new TopicId(new UUID(1, 1)), 0));
        var config = LogConfig.builder().build();
        disk.createDirectories(folder);
        disk.syncDirectory(Path.of("/"));
        var journal = Journal.create(disk, folder, new Journal.Options(256 << 10, true, 7), Runnable::run);
        var log = PartitionLog.open(disk, directory, identity, config);
        // The journal gets the second and the third batch. The synced offset's file lags behind the last one.
        for (var offset = 0; offset < 4; offset++) {
            log.appendAsFollower(EmptyBatch.of(offset, offset + 1, new LeaderEpoch(0)));
            if (offset == 3 || !journal.sync(List.of(new Waiter(log))).isEmpty()) {
                log.sync();
            }
        }

        var noticed = 0;
        var random = new Random(1);
        for (var attempt = 0; attempt < 30; attempt++) {
            var left = disk.recoverAs(LossMode.ALL_LOST, 0);
            var _ = new StoredLog(left, directory).damageTail(random);
            JournalReplay.run(left, folder, false);
            try (var opened = PartitionLog.open(left, directory, identity, config)) {
                assertEquals(new Offset(4), opened.logEndOffset());
            } catch (LogOpenException e) {
                noticed++;
            }
        }
        assertTrue(noticed > 0);
    }

    @Test
    void aLogWhoseCreationLeftGarbageHasNothingSynced() throws IOException {
        var log = logWith();
        SyncedOffsetFile.createUnsynced(log.disk(), log.directory());
        try (var out = log.disk().openForWrite(log.directory().resolve(LogFileNames.SYNCED_OFFSET))) {
            // The garbage begins in the first slot's version.
            var garbage = new byte[17];
            new Random(1).nextBytes(garbage);
            out.write(15, ByteBuffer.wrap(garbage));
        }

        assertEquals(0, log.recordedSyncedEnd());
        assertEquals(Optional.empty(), log.damageTail(new Random(1)));

        var identity = new PartitionIdentity("t", new TopicPartition(new TopicId(new UUID(1, 1)), 0));
        try (var opened = PartitionLog.open(log.disk(), log.directory(), identity, LogConfig.defaults())) {
            assertEquals(Offset.ZERO, opened.logEndOffset());
        }
    }

    private record Waiter(PartitionLog log) implements SharedSync.Waiter {
        @Override
        public void synced(Offset end) {}

        @Override
        public void failed(IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static StoredLog logWith(long... offsets) throws IOException {
        var log = new StoredLog(FaultyStorage.ofOneThread(1), Path.of("/a/t-0"));
        log.disk().createDirectories(log.directory());
        try (var out = log.disk().openForWrite(LogFileNames.segmentFile(log.directory(), 0, LogFileNames.LOG))) {
            for (var offset : offsets) {
                out.write(offset * BatchFormat.HEADER_BYTES, EmptyBatch.of(offset, offset + 1, new LeaderEpoch(0)));
            }
        }
        return log;
    }
}
