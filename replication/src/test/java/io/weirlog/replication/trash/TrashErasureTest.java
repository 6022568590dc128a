package io.weirlog.replication.trash;

import static io.weirlog.replication.trash.TrashedLog.UNLIMITED;
import static io.weirlog.replication.trash.TrashedLog.offsets;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.log.inspect.LogFiles;
import io.weirlog.log.inspect.LogVerifier;
import io.weirlog.log.storage.FileStorage;
import io.weirlog.memory.Holder;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatchBuilder;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrashErasureTest {
    private final FaultyStorage disk = FaultyStorage.ofOneThread(1);

    @Test
    void aFullNodeKeepsASegmentAndErasesItsLargeBatchLater() throws Exception {
        var one = new TrashedLog(new FaultyStorage(1), TrashedLog.ROOT).open();
        var large = new RecordBatchBuilder(Compression.ZSTD, 128);
        large.append(one.nowMillis, null, new byte[6 << 20], List.of());
        large.append(one.nowMillis, null, new byte[1], List.of());
        one.log().append(List.of(large.build()), TrashedLog.EPOCH, one.nowMillis);
        one.fill(1);
        one.deleteBefore(2);
        one.follow(TrashedLog.UNLIMITED, 1);
        var heap = one.account.heap();
        heap.charge(Holder.GROUPS, heap.room());

        one.erase(1);
        assertTrue(one.upkeep.isErasing(_ -> true));

        heap.release(Holder.GROUPS, heap.room());
        one.nowMillis += 30_000;
        one.erase(1);
        assertFalse(one.upkeep.isErasing(_ -> true));
        assertEquals(List.of("1-2"), one.held());
    }

    @Test
    void erasedRecordsLeaveAllFilesAndLaterOnesStayInTheTrash() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(27);

        for (var before : List.of(13, 23, 27)) {
            one.follow(UNLIMITED, before);
            assertFalse(one.log().erasure().isDone(new Offset(before)));
            one.erase(before);

            assertTrue(one.log().erasure().isDone(new Offset(before)));
            assertFalse(one.upkeep.isErasing(_ -> true));
            assertEquals(offsets(before, 30), one.onDisk());
            assertEquals(offsets(before, 27), one.read());
        }
    }

    @Test
    void anErasedLogPassesTheOfflineCheck(@TempDir Path root) throws Exception {
        var one = new TrashedLog(new FileStorage(), root).open();
        one.fill(2);
        one.deleteBefore(15);
        one.follow(UNLIMITED, 13);
        one.erase(13);
        one.log().close();

        var logs = LogFiles.find(root);

        assertEquals(
                List.of(one.log().directory()),
                logs.stream().map(LogFiles::directory).toList());
        assertEquals(List.of(), LogVerifier.verify(logs.getFirst(), false, _ -> {}));
    }

    @Test
    void erasingNeverTouchesRecordsThatReadersCanSee() throws Exception {
        var one = TrashedLog.ofThreeSegments(disk);
        one.deleteBefore(4);
        one.follow(UNLIMITED, 20);

        one.erase(20);

        assertEquals(offsets(4, 30), one.onDisk());
        assertFalse(one.log().erasure().isDone(new Offset(20)));
    }
}
