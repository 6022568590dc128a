package io.weirlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoundRatiosTest {
    @Test
    void aSlowRoundOfBothChangesNothing() {
        assertEquals(
                new RoundRatios(0.5, 0.5, 0.5, 3), RoundRatios.of(List.of(50.0, 1.0, 40.0), List.of(100.0, 2.0, 80.0)));
    }

    /// As in the tables of the sign test.
    @Test
    void ofAHundredRoundsTheIntervalGoesFromTheFortiethToTheSixtyFirst() {
        var values = IntStream.rangeClosed(1, 100).asDoubleStream().boxed().toList();
        assertEquals(
                new RoundRatios(50.5, 40, 61, 100), RoundRatios.of(values.reversed(), Collections.nCopies(100, 1.0)));
    }
}
