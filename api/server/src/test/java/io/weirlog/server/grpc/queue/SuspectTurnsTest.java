package io.weirlog.server.grpc.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.common.Offset;
import io.weirlog.common.TopicId;
import io.weirlog.common.TopicPartition;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuspectTurnsTest {
    private static final long SECOND = SuspectTurns.PATIENCE_NANOS_MIN;
    private static final long JOB_NANOS = TimeUnit.MINUTES.toNanos(10);

    private long now;

    /// Leases a suspect to a worker that has just begun a long job, and returns whether the suspect waits for its end.
    private boolean waitsOut(SuspectTurns turns, long offset, long typicalNanos) {
        var suspect = new SuspectTurns.Suspect(new TopicPartition(new TopicId(new UUID(1, 1)), 0), new Offset(offset));
        turns.leased(now, false);
        for (long end = now + JOB_NANOS; now < end; now += SECOND) {
            if (turns.givesUp(suspect, now, typicalNanos)) {
                return false;
            }
        }
        turns.drained(now, true);
        return true;
    }

    @Test
    void slowJobsStarveNeitherASuspectNorTheOthers() {
        var turns = new SuspectTurns();
        for (long began = now; !waitsOut(turns, 0, 0); began = now) {
            now += now - began;
            assertTrue(turns.beginTake(now - 1, false));
            assertFalse(turns.beginTake(now, false));
            assertTrue(now < 4 * JOB_NANOS, "the suspect starves");
        }
        assertTrue(turns.beginTake(now + JOB_NANOS, true));
        turns.idle();
        assertFalse(turns.beginTake(now + JOB_NANOS, true));
    }

    @Test
    void aSuspectVisitsEachOfManyBusyWorkersOnlyOnce() {
        var workers = Stream.generate(SuspectTurns::new).limit(100).toList();
        workers.forEach(turns -> assertFalse(waitsOut(turns, 0, JOB_NANOS)));
        assertTrue(waitsOut(workers.getFirst(), 0, JOB_NANOS));
        assertEquals(100 * SECOND + JOB_NANOS, now);
    }

    @Test
    void aBusyWorkerKeepsPassingNewSuspectsOnToIdleOnes() {
        var turns = new SuspectTurns();
        for (int offset = 0; offset < 100; offset++) {
            assertFalse(waitsOut(turns, offset, JOB_NANOS));
        }
        assertEquals(100 * SECOND, now);
    }

    @Test
    void quickSuspectsShareOneLongWait() {
        var turns = new SuspectTurns();
        assertFalse(waitsOut(turns, 0, JOB_NANOS));
        assertTrue(waitsOut(turns, 0, JOB_NANOS));
        for (long end = now + JOB_NANOS; now < end; now += SECOND) {
            assertFalse(turns.beginTake(now, true));
            turns.leased(now, true);
            turns.drained(now, true);
        }
        assertTrue(turns.beginTake(now, true));
        assertTrue(turns.beginTake(now + 2 * JOB_NANOS - 1, false));
    }
}
