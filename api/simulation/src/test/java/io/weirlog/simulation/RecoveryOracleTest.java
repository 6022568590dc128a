package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.SkippedEpochs;
import io.weirlog.metadata.image.Recovery;
import io.weirlog.record.Compression;
import io.weirlog.record.RecordBatch;
import io.weirlog.record.RecordBatchBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryOracleTest {
    private static final SkippedEpochs LEAP = new SkippedEpochs(3, 1_000_000);
    private static final int LEAPT = 1_000_005;

    /// The log of a leader whose last record no follower has.
    private static final List<RecordBatch> OLD = List.of(batch(0, 3), batch(1, 3));

    @Test
    void batchesBehindATornUnsyncedSegmentAreNotOwed() {
        var torn = List.of(batch(0, 3), batch(2, 3), batch(3, 3));
        assertEquals(torn.subList(0, 1), RecoveryOracle.beforeTear(torn, 1));
        assertEquals(OLD, RecoveryOracle.beforeTear(OLD, 0));
    }

    @Test
    void batchesBehindASyncedGapStayOwed() {
        var damaged = List.of(batch(0, 3), batch(2, 3));
        assertEquals(damaged, RecoveryOracle.beforeTear(damaged, 2));
    }

    @Test
    void aLeapExplainsAConflictOverOverruledRecords() {
        assertTrue(isExplained(batch(1, LEAPT), LEAP));
    }

    @Test
    void aLeapExplainsNoConflictWithAPrefix() {
        assertFalse(isExplained(batch(2, LEAPT), LEAP));
    }

    @Test
    void aLeapExplainsNoOtherElection() {
        assertFalse(isExplained(batch(1, 4), SkippedEpochs.NONE));
        assertFalse(isExplained(batch(1, 4), new SkippedEpochs(4, LEAP.count())));
        assertFalse(isExplained(batch(1, LEAPT), SkippedEpochs.NONE));
        assertFalse(isExplained(batch(1, LEAPT + Recovery.EPOCH_MARGIN), LEAP));
    }

    private static boolean isExplained(RecordBatch firstOfLaterEpoch, SkippedEpochs leap) {
        return LeapConflicts.isOverruledAfterLeap(OLD, List.of(firstOfLaterEpoch), List.of(leap));
    }

    private static RecordBatch batch(long offset, int epoch) {
        var builder = new RecordBatchBuilder(Compression.NONE, 128);
        builder.append(0, null, new byte[1], List.of());
        var bytes = builder.build();
        RecordBatch.stampBaseOffset(bytes, bytes.position(), offset);
        RecordBatch.stampLeaderEpoch(bytes, bytes.position(), epoch);
        return RecordBatch.of(bytes);
    }
}
