package io.weirlog.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SelectorWakeUpsTest {
    private static final int TASKS = 2_000;

    private final SingleThreadIoEventLoop loop =
            new SingleThreadIoEventLoop(null, new DefaultThreadFactory("loop", true), SelectorWakeUps::new);

    @AfterEach
    void stop() throws InterruptedException {
        assertTrue(loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(20, TimeUnit.SECONDS));
    }

    /// Each task is sent right after the former has run, so it meets a loop that is about to sleep. There is only
    /// one sender, because another one would make up for a lost wake-up.
    @Test
    void noWakeUpIsLost() throws Exception {
        // An idle loop otherwise wakes each second, which would hide a lost wake-up.
        var _ = loop.schedule(() -> {}, 1, TimeUnit.HOURS);
        var ran = new AtomicInteger();
        for (var i = 0; i < TASKS; i++) {
            CompletableFuture.runAsync(ran::incrementAndGet, loop).get(20, TimeUnit.SECONDS);
        }
        assertEquals(TASKS, ran.get());
    }
}
