package io.weirlog.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.LeaderEpoch;
import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.record.BatchFormat;
import java.io.IOException;
import java.nio.file.Path;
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
