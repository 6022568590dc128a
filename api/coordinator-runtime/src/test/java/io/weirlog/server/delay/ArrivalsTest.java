package io.weirlog.server.delay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ArrivalsTest {
    @Test
    void fewSamplesBoundTheRecordsAfterAnOffsetClosely() {
        var arrivals = new Arrivals();
        for (long end = 1; end <= 5_000; end++) {
            arrivals.add(end, 2 * end);
        }
        for (long offset = 0; offset < 5_000; offset += 333) {
            long excess = arrivals.recordsFrom(offset) - 2 * (5_000 - offset);
            assertTrue(excess >= 0 && excess < 100, offset + ": " + excess);
        }
        assertEquals(0, arrivals.recordsFrom(5_000));
    }
}
