package io.weirlog.server.security;

import static io.weirlog.fixture.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LoginLimiterTest {
    @Test
    void aFloodIsTurnedAwayWithoutWork() throws LoginRefused {
        var work = new LoginLimiter("password", 1);
        var release = new CompletableFuture<Boolean>();
        var begun = new AtomicInteger();
        var overloaded = new AtomicInteger();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 2_000; i++) {
                threads.execute(() -> {
                    try {
                        var _ = work.run(() -> begun.incrementAndGet() > 0 && release.join());
                    } catch (LoginRefused e) {
                        overloaded.addAndGet(e.why() == LoginRefused.Cause.OVERLOADED ? 1 : 0);
                    }
                });
            }
            try {
                await(() -> overloaded.get() >= 1_500 && begun.get() > 0);
                assertEquals(1, begun.get());
            } finally {
                release.complete(true);
            }
        }
        assertFalse(work.run(() -> false), "there is room again");
    }
}
