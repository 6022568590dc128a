package io.weirlog.replication.execution;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TimerThreadTest {
    /// Leaders' heartbeats are such a task: without them followers take this broker for dead.
    @Test
    void aTaskThatFindsNoMemoryForAMomentComesAgain() throws InterruptedException {
        var runs = new CountDownLatch(3);
        var timer = new TimerThread();
        try {
            timer.every(1, "test", () -> {
                runs.countDown();
                throw new OutOfMemoryError("as the test wants it");
            });
            assertTrue(runs.await(20, TimeUnit.SECONDS));
        } finally {
            timer.stop();
        }
    }
}
