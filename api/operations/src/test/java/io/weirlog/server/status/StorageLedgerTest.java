package io.weirlog.server.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.access.CapacityKey;
import io.weirlog.metadata.access.CapacityQuotas.TopicLimit;
import io.weirlog.metadata.access.CapacitySubject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StorageLedgerTest {
    private static final List<TopicLimit> LIMITS = List.of(limit(100));

    private final StorageLedger ledger = new StorageLedger();

    private static TopicLimit limit(long max) {
        return new TopicLimit(new CapacitySubject.Topics("shop-"), CapacityKey.STORED_BYTES, max, Optional.empty());
    }

    private void report(int broker, long metadataIndex, long bytes) {
        ledger.report(new BrokerId(broker), metadataIndex, Map.of("shop-", bytes, "bank-", 1_000L));
    }

    private TopicQuotaUse settle(long nowNanos) {
        return ledger.settle(LIMITS, _ -> true, nowNanos).getFirst();
    }

    @Test
    void theBrokersCountTogether() {
        report(1, 7, 60);
        report(2, 7, 39);
        assertEquals(new TopicQuotaUse(limit(100), 99, false), settle(0));
        report(2, 7, 40);
        assertEquals(new TopicQuotaUse(limit(100), 100, true), settle(0));
        report(1, 8, 60);
        assertTrue(settle(1).full());
        report(1, 8, 0);
        assertFalse(settle(2).full());
    }

    @Test
    void aPartitionThatTwoLeadersReportRefusesNothing() {
        report(1, 7, 60);
        report(2, 8, 60);
        assertFalse(settle(0).full());
        report(1, 8, 0);
        assertFalse(settle(1).full());
        report(1, 9, 60);
        assertFalse(settle(StorageLedger.CONFIRM_NANOS).full(), "the next move begins its own wait");
    }

    @Test
    void metadataThatKeepChangingOnlyDelayTheRefusal() {
        report(1, 7, 60);
        report(2, 8, 60);
        assertFalse(settle(5).full());
        assertFalse(settle(4 + StorageLedger.CONFIRM_NANOS).full());
        assertTrue(settle(5 + StorageLedger.CONFIRM_NANOS).full());
    }

    @Test
    void aSilentBrokerCountsUntilItIsOutOfService() {
        report(1, 7, 60);
        report(2, 7, 30);
        assertEquals(90, settle(Duration.ofHours(1).toNanos()).used());
        report(2, 8, 90);
        assertEquals(
                List.of(new TopicQuotaUse(limit(100), 90, false)), ledger.settle(LIMITS, id -> id.value() != 1, 0));
    }

    @Test
    void aChangedLimitAppliesAtOnceAndADeletedOneLeavesNothing() {
        report(1, 7, 100);
        assertTrue(settle(0).full());
        assertFalse(ledger.settle(List.of(limit(101)), _ -> true, 0).getFirst().full());
        assertEquals(List.of(), ledger.settle(List.of(), _ -> true, 0));
        assertEquals(0, settle(0).used());
    }
}
