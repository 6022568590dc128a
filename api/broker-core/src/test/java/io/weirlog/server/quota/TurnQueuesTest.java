package io.weirlog.server.quota;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.weirlog.metadata.access.QuotaKey;
import io.weirlog.scheduler.TokenBucket;
import io.weirlog.server.Timers;
import io.weirlog.server.metrics.UserMeters;
import io.weirlog.server.request.ClientIdentity;
import io.weirlog.server.request.RequestMemory;
import io.weirlog.server.request.Throttle.Use;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TurnQueuesTest {
    @Test
    void aFailedCheckStrandsNoRequest() throws Exception {
        var rate = new TokenBucket(1_000, Duration.ofSeconds(1), Duration.ofSeconds(1), 0);
        rate.charge(0, 1_020);
        var nowNanos = new AtomicLong();
        var failed = new AtomicBoolean();
        Executor failsOnce = task -> {
            if (!failed.getAndSet(true)) {
                throw new OutOfMemoryError("injected");
            }
            task.run();
        };
        var registry = new SimpleMeterRegistry();
        var timer = Timers.named("turns");
        try {
            var queues = new TurnQueues(
                    (_, _) -> Optional.of(rate),
                    nowNanos::get,
                    new QuotaMeters(registry, new UserMeters(registry), InstantSource.system()),
                    new Quotas.Waiting(timer, failsOnce, new RequestMemory(0, 0)));
            var client = ClientIdentity.at("client", Optional.empty());
            var uses = List.of(new Use(QuotaKey.REQUESTS_PER_SECOND, 1));
            var turns = List.of(queues.take(client, uses), queues.take(client, uses));
            nowNanos.set(TimeUnit.SECONDS.toNanos(5));
            for (var turn : turns) {
                turn.granted().get(20, TimeUnit.SECONDS);
            }
            assertTrue(failed.get());
        } finally {
            timer.shutdownNow();
        }
    }

    /// The quota is removed after the request has found its account, and before it is in that account's queue.
    @Test
    void aRequestDoesNotWaitForAQuotaThatWasJustRemoved() {
        var indebted = new TokenBucket(1, Duration.ofSeconds(1), Duration.ofSeconds(1), 0);
        indebted.charge(0, 3_000);
        var accounts = new ArrayDeque<>(List.of(indebted));
        var registry = new SimpleMeterRegistry();
        var timer = Timers.named("turns");
        try {
            var queues = new TurnQueues(
                    (_, _) -> Optional.ofNullable(accounts.poll()),
                    () -> 0,
                    new QuotaMeters(registry, new UserMeters(registry), InstantSource.system()),
                    new Quotas.Waiting(timer, Runnable::run, new RequestMemory(0, 0)));
            var client = ClientIdentity.at("client", Optional.empty());
            assertTrue(queues.take(client, List.of(new Use(QuotaKey.REQUESTS_PER_SECOND, 1)))
                    .isGranted());
        } finally {
            timer.shutdownNow();
        }
    }
}
