package io.weirlog.replication.partition;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ReplicationStatsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void whatWasRefusedLongAgoIsCountedAndNotNews() {
        var nowNanos = new AtomicLong();
        var stats = new ReplicationStats(nowNanos::get);
        assertFalse(stats.refusedWithin(BadInput.BATCHES, HOUR));
        stats.refuse(BadInput.BATCHES);
        nowNanos.addAndGet(HOUR.toNanos());
        assertTrue(stats.refusedWithin(BadInput.BATCHES, HOUR));
        assertFalse(stats.refusedWithin(BadInput.STREAM, HOUR));
        nowNanos.addAndGet(1);
        assertFalse(stats.refusedWithin(BadInput.BATCHES, HOUR));
        assertEquals(1, stats.refused(BadInput.BATCHES));
    }
}
