package io.weirlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ProcessorUseTest {
    private final ProcessorUse before = ProcessorUse.parse("cpu  100 0 100 100 100 0 0 100 0 0");

    @Test
    void waitingForADiskIsIdleTime() {
        var after = ProcessorUse.parse("cpu  130 0 110 105 155 0 0 100 30 0");
        assertEquals(40, after.busyPercentSince(before));
        assertFalse(after.isFullSince(before));
    }

    @Test
    void timeThatTheHypervisorTookFillsTheProcessors() {
        assertTrue(ProcessorUse.parse("cpu  130 0 110 110 100 0 0 150 0 0").isFullSince(before));
    }
}
