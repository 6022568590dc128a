package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.server.explain.Voters;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StopWaitTest {
    private final StopWait wait = new StopWait(2, 400);

    private static Optional<Voters> silent(Integer... ids) {
        return Optional.of(new Voters(List.of(1, 2, 3), List.of(ids)));
    }

    @Test
    void anElectionDoesNotEndTheWait() {
        assertTrue(wait.continues(silent(3), 5_000));
        assertTrue(wait.continues(Optional.empty(), 6_000));
        assertTrue(wait.continues(silent(2, 3), 6_200));
        assertFalse(wait.continues(silent(2), 6_400));
    }

    @Test
    void aLostMajorityDoes() {
        assertTrue(wait.continues(Optional.empty(), 0));
        assertFalse(wait.continues(Optional.empty(), 3_200));
    }
}
