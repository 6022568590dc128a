package io.weirlog.server.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.weirlog.log.DelayedTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StreamThreadsTest {
    /// To wake another thread for what a stream has to say would cost more than to say it.
    @Test
    void whatIsForLaterStaysOnTheThreadThatAsks() throws Exception {
        var others = new ArrayList<Runnable>();
        DelayedTasks otherwise = (task, delayMillis) -> others.add(task);
        try (var threads = new StreamThreads()) {
            var timer = threads.timer(otherwise);
            var asking = new CompletableFuture<Thread>();
            var doing = new CompletableFuture<Thread>();
            threads.group().execute(() -> {
                asking.complete(Thread.currentThread());
                timer.schedule(() -> doing.complete(Thread.currentThread()), 1);
            });
            assertSame(asking.get(10, TimeUnit.SECONDS), doing.get(10, TimeUnit.SECONDS));
            assertEquals(List.of(), others);
            Runnable task = () -> {};
            timer.schedule(task, 1);
            assertEquals(List.of(task), others);
        }
    }
}
