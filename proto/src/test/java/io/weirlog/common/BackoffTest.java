package io.weirlog.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private final Backoff backoff = new Backoff(20, 250);

    @Test
    void doublesUpToItsBound() {
        assertEquals(
                List.of(20L, 20L, 40L, 80L, 160L, 250L),
                IntStream.rangeClosed(-1, 4).mapToObj(backoff::millis).toList());
    }

    @Test
    void staysAtItsBoundWhereAShiftWouldOverflow() {
        IntStream.range(4, 200).forEach(retries -> assertEquals(250, backoff.millis(retries)));
        assertEquals(250, backoff.millis(Integer.MAX_VALUE));
    }

    @Test
    void aGradualDelayIsAtMostAQuarterOfTheTimeSoFar() {
        long waitedMillis = 0;
        for (int retries = 0; retries < 30; retries++) {
            long millis = backoff.gradualMillis(retries);
            assertTrue(millis >= 20 && millis <= 21 + waitedMillis / 4, millis + " ms after " + waitedMillis);
            waitedMillis += millis;
        }
        assertEquals(250, backoff.gradualMillis(12));
        assertEquals(250, backoff.gradualMillis(Integer.MAX_VALUE));
    }

    @Test
    void jitterCoversTheUpperHalf() {
        var random = new SplittableRandom(1);
        var drawn = IntStream.range(0, 1_000)
                .mapToLong(each -> backoff.jitteredMillis(1, random))
                .summaryStatistics();
        assertEquals(20, drawn.getMin());
        assertEquals(40, drawn.getMax());
    }
}
