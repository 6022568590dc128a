package io.weirlog.metadata.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.BrokerId;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LateFlushTest {
    private static final BrokerId TWO = new BrokerId(2);
    private static final BrokerId THREE = new BrokerId(3);

    private final LateFlush flush = new LateFlush(1_500);

    private Optional<BrokerId> after(long millis, long flushedEnd, long two, long three) {
        return flush.step(millis, new LateFlush.Sight(12, flushedEnd, Map.of(TWO, two, THREE, three)));
    }

    @Test
    void aLeaderWhoseEntryIsOverdueHandsOverToTheVoterWithMost() {
        flush.step(100, new LateFlush.Sight(11, 10, Map.of(TWO, 10L, THREE, 10L)));
        assertEquals(Optional.empty(), after(100, 10, 11, 11));
        assertEquals(Optional.empty(), after(1_399, 10, 11, 11));

        assertEquals(Optional.of(TWO), after(1, 10, 12, 11));
    }

    @Test
    void aFlushEndsTheWait() {
        after(0, 10, 12, 12);
        after(1_400, 10, 12, 12);

        assertEquals(Optional.empty(), after(5_000, 12, 12, 12));
        assertEquals(0, flush.waitMillis());
    }

    @Test
    void itStaysWhileTheOthersAreSlowAlike() {
        after(0, 10, 10, 10);
        assertEquals(Optional.empty(), after(2_000, 10, 12, 12));
        assertEquals(Optional.empty(), after(5_999, 10, 12, 12));

        assertTrue(after(1, 10, 12, 12).isPresent());
    }

    @Test
    void itStaysIfTheOthersAreNoMajorityWithoutIt() {
        after(0, 10, 12, 0);

        assertEquals(Optional.empty(), after(60_000, 10, 12, 0));
    }

    @Test
    void aFollowerOnlyMeasures() {
        flush.step(0, new LateFlush.Sight(12, 10, Map.of()));

        assertEquals(Optional.empty(), flush.step(9_000, new LateFlush.Sight(13, 10, Map.of())));
        assertEquals(9_000, flush.waitMillis());
        flush.step(100, new LateFlush.Sight(10, 10, Map.of()));
        assertEquals(0, flush.waitMillis(), "the entry was truncated");
    }
}
