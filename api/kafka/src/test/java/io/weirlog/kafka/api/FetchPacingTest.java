package io.weirlog.kafka.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class FetchPacingTest {
    private final FetchPacing pacing = new FetchPacing();
    private long nowNanos;

    /// Returns how many fetches start in a second, if the client offers one each millisecond.
    private int fetchesInASecond(Runnable afterEach) {
        int fetches = 0;
        for (int i = 0; i < 1_000; i++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(1);
            assertTrue(pacing.mayBegin(ApiKeys.HEARTBEAT, nowNanos));
            if (pacing.mayBegin(ApiKeys.FETCH, nowNanos)) {
                pacing.begun(ApiKeys.FETCH, nowNanos);
                afterEach.run();
                fetches++;
            }
        }
        return fetches;
    }

    @Test
    void onlyAConnectionWithoutRecordsIsSlowed() {
        assertEquals(1_000, fetchesInASecond(pacing::delivered));
        assertEquals(1_000, fetchesInASecond(() -> pacing.begun(ApiKeys.PRODUCE, nowNanos)));
        assertEquals(0, pacing.waitMillisMin());

        assertEquals(FetchPacing.UNPACED_FETCHES + 49, fetchesInASecond(() -> {}));
        assertEquals(50, fetchesInASecond(() -> pacing.begun(ApiKeys.OFFSET_COMMIT, nowNanos)));
        assertEquals(FetchPacing.INTERVAL_MILLIS, pacing.waitMillisMin());

        pacing.delivered();
        assertEquals(1_000, fetchesInASecond(pacing::delivered));
    }

    @Test
    void fetchesHurryEachOtherOnlyAfterADelivery() {
        pacing.begun(ApiKeys.FETCH, 0);
        assertFalse(pacing.hurries(ApiKeys.FETCH));
        assertTrue(pacing.hurries(ApiKeys.METADATA));

        pacing.delivered();
        for (int i = 1; i <= 2 * FetchPacing.HURRIED_FETCHES; i++) {
            pacing.begun(ApiKeys.SHARE_FETCH, 0);
            assertEquals(i <= FetchPacing.HURRIED_FETCHES, pacing.hurries(ApiKeys.SHARE_FETCH));
        }
    }
}
