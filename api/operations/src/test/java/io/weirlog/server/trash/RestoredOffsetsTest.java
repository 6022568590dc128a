package io.weirlog.server.trash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.trash.RestoredOffsets.QueueStart;
import io.weirlog.server.trash.RestoredOffsets.Span;
import io.weirlog.storage.v1.QueueLossRecord;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoredOffsetsTest {
    private static final RestoredOffsets COPY = new RestoredOffsets(0, 10, List.of());

    @Test
    void aSecondCopyRepeatsNoJobOfTheFirstAndCountsThoseThatItSkips() {
        assertFalse(COPY.isWithin(new Span(4, 10)));
        assertEquals(new QueueStart(10, 10, 4, 0, 0), start(lost(0, 10), new Span(4, 10), false));

        assertFalse(COPY.isWithin(new Span(0, 4)));
        assertEquals(new QueueStart(4, 0, 0, 0, 0), start(lost(0, 10), new Span(0, 4), false));

        assertTrue(COPY.isWithin(new Span(0, 10)));
        assertEquals(new QueueStart(10, 0, 0, 0, 0), start(lost(0, 10), new Span(0, 10), false));
    }

    @Test
    void aSecondCopyRunsTheJobsFromWhichItMeetsNoneOfTheFirst() {
        assertEquals(new QueueStart(6, 6, 3, 0, 0), start(lost(0, 10), new Span(3, 6), false));
        assertEquals(new QueueStart(0, 0, 0, 0, 0), start(lost(0, 10), new Span(10, 15), false));

        var loss = lost(0, 4);
        loss.addRangesBuilder().setFromOffset(6).setToOffset(8);
        assertEquals(new QueueStart(6, 0, 0, 2, 0), start(loss, new Span(0, 4), false));
    }

    @Test
    void routineRecordsInADeletedTopicDoNotRunAgain() {
        var loss = lost(0, 3);
        loss.addRangesBuilder().setFromOffset(7).setToOffset(Long.MAX_VALUE);

        assertEquals(new QueueStart(7, 7, 3, 0, 0), start(loss, Span.NONE, true));
    }

    @Test
    void aResumedCopyHasTheRecordsThatTheTrashHasFreed() {
        var gaps = List.of(new TrashedPartition.Gap(0, 6, true), new TrashedPartition.Gap(6, 8, false));
        var planned = new TrashedPartition(0, 10, List.of(), gaps, false, false);

        assertEquals(2, new RestoredOffsets(0, 10, planned.gapsOfCopy(7)).missing(0, 10));
        assertEquals(4, new RestoredOffsets(0, 10, planned.gapsOfCopy(4)).missing(0, 10));
    }

    private static QueueLossRecord.Builder lost(long from, long to) {
        var loss = QueueLossRecord.newBuilder();
        loss.addRangesBuilder().setFromOffset(from).setToOffset(to);
        return loss;
    }

    private static QueueStart start(QueueLossRecord.Builder loss, Span taken, boolean isDeleted) {
        return COPY.queueStart(Optional.empty(), loss.build(), taken, isDeleted);
    }
}
