package io.weirlog.server.grpc.queue;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SuspectTurnsTest {
    @Test
    void slowJobsStarveNeitherASuspectNorTheOthers() {
        long jobNanos = TimeUnit.MINUTES.toNanos(10);
        long step = SuspectTurns.PATIENCE_NANOS_MIN;
        var turns = new SuspectTurns();
        long now = 0;
        while (true) {
            turns.leased(now);
            long waited = 0;
            while (waited < jobNanos && !turns.givesUp(now + waited)) {
                waited += step;
            }
            if (waited == jobNanos) {
                break;
            }
            now += 2 * waited;
            assertTrue(turns.beginTake(now - 1));
            assertFalse(turns.beginTake(now));
            assertTrue(now < 4 * jobNanos, "the suspect starves");
        }
        turns.drained(now + jobNanos, true);
        assertTrue(turns.beginTake(now + 2 * jobNanos));
        turns.idle();
        assertFalse(turns.beginTake(now + 2 * jobNanos));
    }
}
