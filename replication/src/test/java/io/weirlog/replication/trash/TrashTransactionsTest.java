package io.weirlog.replication.trash;

import static io.weirlog.record.TransactionMarker.Outcome.ABORT;
import static io.weirlog.record.TransactionMarker.Outcome.COMMIT;
import static io.weirlog.replication.trash.TrashedLog.DAY;
import static io.weirlog.replication.trash.TrashedLog.DELETED;
import static io.weirlog.replication.trash.TrashedLog.ID;
import static io.weirlog.replication.trash.TrashedLog.ROOT;
import static io.weirlog.replication.trash.TrashedLog.offsets;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.log.TrashReader;
import io.weirlog.log.fault.FaultyStorage;
import io.weirlog.record.RecordBatch;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TrashTransactionsTest {
    private final FaultyStorage disk = FaultyStorage.ofOneThread(1);

    @Test
    void onlyCommittedTransactionsAreReadWhereverTheirMarkersLie() throws Exception {
        var one = new TrashedLog(disk, ROOT).open();
        for (var producer = 1; producer <= 4; producer++) {
            one.append(one.nowMillis, producer);
        }
        one.end(1, ABORT);
        one.log().roll();
        one.append(one.nowMillis, -1);
        one.end(2, COMMIT);
        one.end(3, ABORT);

        one.deleteBefore(11);
        assertThrows(TrashReader.UndecidedException.class, one::read, "producer 4 may still commit");

        one.follow(DELETED, 0);
        one.deleteLog();
        assertEquals(List.of(2L, 3L, 9L, 10L), one.read());
        var beforeTheCommit = one.holdings.read(ID, 0, 8, 1 << 20, OptionalLong.of(11));
        assertEquals(List.of(), beforeTheCommit.batches());
    }

    /// The marker at offset 9 was written, but not replicated.
    @Test
    void aDeletedLogNamesItsUnendedTransactionsAndReadsTheCommittedOnes() throws Exception {
        var one = new TrashedLog(disk, ROOT).open();
        one.append(one.nowMillis, 1);
        one.end(1, ABORT);
        one.append(one.nowMillis, 2);
        one.log().roll();
        one.append(one.nowMillis, 1);
        one.append(one.nowMillis, 2);
        one.end(1, COMMIT);
        one.follow(DELETED, 0);
        one.deleteLog();

        assertEquals(List.of("1 from 5", "2 from 3"), unended(one, 9));
        assertEquals(List.of("2 from 3"), unended(one, 10));
        assertEquals(List.of("1 from 0"), unended(one, 2));
        assertEquals(List.of(5L), baseOffsets(one, Set.of(1L)));
        assertEquals(List.of(3L, 7L), baseOffsets(one, Set.of(2L)));
    }

    private static List<String> unended(TrashedLog log, long end) throws IOException {
        return log.holdings.unended(ID, end).stream()
                .map(one -> one.producerId() + " from " + one.transactionStart().orElseThrow())
                .toList();
    }

    private static List<Long> baseOffsets(TrashedLog log, Set<Long> committed) throws IOException {
        return log.holdings.read(ID, 0, 9, 1 << 20, OptionalLong.of(9), committed).batches().stream()
                .map(batch -> RecordBatch.of(batch).baseOffset())
                .toList();
    }

    @Test
    void deletedRecordsOfAnOpenTransactionAreReadOnceItHasEnded() throws Exception {
        var one = new TrashedLog(disk, ROOT).open();
        one.append(one.nowMillis, 1);
        one.append(one.nowMillis, 2);
        one.log().roll();
        one.deleteBefore(4);
        one.end(1, ABORT);
        assertThrows(TrashReader.UndecidedException.class, one::read);

        one.end(2, COMMIT);

        assertEquals(offsets(2, 4), one.read());
    }

    /// Offsets 0 and 1 are in the trash, and so are the two later segments up to their marker.
    private TrashedLog withSegmentsForAMarker() throws IOException {
        var one = new TrashedLog(disk, ROOT).open();
        one.append(one.nowMillis, 1);
        one.log().roll();
        one.append(one.nowMillis, -1);
        one.log().roll();
        one.end(1, COMMIT);
        one.log().roll();
        one.append(one.nowMillis, -1);
        one.log().roll();
        one.deleteBefore(2);

        one.follow(new TrashPolicy.Internal(), 0);
        one.deleteBefore(7);
        one.upkeep.expire();
        return one;
    }

    @Test
    void theTrashTakesTheSegmentsUpToAMarkerThatItNeeds() throws Exception {
        var one = withSegmentsForAMarker();

        assertEquals(List.of("0-2"), one.held());
        assertEquals(offsets(0, 2), one.read());
        assertEquals(3, one.trash.items(ID).segments().size());
        one.nowMillis += 2 * DAY;
        one.upkeep.expire();
        assertEquals(List.of(), one.trash.items(ID).segments());
    }

    @Test
    void anErasureReachesTheSegmentsThatAreKeptForAMarker() throws Exception {
        var one = withSegmentsForAMarker();

        one.follow(new TrashPolicy.Internal(), 3);
        one.erase(3);

        assertEquals(List.of(), one.trash.items(ID).segments());
        assertEquals(
                List.of(), one.onDisk().stream().filter(offset -> offset < 3).toList());
    }

    @Test
    void theTrashTakesARewrittenSegmentThatHasAMarker() throws Exception {
        var one = new TrashedLog(disk, ROOT).open();
        one.append(one.nowMillis, -1);
        one.append(one.nowMillis, 1);
        one.end(1, COMMIT);
        one.log().roll();
        one.append(one.nowMillis, -1);
        one.deleteBefore(4);
        one.follow(TrashedLog.UNLIMITED, 2);
        one.erase(2);
        assertEquals(offsets(2, 4), one.read());

        one.follow(new TrashPolicy.Internal(), 2);
        one.deleteBefore(5);
        one.erase(2);

        assertEquals(offsets(2, 4), one.read());
        assertEquals(
                List.of(), one.onDisk().stream().filter(offset -> offset < 2).toList());
    }

    @Test
    void compactionKeepsTheMarkerOfATransactionInTheTrash() throws Exception {
        var one = new TrashedLog(disk, ROOT);
        one.config.compacted(true);
        one.open().append(one.nowMillis, 1);
        one.log().roll();
        one.end(1, ABORT);
        one.deleteBefore(2);

        for (var days = 0; days < 6; days += 2) {
            one.append(one.nowMillis, 1);
            one.end(1, COMMIT);
            one.log().roll();
            one.compactAt(one.nowMillis + days * DAY);
        }

        assertEquals(List.of("0-2"), one.held());
        assertEquals(List.of(), one.read());
    }
}
