package io.weirlog.metadata.core;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import io.weirlog.metadata.command.HistoryRequest;
import io.weirlog.metadata.controller.ColdStart;
import org.junit.jupiter.api.Test;

class ColdStartTest extends RecoveryScenario {
    private final ColdStart start = new ColdStart(9_000);

    private void begin(int level, boolean... eras) {
        cluster.raiseLevel(level);
        for (boolean isCold : eras) {
            cluster.accepted(command(new HistoryRequest.BeginEra(isCold)));
        }
        start.heard(image(), new BrokerId(1), 100);
        start.heard(image(), new BrokerId(2), 2_000);
    }

    @Test
    void theWaitEndsWithTheLastBroker() {
        begin(5, true);
        assertTrue(start.holds(image(), 2_000));
        start.heard(image(), new BrokerId(3), 2_001);
        assertFalse(start.holds(image(), 2_001));
    }

    @Test
    void anAbsentBrokerCostsThreeSecondsOnce() {
        begin(5, true);
        assertTrue(start.holds(image(), 3_099));
        start.heard(image(), new BrokerId(1), 3_100);
        assertFalse(start.holds(image(), 3_100));
    }

    @Test
    void aRecoveryHasItsOwnWait() {
        begin(5, true);
        cluster.accepted(force(NOW));
        assertFalse(start.holds(image(), 2_000));
    }

    @Test
    void aFailoverDoesNotWait() {
        begin(5, true, false);
        assertFalse(start.holds(image(), 2_000));
    }

    @Test
    void anOlderFeatureLevelDoesNotWait() {
        begin(4, true);
        assertFalse(start.holds(image(), 2_000));
    }
}
