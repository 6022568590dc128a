package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class RepairPaceTest {
    private static final long SEGMENT_BYTES = 1 << 30;
    private static final long DAY_MILLIS = 86_400_000;

    /// The pause that a verified gibibyte earns, and a step of the clock.
    private static final long ROUND_MILLIS_MAX = 34_000;

    private static final RepairPace.Round FAILED = new RepairPace.Round(false, false, 0, 0);

    /// Returns a pace whose seventh round has failed at time 0.
    private static RepairPace inLongestPause() {
        var pace = new RepairPace();
        for (var nowMillis = -90_000; nowMillis <= 0; nowMillis += 15_000) {
            pace.begun(nowMillis);
            pace.ended(FAILED, nowMillis);
        }
        assertFalse(pace.mayBegin(14_999));
        return pace;
    }

    @Test
    void aChangeAllowsOneRoundThatNeitherCountsNorProlongsThePause() {
        var pace = inLongestPause();
        pace.conditionsChanged();
        assertFalse(pace.mayBegin(249));
        assertTrue(pace.mayBegin(250));

        pace.begun(250);
        assertEquals(6, pace.attempt(), "the round repeats the last attempt");
        pace.ended(FAILED, 300);

        assertEquals(7, pace.attempt());
        assertFalse(pace.mayBegin(14_999));
        assertTrue(pace.mayBegin(15_000));
    }

    @Test
    void aChangeOrAHurryDuringARoundAllowsAnother() {
        for (var change : List.<Consumer<RepairPace>>of(RepairPace::conditionsChanged, RepairPace::hurry)) {
            var pace = inLongestPause();
            pace.begun(15_000);
            change.accept(pace);
            pace.ended(FAILED, 16_000);
            assertTrue(pace.mayBegin(16_250));
        }
    }

    @Test
    void aChangeKeepsTheBoundOnReads() {
        var pace = new RepairPace();
        pace.ended(new RepairPace.Round(false, false, SEGMENT_BYTES, 0), 0);
        pace.conditionsChanged();
        assertFalse(pace.mayBegin(32_000));
    }

    @Test
    void laterDamageInheritsNeitherAttemptsNorThePause() {
        var pace = inLongestPause();
        pace.damageGone();
        assertEquals(0, pace.attempt());
        assertTrue(pace.mayBegin(250));
    }

    @Test
    void lastingDamageIsAskedForOftenAndVerifiedRarely() {
        var pace = new RepairPace();
        var verifications = 0;
        var verifiedMillis = 0L;
        var askedMillis = 0L;
        for (var nowMillis = 0L; nowMillis < DAY_MILLIS; nowMillis += 1000) {
            if (pace.mayBegin(nowMillis)) {
                var verifies = pace.verifiesMarks(nowMillis);
                verifications += verifies ? 1 : 0;
                verifiedMillis = verifies ? nowMillis : verifiedMillis;
                askedMillis = nowMillis;
                pace.ended(new RepairPace.Round(false, false, verifies ? SEGMENT_BYTES : 0, 0), nowMillis);
            }
            assertTrue(nowMillis - askedMillis <= ROUND_MILLIS_MAX);
            assertTrue(nowMillis - verifiedMillis <= Math.min(verifiedMillis, 1_050_000) + ROUND_MILLIS_MAX);
        }
        assertTrue(verifications < 100, "verifications in a day: " + verifications);

        pace.hurry();
        assertTrue(pace.mayBegin(DAY_MILLIS) && pace.verifiesMarks(DAY_MILLIS));
    }
}
