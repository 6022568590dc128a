package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class LostMajorityTest {
    private final LostMajority majority = new LostMajority();

    @Test
    void theLeaderCountsTowardsTheMajority() {
        assertEquals(0, LostMajority.silenceMillis(List.of()));
        assertEquals(9, LostMajority.silenceMillis(List.of(9L)));
        assertEquals(1, LostMajority.silenceMillis(List.of(9L, 1L)));
        assertEquals(5, LostMajority.silenceMillis(List.of(9L, 1L, 5L)));
        assertEquals(5, LostMajority.silenceMillis(List.of(9L, 1L, 5L, 7L)));
    }

    @Test
    void aLeaderStepsDownAfterOneAndAHalfSecondsOrALongerElectionTimeout() {
        assertFalse(majority.step(1_499, 1_499, 400));
        assertTrue(majority.step(1_500, 1_500, 400));
        assertFalse(majority.step(5_999, 5_999, 6_000));
        assertTrue(majority.step(6_000, 6_000, 6_000));
        assertFalse(majority.step(6_100, 20, 400));
    }

    @Test
    void itsOwnPauseDoesNotCount() {
        assertFalse(majority.step(0, 0, 400));
        assertFalse(majority.step(250, 4_000, 400));
        assertFalse(majority.step(1_499, 5_249, 400));
        assertTrue(majority.step(1_500, 5_250, 400));
    }
}
