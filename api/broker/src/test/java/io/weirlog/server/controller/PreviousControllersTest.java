package io.weirlog.server.controller;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PreviousControllersTest {
    private final PreviousControllers former = new PreviousControllers(3_000);

    private void active(long fromMillis, long toMillis) {
        for (long now = fromMillis; now <= toMillis; now += 50) {
            former.seen(now, false);
        }
    }

    @Test
    void brokersHaveFoundOneThatWasActiveForLong() {
        assertFalse(former.isTakeOver(0));
        active(1_000, 1_900);
        assertFalse(former.isTakeOver(2_000));
        active(2_500, 10_000);
        assertTrue(former.isTakeOver(11_000));
    }

    @Test
    void aControllerThatSucceedsItselfTakesNothingOver() {
        active(0, 10_000);
        former.seen(10_050, true);
        assertFalse(former.isTakeOver(10_700));

        active(10_800, 12_000);
        assertTrue(former.isTakeOver(12_500));
    }

    @Test
    void afterAnOutageTheyLookAnew() {
        active(0, 10_000);
        assertFalse(former.isTakeOver(13_000));
        active(600_000, 600_500);
        assertFalse(former.isTakeOver(600_900), "the first one after it was lost at once");
    }
}
