package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.weirlog.v1.RestoreState;
import io.weirlog.v1.RestoredTopic;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupOperatorTest {
    @Test
    void theAttemptThatRestoresATopicGivesItsResult() {
        var failed = result(RestoreState.RESTORE_STATE_FAILED);
        var restored = result(RestoreState.RESTORE_STATE_RESTORED);
        var before = result(RestoreState.RESTORE_STATE_RESTORED_BEFORE);

        assertEquals(restored, BackupOperator.outcome(List.of(failed, restored, before)));
        assertEquals(before, BackupOperator.outcome(List.of(failed, before)));
    }

    private static RestoredTopic result(RestoreState state) {
        return RestoredTopic.newBuilder().setState(state).build();
    }
}
