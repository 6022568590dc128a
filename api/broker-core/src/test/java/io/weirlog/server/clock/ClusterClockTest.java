package io.weirlog.server.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.log.TimestampBounds;
import io.weirlog.replication.execution.ReplicationClock;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterClockTest {
    private static final long HOUR = 3_600_000;
    /// The offset of a right clock.
    private static final long RIGHT = 500_000 * HOUR;

    private long monotonicMillis;
    private long errorMillis;
    private final ReplicationClock machine = new ReplicationClock() {
        @Override
        public long nanoTime() {
            return monotonicMillis * 1_000_000;
        }

        @Override
        public long wallMillis() {
            return RIGHT + monotonicMillis + errorMillis;
        }
    };
    private final ClusterClock clock = new ClusterClock(machine);

    private long error() {
        return clock.wallMillis() - RIGHT - monotonicMillis;
    }

    @ParameterizedTest
    @ValueSource(longs = {-240 * HOUR, 2 * HOUR})
    void aStepIsCorrectedBeforeAnyNodeIsAsked(long stepMillis) {
        assertTrue(clock.vote(List.of(RIGHT, RIGHT)));
        errorMillis = stepMillis;
        monotonicMillis += 500;
        assertEquals(0, error());

        assertFalse(clock.vote(List.of(RIGHT, RIGHT)));
        assertEquals(0, error());
        assertEquals(
                RIGHT + monotonicMillis + Math.min(0, stepMillis),
                clock.limiting(machine).retentionMillis());

        errorMillis = 3;
        assertEquals(3, error());
    }

    @Test
    void aNodeThatStartsWithAWrongClockNeedsAMajority() {
        errorMillis = HOUR;
        clock.vote(List.of(RIGHT));
        assertEquals(HOUR, error());
        clock.vote(List.of(RIGHT, RIGHT));
        assertEquals(0, error());
    }

    @Test
    void oneWrongClockMisleadsNoOther() {
        errorMillis = 4_000;
        assertFalse(clock.vote(List.of(RIGHT + HOUR)));
        assertEquals(4_000, error());
        assertTrue(clock.vote(List.of(RIGHT + HOUR, RIGHT)));
        assertEquals(4_000, error());
    }

    @Test
    void theClockThatDidNotStepWinsATie() {
        clock.vote(List.of(RIGHT));
        errorMillis = HOUR;
        clock.vote(List.of(RIGHT));
        assertEquals(0, error());
    }

    @Test
    void aStepOfAllClocksIsFollowed() {
        clock.vote(List.of(RIGHT, RIGHT));
        errorMillis = HOUR;
        assertTrue(clock.vote(List.of(RIGHT + HOUR, RIGHT + HOUR)));
        assertEquals(HOUR, error());
    }

    @Test
    void aNodeThatStaysAloneReturnsToItsOwnClock() {
        clock.vote(List.of(RIGHT, RIGHT));
        errorMillis = HOUR;
        for (int i = 0; i < ClusterClock.SILENT_VOTES_MAX; i++) {
            assertEquals(0, error());
            clock.vote(List.of());
        }
        assertEquals(HOUR, error());
    }

    @Test
    void aTimestampMayFitEitherClock() {
        var ahead = new TimestampBounds(RIGHT, 10, 10).alsoAt(RIGHT + HOUR);
        assertTrue(ahead.admit(RIGHT - 10) && ahead.admit(RIGHT + HOUR + 10));
        assertFalse(ahead.admit(RIGHT - 11) || ahead.admit(RIGHT + HOUR + 11));
        var behind = new TimestampBounds(RIGHT, Long.MAX_VALUE, 10).alsoAt(RIGHT - HOUR);
        assertTrue(behind.admit(0));
        assertFalse(behind.admit(RIGHT + 11));
    }
}
