package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class SimRestTest {
    private static final long ROUND_MICROS = 1_000;

    @Test
    void onlyTheLongestHoldOfADemotionProlongsTheMinute() {
        assertEquals(60_000_000, SimRest.restMicrosMax(0, 90_000_000));
        assertEquals(60_000_000, SimRest.restMicrosMax(36_000, 90_000_000));
        assertEquals(96_000_000, SimRest.restMicrosMax(72_000, 90_000_000));
        assertEquals(96_000_000, SimRest.restMicrosMax(144_000, 90_000_000));
    }

    @Test
    void aHoldProlongsTheMinuteOnlyWhileItLasts() {
        assertEquals(60_000_000, SimRest.restMicrosMax(72_000, 1_000_000));
        assertEquals(74_000_000, SimRest.restMicrosMax(72_000, 50_000_000));
    }

    @Test
    void onlyTheRoundsBeforeTheLastDuplicateAreAdded() {
        var world = new SimWorld(0, Optional.empty());
        var usual = SimRest.stillRoundsMax(world, ROUND_MICROS);

        world.expectLateCopy(2_500);
        world.expectLateCopy(500);
        assertEquals(usual + 2, SimRest.stillRoundsMax(world, ROUND_MICROS));

        while (world.runNext(9_000)) {}
        assertEquals(usual, SimRest.stillRoundsMax(world, ROUND_MICROS));
    }
}
