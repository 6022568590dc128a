package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.ratis.StuckEntries.Sight;
import java.util.List;
import org.junit.jupiter.api.Test;

class StuckEntriesTest {
    private static final long LONG = StuckEntries.WAIT_MILLIS_MAX;
    private static final List<Long> BOTH_ANSWER = List.of(50L, 50L);
    private static final Sight STUCK = new Sight(0, 1, BOTH_ANSWER);

    private final StuckEntries entries = new StuckEntries();

    @Test
    void aLeaderStepsDownOnceItHasCommittedNothingForLong() {
        assertFalse(entries.step(LONG - 1, STUCK));
        assertTrue(entries.step(1, STUCK));
        assertFalse(entries.step(LONG, new Sight(1, 9, BOTH_ANSWER)), "each commit begins a new wait");
    }

    @Test
    void aDoubtShortensTheWaitForAWhile() {
        entries.doubtOwnLinks();
        assertFalse(entries.step(StuckEntries.DOUBTED_WAIT_MILLIS_MAX - 1, STUCK));
        assertTrue(entries.step(1, STUCK));
        assertFalse(entries.step(StuckEntries.DOUBT_MILLIS, STUCK));
    }

    @Test
    void aLeaderStaysIfNothingWaitsOrTheOthersCannotElect() {
        assertFalse(entries.step(LONG, new Sight(0, 0, BOTH_ANSWER)));
        assertFalse(entries.step(LONG, new Sight(0, 1, List.of(50L, 5_000L))));
        assertFalse(entries.step(LONG, new Sight(0, 1, List.of(50L))));
        assertFalse(entries.step(LONG, new Sight(0, 1, List.of())));
    }
}
