package io.weirlog.replication.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ReassignmentThrottleTest {
    private static final long MILLI = 1_000_000;

    private long now;

    @Test
    void givesOutTheRateHoweverOftenItIsAsked() {
        for (int seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            long perSecond = 1_000 + random.nextLong(random.nextBoolean() ? 100 : 10_000_000_000L);
            now = random.nextLong(1_000_000);
            long begun = now;
            var throttle = new ReassignmentThrottle(perSecond, () -> now);
            long given = 0;
            while (now - begun < 20_000 * MILLI) {
                now += random.nextLong(150 * MILLI);
                given += throttle.take();
                double most = perSecond * ((now - begun) / 1e9);
                assertTrue(given <= most + 1, "seed " + seed + ": " + given + " of " + most);
                assertTrue(given >= most * 0.999 - 50, "seed " + seed + ": " + given + " of " + most);
            }
        }
    }

    @Test
    void keepsNoMoreThanItsBound() {
        var throttle = new ReassignmentThrottle(1_000, () -> now);
        now = 3_600_000 * MILLI;
        assertEquals(200, throttle.take());
        assertEquals(0, throttle.take());
        now += 100 * MILLI;
        assertEquals(100, throttle.take());
    }
}
