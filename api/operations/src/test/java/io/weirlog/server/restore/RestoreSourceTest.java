package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RestoreSourceTest {
    private static final CheckpointKey OLDER = CheckpointKey.of("c", 75, 1_600, 0);
    private static final CheckpointKey BEGUN = CheckpointKey.of("c", 77, 1_800, 1);
    private static final CheckpointKey TWIN = CheckpointKey.of("c", 77, 1_800, -1);
    private static final CheckpointKey SET_BACK = CheckpointKey.of("c", 100, 400, 0);
    private static final CheckpointKey SAME_TIME = CheckpointKey.of("c", 110, 1_800, 0);
    private static final CheckpointKey NEWEST = CheckpointKey.of("c", 128, 3_600, 0);
    private static final List<CheckpointKey> ALL = List.of(OLDER, BEGUN, TWIN, SET_BACK, SAME_TIME, NEWEST);

    @Test
    void aRepeatedRestoreKeepsItsCheckpointIfANewerOneHasNoLaterTime() {
        assertEquals(List.of(OLDER, BEGUN), RestoreSource.candidates(ALL, BEGUN.id(), Optional.empty()));
        assertEquals(
                List.of(OLDER, BEGUN, NEWEST), RestoreSource.candidates(ALL, BEGUN.id(), Optional.of(BEGUN.time())));
    }

    @Test
    void anEarlierTimeChoosesFreely() {
        assertEquals(ALL, RestoreSource.candidates(ALL, BEGUN.id(), Optional.of(SET_BACK.time())));
    }

    @Test
    void aCheckpointOfTheSameTimeDoesNotStandInForOneThatIsGone() {
        var left = List.of(SAME_TIME, NEWEST);
        assertEquals(left, RestoreSource.candidates(left, BEGUN.id(), Optional.empty()));
        assertEquals(List.of(NEWEST), RestoreSource.candidates(left, BEGUN.id(), Optional.of(BEGUN.time())));
    }
}
