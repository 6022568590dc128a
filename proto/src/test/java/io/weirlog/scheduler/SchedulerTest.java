package io.weirlog.scheduler;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SchedulerTest {
    private static final long TICK_NANOS = MILLISECONDS.toNanos(100);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void aTaskIsFirstDueOnATickAfterItsPause() {
        long before = System.nanoTime();
        var task = Scheduler.every(Duration.ofSeconds(1), timer, "aligned", () -> {});
        long dueAtLeast = System.nanoTime() + task.getDelay(NANOSECONDS);
        // The clock is read several times, so the result is only as exact as these calls are fast.
        long slack = System.nanoTime() - before;
        assertTrue(Math.floorMod(dueAtLeast + slack, Scheduler.realTickNanos()) <= 2 * slack);
        assertTrue(dueAtLeast + slack - before >= SECONDS.toNanos(1));
    }

    @Test
    void aWholePauseSeparatesARunThatWasSlightlyLateFromTheNext() {
        var periodNanos = new AtomicLong();
        var noting = new ScheduledThreadPoolExecutor(1) {
            @Override
            public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long period, TimeUnit unit) {
                periodNanos.set(unit.toNanos(period));
                return super.scheduleAtFixedRate(task, first, period, unit);
            }
        };
        Scheduler.every(Duration.ofMillis(500), noting, "slightly-late", () -> {})
                .cancel(false);
        noting.shutdownNow();
        long marginMillis = NANOSECONDS.toMillis(periodNanos.get()) - 500;
        assertTrue(marginMillis >= 3 && marginMillis <= 10, marginMillis + " ms");
    }

    @Test
    void aTaskThatWasHeldUpAndFailedGoesOnWithoutMakingUpForItsRuns() throws InterruptedException {
        var startsNanos = new CopyOnWriteArrayList<Long>();
        var runs = new CountDownLatch(3);
        var task = Scheduler.every(Duration.ofMillis(100), timer, "held-up", () -> {
            startsNanos.add(System.nanoTime());
            runs.countDown();
            if (startsNanos.size() == 1) {
                try {
                    assertFalse(runs.await(350, MILLISECONDS));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                throw new IllegalStateException("injected");
            }
        });
        assertTrue(runs.await(20, SECONDS));
        task.cancel(false);
        assertTrue(startsNanos.get(2) - startsNanos.get(1) >= TICK_NANOS / 2, startsNanos::toString);
    }
}
