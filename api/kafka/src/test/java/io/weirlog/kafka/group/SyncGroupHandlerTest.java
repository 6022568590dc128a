package io.weirlog.kafka.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class SyncGroupHandlerTest {
    private static Errors reported(Errors error) {
        return Errors.forException(SyncGroupHandler.syncFailure(error.exception()));
    }

    /// A Java consumer takes every error that it does not expect here for fatal.
    @Test
    void aMemberThatSyncsWhileTheCoordinatorLoadsJoinsAgain() {
        assertEquals(Errors.REBALANCE_IN_PROGRESS, reported(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        assertEquals(Errors.ILLEGAL_GENERATION, reported(Errors.ILLEGAL_GENERATION));
    }
}
