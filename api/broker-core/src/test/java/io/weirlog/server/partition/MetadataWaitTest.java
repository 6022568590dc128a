package io.weirlog.server.partition;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.metadata.MetadataImage;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MetadataWaitTest {
    private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
    private final MetadataWait arrivals = new MetadataWait(() -> caughtUp, Runnable::run);

    @Test
    void whatIsKnownDoesNotWait() {
        assertTrue(arrivals.await(() -> true).isDone());
    }

    @Test
    void whatComesWithTheNextMetadataIsWaitedFor() {
        var known = new AtomicBoolean();
        var waiting = arrivals.await(known::get);
        assertFalse(waiting.isDone());
        known.set(true);
        arrivals.onSnapshot(MetadataImage.EMPTY);
        assertTrue(waiting.isDone());
    }

    @Test
    void aWrongNameIsJudgedOnceTheMetadataAreNewEnough() {
        var waiting = arrivals.await(() -> false);
        assertFalse(waiting.isDone());
        caughtUp.complete(null);
        assertTrue(waiting.isDone());
    }

    /// Requests that name a topic come on the network's threads, among others.
    @Test
    void theQuorumIsNotAskedOnTheRequestsOwnThread() {
        var tasks = new ArrayDeque<Runnable>();
        var asked = new AtomicBoolean();
        var waiting = new MetadataWait(
                        () -> {
                            asked.set(true);
                            return caughtUp;
                        },
                        tasks::add)
                .await(() -> false);
        assertFalse(asked.get());
        tasks.remove().run();
        assertTrue(asked.get());
        caughtUp.complete(null);
        tasks.remove().run();
        assertTrue(waiting.isDone());
    }

    @Test
    void aWrongNameIsJudgedSoonThoughNoControllerAnswers() throws Exception {
        caughtUp.completeExceptionally(new IllegalStateException("no controller"));
        arrivals.await(() -> false).get(20, TimeUnit.SECONDS);
    }

    @Test
    @Timeout(30)
    void whoAsksIsNotHeldUpByTheQuestion() {
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            var slow = new MetadataWait(
                    () -> {
                        caughtUp.join();
                        return caughtUp;
                    },
                    executor);
            var waiting = slow.await(() -> false);
            caughtUp.complete(null);
            waiting.join();
        }
    }
}
