package io.weirlog.replication;

import static io.weirlog.testing.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.log.LogConfig;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import io.weirlog.record.BatchFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Repairs after broker 2 alone has given up its first two batches. Broker 3 asks it first.
class SkippedOffsetsTest extends DamagedReplicas {
    private void skipAtSecondBroker(boolean compacted) throws Exception {
        write(LogConfig.builder().segmentBytes(900).compacted(compacted).build());
        var connected = transport(TWO).repairs;
        transport(TWO).repairs = (_, _) -> new RepairAnswer.Unavailable();
        flip(TWO, OLD, 0, batchBytes - 5);
        flip(TWO, OLD, 1, batchBytes - 5);
        report(TWO, OLD);
        await(() -> !broker(TWO).repairs().skipLost(ID, OffsetRange.of(0, END)).isEmpty());
        awaitRepaired(TWO, 1);
        transport(TWO).repairs = connected;
    }

    private void damageAndRepairThirdBroker() throws Exception {
        flip(THREE, OLD, 0, batchBytes - 5);
        flip(THREE, OLD, 1, batchBytes - 5);
        report(THREE, OLD);
        awaitRepaired(THREE, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairPrefersTheReplicaThatHasTheRecords(boolean compacted) throws Exception {
        skipAtSecondBroker(compacted);

        damageAndRepairThirdBroker();

        assertArrayEquals(segment(ONE), segment(THREE));
    }

    @Test
    @Tag("long")
    void aDamagedReplicaSuppliesTheRestOfTheSkippedRecords() throws Exception {
        skipAtSecondBroker(false);
        transport(ONE).repairs = (_, _) -> new RepairAnswer.Unavailable();
        flip(ONE, OLD, 0, batchBytes - 5);

        damageAndRepairThirdBroker();

        assertEquals(BatchFormat.HEADER_BYTES + 2 * batchBytes, segment(THREE).length);
    }

    @Test
    @Tag("long")
    void aDamagedEmptyBatchIsRepairedWithAnEmptyOne() throws Exception {
        skipAtSecondBroker(false);
        transport(THREE).repairs = (_, request) -> transport(ONE).repairs.apply(TWO, request);
        damageAndRepairThirdBroker();
        flip(TWO, OLD, 0, BatchFormat.CRC_AT);

        report(TWO, OLD);

        awaitRepaired(TWO, 2);
        assertArrayEquals(segment(THREE), segment(TWO));
    }

    @Test
    @Tag("long")
    void skippedOffsetsWaitForNoAbsentReplica() throws Exception {
        skipAtSecondBroker(false);
        var connected = transport(THREE).repairs;
        transport(THREE).repairs = (replica, request) ->
                replica.equals(ONE) ? new RepairAnswer.Unavailable() : connected.apply(replica, request);

        damageAndRepairThirdBroker();

        assertArrayEquals(segment(TWO), segment(THREE));
    }
}
