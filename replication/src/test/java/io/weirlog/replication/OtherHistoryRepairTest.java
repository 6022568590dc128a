package io.weirlog.replication;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.common.BrokerId;
import io.weirlog.log.OffsetRange;
import io.weirlog.log.RepairAnswer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Repairs of broker 3 while broker 2, which it would ask first, has a log of another metadata history.
@Tag("slow")
class OtherHistoryRepairTest extends DamagedReplicas {
    private final Set<BrokerId> asked = ConcurrentHashMap.newKeySet();
    private final AtomicInteger failuresOfOne = new AtomicInteger();

    private void recordRequests() {
        var connected = transport(THREE).repairs;
        transport(THREE).repairs = (replica, request) -> {
            asked.add(replica);
            return replica.equals(ONE) && failuresOfOne.getAndDecrement() > 0
                    ? new RepairAnswer.Unavailable()
                    : connected.apply(replica, request);
        };
    }

    private void startWithClosedLog(Set<BrokerId> foreign) throws Exception {
        write();
        stop(THREE);
        forceScan(THREE);
        flip(THREE, ACTIVE, 0, batchBytes - 5);
        controller().review(foreign, Set.of());
        start(THREE);
    }

    private void assertWaitsForConsent(RepairAnswer ofLeader) throws Exception {
        startWithClosedLog(Set.of(THREE));
        var refusals = new AtomicInteger();
        transport(THREE).repairs = (replica, _) -> {
            if (!replica.equals(ONE)) {
                return new RepairAnswer.Unavailable();
            }
            refusals.incrementAndGet();
            return ofLeader;
        };
        controller().restartWith(List.of(ONE));
        await(() -> refusals.get() > 2);

        assertEquals(
                List.of(OffsetRange.of(ACTIVE, ACTIVE + 2)),
                broker(THREE).repairs().skipLost(ID, OffsetRange.of(0, END)));
        awaitRepaired(THREE, 1);
        await(() -> broker(THREE).hosted().soundLog(ID).isPresent());
        assertEquals(List.of(), broker(THREE).disks().keptTails());
    }

    private void repairClosedLog(Set<BrokerId> foreign) throws Exception {
        startWithClosedLog(foreign);
        recordRequests();
        controller().restartWith(List.of(ONE));
        awaitRepaired(THREE, 1);
    }

    @Test
    void aDiscardedLogSuppliesNothingBeforeItsBrokerHasSetItAside() throws Exception {
        write();
        withoutController.add(TWO);
        controller().review(Set.of(), Set.of(TWO));
        appended(ONE);
        recordRequests();
        flip(THREE, OLD, 0, batchBytes - 5);

        report(THREE, OLD);

        awaitRepaired(THREE, 1);
        assertEquals(Set.of(ONE), asked);
    }

    @Test
    void aClosedLogPrefersItsOwnHistory() throws Exception {
        repairClosedLog(Set.of(TWO));

        assertEquals(Set.of(ONE), asked);
    }

    @Test
    void aClosedLogWaitsForAReplicaOfItsHistory() throws Exception {
        failuresOfOne.set(2);

        repairClosedLog(Set.of(TWO));

        assertEquals(Set.of(ONE), asked);
    }

    @Test
    void aClosedLogDoesNotWaitForEverForAReplicaOfItsHistory() throws Exception {
        failuresOfOne.set(Integer.MAX_VALUE);

        repairClosedLog(Set.of(TWO));

        assertEquals(Set.of(ONE, TWO), asked);
    }

    @Test
    void aClosedLogThatIsAloneInItsHistoryDoesNotWaitForEver() throws Exception {
        repairClosedLog(Set.of(THREE));

        assertEquals(Set.of(TWO), asked);
    }

    @Test
    void aLeaderOfAnotherHistoryDoesNotCutAClosedLog() throws Exception {
        assertWaitsForConsent(new RepairAnswer.Absent());
    }

    @Test
    void aLeaderOfAnotherHistoryDoesNotReplaceAClosedLog() throws Exception {
        assertWaitsForConsent(new RepairAnswer.Declined());
    }
}
