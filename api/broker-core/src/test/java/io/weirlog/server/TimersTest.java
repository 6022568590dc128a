package io.weirlog.server;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class TimersTest {
    private static final int DEADLINES = 200;

    @AutoClose("shutdownNow")
    private final ScheduledExecutorService timer = Timers.named("timer-under-test");

    private static long sleeps(Thread thread) {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(thread.threadId())
                .getWaitedCount();
    }

    @Test
    void cancelledDeadlinesWakeNobodyAndLeaveTheQueue() throws Exception {
        var thread = timer.submit(Thread::currentThread).get();
        long before = sleeps(thread);
        for (int i = 0; i < DEADLINES; i++) {
            var deadline = timer.schedule(() -> {}, 1, TimeUnit.HOURS);
            await(() -> thread.getState() == Thread.State.TIMED_WAITING);
            deadline.cancel(false);
        }
        long wakeUps = sleeps(thread) - before;
        assertTrue(wakeUps < 10, wakeUps + " wake-ups");
        assertEquals(1, timer.shutdownNow().size());
    }

    @Test
    void everEarlierDeadlinesDoNotPileUp() {
        for (int i = 0; i < DEADLINES; i++) {
            timer.schedule(() -> {}, 1_000 - i, TimeUnit.HOURS).cancel(false);
        }
        assertEquals(1, timer.shutdownNow().size());
    }

    @Test
    void aCancelledDeadlineDelaysNeitherAnEarlierTaskNorTheEnd() throws Exception {
        timer.schedule(() -> {}, 1, TimeUnit.HOURS).cancel(false);
        assertEquals(
                "ran", timer.schedule(() -> "ran", 1, TimeUnit.MILLISECONDS).get());
        timer.shutdown();
        assertTrue(timer.awaitTermination(100, TimeUnit.SECONDS));
    }

    @Test
    void onlyUnansweredRequestsTimeOut() {
        var answered = Timers.orTimeout(new CompletableFuture<String>(), 1, TimeUnit.HOURS);
        answered.complete("in time");
        var failed = Timers.orTimeout(new CompletableFuture<String>(), 1, TimeUnit.MILLISECONDS);
        var replaced = Timers.completeOnTimeout(new CompletableFuture<>(), "late", 1, TimeUnit.MILLISECONDS);
        assertInstanceOf(
                TimeoutException.class,
                assertThrows(CompletionException.class, failed::join).getCause());
        assertEquals("late", replaced.join());
        assertEquals("in time", answered.join());
    }
}
