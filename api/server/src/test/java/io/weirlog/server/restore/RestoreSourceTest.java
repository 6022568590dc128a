package io.weirlog.server.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreSourceTest {
    @Test
    void aRepeatedRestoreKeepsItsCheckpointIfANewerOneHasAnEarlierTime() {
        var older = CheckpointKey.of("c", 75, 1_600, 0);
        var begun = CheckpointKey.of("c", 77, 1_800, 0);
        var setBack = CheckpointKey.of("c", 100, 400, 0);
        var newest = CheckpointKey.of("c", 128, 3_600, 0);

        assertEquals(List.of(older, begun), RestoreSource.upTo(List.of(older, begun, setBack, newest), begun.millis()));
    }
}
