package io.weirlog.server.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.weirlog.server.NodeStartException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RecoveryWaitTest {
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger recovered = new AtomicInteger();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final RecoveryWait wait = new RecoveryWait(
            () -> new RecoveryWait.Progress(recovered.get(), recovered + " partitions"), failure, stopping, nanos::get);

    /// Each look takes an hour.
    private boolean vain() {
        nanos.addAndGet(Duration.ofHours(1).toNanos());
        return false;
    }

    @Test
    void aBrokerWhoseOwnerThreadHasDiedDoesNotStart() {
        failure.complete(new OutOfMemoryError("no room for an index"));
        var end = assertThrows(NodeStartException.class, () -> wait.await(_ -> vain()));
        assertEquals(
                "the broker failed while it opened its partitions: java.lang.OutOfMemoryError: no room for an index",
                end.getMessage());
    }

    @Test
    void itTakesAsLongAsLogsAreOpened() throws Exception {
        wait.await(_ -> {
            vain();
            return recovered.incrementAndGet() == 20;
        });
        var end = assertThrows(NodeStartException.class, () -> wait.await(_ -> vain()));
        assertEquals("no partition was recovered for 6 hours: 20 partitions", end.getMessage());
    }

    @Test
    void aNodeThatStopsWaitsNoLonger() {
        stopping.countDown();
        assertEquals(
                "the node stops",
                assertThrows(NodeStartException.class, () -> wait.await(_ -> vain()))
                        .getMessage());
    }
}
