package io.weirlog.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.DefaultEventLoop;
import io.weirlog.common.BrokerId;
import io.weirlog.scheduler.Scheduler;
import io.weirlog.scheduler.TaskFailures;
import io.weirlog.server.Timers;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailingTasksTest {
    @ParameterizedTest
    @ValueSource(strings = {"timer", "event-loop"})
    void aPeriodicTaskContinuesAndItsFailuresAreCounted(String name) throws InterruptedException {
        var timer = name.equals("timer") ? Timers.named(name) : new DefaultEventLoop();
        var runs = new AtomicInteger();
        var recovered = new CountDownLatch(1);
        try (var meters = new NodeMeters(new BrokerId(7))) {
            var _ = Scheduler.every(Duration.ofMillis(1), timer, name, () -> {
                switch (runs.incrementAndGet()) {
                    case 1 -> throw new IllegalStateException("injected");
                    case 2 -> throw new OutOfMemoryError("injected");
                    case 3 -> throw new InternalError("injected");
                    default -> recovered.countDown();
                }
            });
            assertTrue(recovered.await(20, TimeUnit.SECONDS));
            var scraped = meters.scrape();
            assertTrue(scraped.contains("weirlog_task_failures_total{node=\"7\",task=\"" + name + "\"} 3.0"), scraped);
        } finally {
            timer.shutdown();
        }
    }

    @Test
    void aFailedStepIsRescheduledEvenIfItsOnlyLogLineFails() {
        var lines = new AtomicInteger();
        var rescheduled = new AtomicInteger();
        var logger = Logger.getLogger(TaskFailures.class.getName());
        logger.setFilter(line -> {
            if (line.getMessage().contains("test-step")) {
                lines.incrementAndGet();
                throw new OutOfMemoryError("injected");
            }
            return true;
        });
        try {
            Runnable failsThreeTimes = () -> {
                if (rescheduled.get() < 3) {
                    throw new IllegalStateException("injected");
                }
            };
            for (int run = 0; run < 5; run++) {
                Scheduler.step("test-step", failsThreeTimes, rescheduled::incrementAndGet)
                        .run();
            }
            assertEquals(3, rescheduled.get());
            assertEquals(1, lines.get());
        } finally {
            logger.setFilter(null);
        }
    }
}
