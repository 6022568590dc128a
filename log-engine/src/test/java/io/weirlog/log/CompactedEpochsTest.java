package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.log.storage.SmallFiles;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whoever copies a compacted log must not believe that an epoch lasted longer than it did: as a leader it would
/// take the uncommitted end of a former leader's log for a part of its own.
class CompactedEpochsTest {
    private static final LeaderEpoch FIRST = new LeaderEpoch(1);
    private static final LeaderEpoch SECOND = new LeaderEpoch(2);
    private static final LogConfig CONFIG =
            LogConfig.builder().compacted(true).deleting(false).build();

    @TempDir
    Path directory;

    private static void append(PartitionLog log, LeaderEpoch epoch, String record) throws Exception {
        log.append(List.of(CompactionTest.batch(Compression.NONE, record)), epoch, TestLogs.NOW);
    }

    /// The second epoch begins at offset 1, and compaction replaces its first records.
    private PartitionLog compacted() throws Exception {
        var log = TestLogs.open(directory.resolve("leader"), CONFIG);
        log.beginEpoch(FIRST);
        append(log, FIRST, "a=1");
        log.beginEpoch(SECOND);
        append(log, SECOND, "b=1");
        append(log, SECOND, "b=2");
        append(log, SECOND, "b=3");
        log.roll();
        CompactionTest.clean(log, TestLogs.NOW);
        return log;
    }

    private static ByteBuffer bytesOf(PartitionLog log) throws Exception {
        try (var slice = TestLogs.slice(log, Offset.ZERO, 1 << 20, log.logEndOffset())) {
            return TestLogs.bytes(slice);
        }
    }

    @Test
    void aCopyKnowsWhereEachEpochBegan() throws Exception {
        try (var leader = compacted();
                var copy = TestLogs.open(directory.resolve("copy"), CONFIG)) {
            copy.appendAsFollower(bytesOf(leader));
            assertEquals(new EpochEnd(FIRST, new Offset(1)), leader.endOffsetForEpoch(FIRST));
            assertEquals(new EpochEnd(FIRST, new Offset(1)), copy.endOffsetForEpoch(FIRST));
        }
    }

    /// With an earlier end, the copy would as a leader make a returning replica cut committed records (R13).
    @Test
    void aCopyKnowsWhereAnEpochEndedWhoseLastRecordsWereReplaced() throws Exception {
        try (var leader = TestLogs.open(directory.resolve("leader"), CONFIG);
                var copy = TestLogs.open(directory.resolve("copy"), CONFIG)) {
            leader.beginEpoch(FIRST);
            append(leader, FIRST, "a=1");
            append(leader, FIRST, "b=1");
            append(leader, FIRST, "b=2");
            leader.beginEpoch(SECOND);
            append(leader, SECOND, "b=3");
            leader.roll();
            CompactionTest.clean(leader, TestLogs.NOW);

            copy.appendAsFollower(bytesOf(leader));

            assertEquals(new EpochEnd(FIRST, new Offset(3)), copy.endOffsetForEpoch(FIRST));
        }
    }

    /// As logs are that were compacted before such batches were kept.
    private static ByteBuffer withoutFirstOfSecondEpoch(ByteBuffer batches) throws Exception {
        var left = ByteBuffer.allocate(batches.remaining());
        var rest = batches.duplicate();
        while (rest.hasRemaining()) {
            var batch = RecordBatch.parse(rest);
            if (batch.baseOffset() != 1) {
                left.put(batch.slice());
            }
            rest.position(rest.position() + batch.sizeBytes());
        }
        return left.flip();
    }

    @Test
    void whereTheFirstBatchIsMissingTheEpochBeganNoLaterThanTheGap() throws Exception {
        var directoryOfCopy = directory.resolve("copy");
        try (var leader = compacted();
                var copy = TestLogs.open(directoryOfCopy, CONFIG)) {
            copy.appendAsFollower(withoutFirstOfSecondEpoch(bytesOf(leader)));
            assertEquals(new EpochEnd(FIRST, new Offset(1)), copy.endOffsetForEpoch(FIRST));
        }
        // Built anew from the batches it says the same.
        var storage = new FileStorage();
        storage.delete(directoryOfCopy.resolve(LogFileNames.EPOCHS));
        try (var copy = TestLogs.open(directoryOfCopy, CONFIG)) {
            assertEquals(new EpochEnd(FIRST, new Offset(1)), copy.endOffsetForEpoch(FIRST));
        }
    }

    /// An older program noted them from the first batch on that it got.
    @Test
    void epochsThatWereNotedTooLateAreMended() throws Exception {
        var directoryOfCopy = directory.resolve("copy");
        try (var leader = compacted();
                var copy = TestLogs.open(directoryOfCopy, CONFIG)) {
            copy.appendAsFollower(withoutFirstOfSecondEpoch(bytesOf(leader)));
        }
        var storage = new FileStorage();
        SmallFiles.replace(storage, directoryOfCopy.resolve(LogFileNames.EPOCHS), "0\n2\n1 0\n2 3\n");
        storage.delete(directoryOfCopy.resolve(LogFileNames.DROPPED_DELETES));
        try (var copy = TestLogs.open(directoryOfCopy, CONFIG)) {
            assertEquals(new EpochEnd(FIRST, new Offset(1)), copy.endOffsetForEpoch(FIRST));
        }
    }
}
