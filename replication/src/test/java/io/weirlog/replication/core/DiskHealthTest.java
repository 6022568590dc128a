package io.weirlog.replication.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.weirlog.replication.core.DiskHealth.Result;
import io.weirlog.replication.core.DiskHealth.State;
import org.junit.jupiter.api.Test;

class DiskHealthTest {
    private final DiskHealth health = new DiskHealth(3_000);
    private long nowMillis;

    /// One operation waits for so long.
    private Result stall(long millis) {
        var verdict = Result.PROMPT;
        for (var waited = 100; waited <= millis; waited += 100) {
            nowMillis += 100;
            verdict = health.step(nowMillis, waited);
        }
        return verdict;
    }

    private long millisUntilNot(State state) {
        var begunMillis = nowMillis;
        do {
            nowMillis += 100;
        } while (health.step(nowMillis, 0).state() == state);
        return nowMillis - begunMillis;
    }

    private long millisUntilTrusted() {
        return millisUntilNot(State.LATE) + millisUntilNot(State.RECOVERING);
    }

    @Test
    void aDiskThatKeepsItsDeadlinesIsSlowAtWorst() {
        assertEquals(Result.PROMPT, stall(300));
        for (var i = 0; i < 20; i++) {
            assertFalse(stall(2_900).isFailed());
        }
        assertEquals(new Result(State.SLOW, 2_900), stall(100));
        millisUntilNot(State.SLOW);
        assertEquals(Result.PROMPT, stall(100));
    }

    @Test
    void aDiskThatMissesADeadlineIsTrustedAgainAfterThreeTimeouts() {
        assertEquals(new Result(State.LATE, 3_000), stall(3_000));
        assertEquals(1_000, millisUntilNot(State.LATE));
        assertEquals(8_000, millisUntilNot(State.RECOVERING));
    }

    @Test
    void relapsesLengthenTheHoldUpToABoundUntilTheDiskHasBeenSoundForLong() {
        for (var factor : new int[] {1, 2, 4, 8, 16, 32, 32}) {
            stall(3_000);
            assertEquals(9_000L * factor, millisUntilTrusted());
        }
        nowMillis += 3_600_000;
        stall(3_000);
        assertEquals(9_000, millisUntilTrusted());
    }

    @Test
    void aNewStallIsReportedWithItsOwnLength() {
        stall(60_000);
        millisUntilNot(State.LATE);
        assertEquals(new Result(State.LATE, 3_000), stall(3_000));
    }
}
