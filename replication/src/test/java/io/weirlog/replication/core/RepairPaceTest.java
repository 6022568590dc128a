package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RepairPaceTest {
    private static final long SEGMENT_BYTES = 1 << 30;
    private static final long DAY_MILLIS = 86_400_000;

    /// The pause that a verified gibibyte earns, and a step of the clock.
    private static final long ROUND_MILLIS_MAX = 34_000;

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
